package io.kvorum.http.keys;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.json.JsonShape;
import java.nio.charset.StandardCharsets;

/** Whether the body of a PUT is an envelope, the JSON object around a value, and how the client indicated that. */
enum Envelope {
    /** No envelope: the body is the value, byte for byte. */
    NONE,
    /** An envelope, because the content type is JSON. */
    DECLARED,
    /** An envelope, assumed because there is no content type, as with {@code curl -T}. */
    ASSUMED,
    /** An envelope labeled as a form. {@code curl -d} labels every body that way, and no user means to store a form. */
    FORM;

    private static final String BYTES = "Content-Type: " + MediaType.BYTES_NAME;
    private static final String RAW_BODY_ADVICE = BYTES + " to store the body as is";
    private static final String ENVELOPE_ADVICE = ". Send {\"value\":…}, or add ?raw to store a JSON body as the value";

    /**
     * Classifies the body of a PUT by its content type.
     *
     * @throws KvorumException UNSUPPORTED_MEDIA_TYPE if the body cannot be JSON in UTF-8, and is unlikely to be meant
     *     as a value
     */
    static Envelope classify(MediaType type, Accept accept) {
        if (type.isJson()) {
            type.requireUtf8();
            return DECLARED;
        }
        // A client that accepts only JSON is a program, most often Kvorum's own client, and means the type that it
        // names.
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

    /**
     * Extends the refusal of an unreadable body with advice on what the client may have meant.
     *
     * @param isRaw whether the request said that its JSON is the value itself
     */
    KvorumException withAdvice(KvorumException refusal, byte[] body, boolean isRaw) {
        if (refusal.code() != FailureCode.INVALID_REQUEST) {
            return refusal;
        }
        String problem =
                refusal.getMessage() + (!isRaw && (this == FORM || isBareDocument(body)) ? ENVELOPE_ADVICE : "");
        return switch (this) {
            case DECLARED -> new KvorumException(FailureCode.INVALID_REQUEST, problem, refusal.facts());
            case ASSUMED ->
                new KvorumException(
                        FailureCode.INVALID_REQUEST,
                        problem + ". A body without a Content-Type is parsed as JSON; send " + RAW_BODY_ADVICE,
                        refusal.facts());
            case FORM ->
                new KvorumException(
                        FailureCode.UNSUPPORTED_MEDIA_TYPE,
                        problem + ". A body sent as " + MediaType.FORM_NAME + " (curl -d) is parsed as JSON; send "
                                + RAW_BODY_ADVICE);
            case NONE -> refusal;
        };
    }

    /** Whether a body is valid JSON without any sign of a value field. */
    private static boolean isBareDocument(byte[] body) {
        try {
            JsonShape.readAny("The body", "value", body);
            return !new String(body, StandardCharsets.UTF_8).contains("\"value");
        } catch (KvorumException malformed) {
            return false;
        }
    }
}
