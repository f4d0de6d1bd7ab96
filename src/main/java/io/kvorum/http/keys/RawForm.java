package io.kvorum.http.keys;

import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.json.Utf8;
import io.kvorum.request.RequestRules;
import io.kvorum.version.Value;

/** Which clients get a value's bytes alone instead of the JSON around them, and under which type. */
final class RawForm {
    private static final String TEXT_NAME = "text/plain";
    private static final String TEXT = TEXT_NAME + "; charset=utf-8";

    private RawForm() {}

    /** The type of the value alone, which the client asked for by name. */
    static String type(Value value) {
        return value.isJson()
                ? MediaType.JSON_NAME
                : value.contentType() == null && Utf8.isValid(value.bytes()) ? TEXT : typeOfBytes(value);
    }

    /**
     * The type of the bytes.
     *
     * @return null when the client gets JSON, as everybody does who does not say that the bytes are liked better
     * @throws KvorumException NOT_ACCEPTABLE
     */
    static String typeOrNull(Accept accept, Value value) {
        if (accept.takesAnything() || accept.isJsonOnly()) {
            return null;
        }
        float json = accept.quality(MediaType.JSON_NAME);
        String type = typeOfBytes(value);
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
        return raw > json || (raw == json && accept.isAddressBar() && isShown(type)) ? type : null;
    }

    /** Another node may have let in a type that would not do as a header. */
    private static String typeOfBytes(Value value) {
        String type = value.contentType();
        return type != null && RequestRules.isContentType(type) ? type : MediaType.BYTES_NAME;
    }

    /** Whether a browser shows it, while in JSON it would be a wall of letters. */
    private static boolean isShown(String type) {
        String name = MediaType.nameOf(type);
        return name.startsWith("image/") || name.startsWith("audio/") || name.startsWith("video/");
    }
}
