package io.kvorum.http.keys;

import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.json.fast.Utf8;
import io.kvorum.request.RequestRules;
import io.kvorum.version.Value;

/**
 * Content negotiation for reads: decides whether a client gets a value's raw bytes instead of the JSON envelope, and
 * under which media type.
 */
final class RawForm {
    private static final String TEXT_NAME = "text/plain";
    private static final String TEXT = TEXT_NAME + MediaType.IN_UTF8;

    private RawForm() {}

    /** The media type of a value for a client that explicitly asked for the raw form. */
    static String type(Value value) {
        return value.isJson()
                ? MediaType.JSON_NAME
                : value.contentType() == null && Utf8.isValid(value.bytes()) ? TEXT : storedType(value);
    }

    /**
     * Chooses the media type of the raw bytes.
     *
     * @return null if the client gets JSON, as every client does unless it prefers the raw bytes
     * @throws KvorumException NOT_ACCEPTABLE
     */
    static String negotiateTypeOrNull(Accept accept, Value value) {
        if (accept.acceptsAnything() || accept.isJsonOnly()) {
            return null;
        }
        float json = accept.quality(MediaType.JSON_NAME);
        String type = storedType(value);
        boolean envelope = MediaType.nameOf(type).equals(MediaType.JSON_NAME);
        float raw = Math.max(accept.quality(MediaType.BYTES_NAME), envelope ? 0 : accept.quality(type));
        if (value.contentType() == null
                && accept.quality(TEXT_NAME) > Math.max(json, raw)
                && Utf8.isValid(value.bytes())) {
            return TEXT;
        }
        if (json <= 0 && raw <= 0) {
            throw Accept.notAcceptable(MediaType.JSON_NAME + ", " + MediaType.BYTES_NAME
                    + (value.contentType() == null ? ", " + TEXT_NAME : ", " + type));
        }
        return raw > json || (raw == json && accept.isBrowserNavigation() && isDisplayable(type)) ? type : null;
    }

    /**
     * The value's stored media type, validated again because another node may have accepted a type that is not valid in
     * a header.
     */
    private static String storedType(Value value) {
        String type = value.contentType();
        return type != null && RequestRules.isContentType(type) ? type : MediaType.BYTES_NAME;
    }

    /** Whether a browser can display the type, which in JSON would be a wall of Base64. */
    private static boolean isDisplayable(String type) {
        String name = MediaType.nameOf(type);
        return name.startsWith("image/") || name.startsWith("audio/") || name.startsWith("video/");
    }
}
