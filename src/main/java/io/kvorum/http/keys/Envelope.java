package io.kvorum.http.keys;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.MediaType;

/** Whether a body is the JSON object around a value, which clients say in more ways than one. */
enum Envelope {
    /** The body is the value, byte for byte. */
    NONE,
    /** The content type says that it is JSON. */
    SAID,
    /** There is no content type, as with {@code curl -T}. */
    ASSUMED,
    /** {@code curl -d} calls every body a form, and nobody means to store one. */
    FORM;

    private static final String BYTES = "Content-Type: " + MediaType.BYTES_NAME;
    private static final String AS_IT_IS = BYTES + " to store the body as is";

    /**
     * What the body of a PUT is by its content type.
     *
     * @throws KvorumException UNSUPPORTED_MEDIA_TYPE when it cannot be JSON in UTF-8, and nobody would want to store it
     */
    static Envelope said(MediaType type, Accept accept) {
        if (type.isJson()) {
            type.requireUtf8();
            return SAID;
        }
        // Who asks for JSON alone is a program, Kvorum's own client above all, and means the type that it names.
        if (!type.isForm() || accept.isJsonOnly()) {
            return NONE;
        }
        if (!type.name().equals(MediaType.FORM_NAME)) {
            throw new KvorumException(
                    FailureCode.UNSUPPORTED_MEDIA_TYPE,
                    "Multipart forms (" + type.name()
                            + ", as sent by curl -F) are not supported. Send only the value, using curl -T or --data-binary with "
                            + BYTES);
        }
        type.requireUtf8();
        return FORM;
    }

    /** The refusal of a body that could not be read, with what may have been meant. */
    KvorumException explained(KvorumException refusal) {
        if (refusal.code() != FailureCode.INVALID_REQUEST) {
            return refusal;
        }
        return switch (this) {
            case ASSUMED ->
                new KvorumException(
                        FailureCode.INVALID_REQUEST,
                        refusal.getMessage() + ". A body without a Content-Type is parsed as JSON; send " + AS_IT_IS,
                        refusal.facts());
            case FORM ->
                new KvorumException(
                        FailureCode.UNSUPPORTED_MEDIA_TYPE,
                        refusal.getMessage() + ". A body sent as " + MediaType.FORM_NAME
                                + " (curl -d) is parsed as JSON. Send valid JSON with Content-Type: application/json,"
                                + " or use " + AS_IT_IS);
            default -> refusal;
        };
    }
}
