package io.kvorum.api;

/** An object is to be converted, and there is nothing to do it with. */
final class NoJsonMapperException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    NoJsonMapperException() {
        super("Kvorum needs a JSON mapper to store or read objects, but found none. Add"
                + " jackson-databind (2 or 3) to the application, or pass a JsonCodec to"
                + " Kvorum.builder().json(...)");
    }

    NoJsonMapperException(ReflectiveOperationException cause) {
        super(
                "Kvorum cannot use the application's Jackson library. Pass a JsonCodec to Kvorum.builder().json(...)",
                cause);
    }
}
