package io.kvorum.api;

/** An object needs converting to or from JSON, but no usable mapper is available. */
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
