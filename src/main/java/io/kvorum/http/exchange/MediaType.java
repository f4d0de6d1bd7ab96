package io.kvorum.http.exchange;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.RequestRules;
import io.kvorum.runtime.VertxHeaders;
import java.util.Locale;

/**
 * The {@code Content-Type} of a body.
 *
 * @param name {@code type/subtype} in lower case
 * @param charset in lower case, null when not given
 */
public record MediaType(String name, String charset) {
    public static final String JSON_NAME = "application/json";
    public static final String NDJSON_NAME = "application/x-ndjson";
    public static final String BYTES_NAME = "application/octet-stream";
    public static final String FORM_NAME = "application/x-www-form-urlencoded";

    /** Without this parameter, libraries take a text for Latin-1 or guess its encoding. Only JSON needs none. */
    public static final String IN_UTF8 = "; charset=utf-8";

    public static final String NDJSON_IN_UTF8 = NDJSON_NAME + IN_UTF8;

    private static final String FORM_WITH_PARTS_NAME = "multipart/form-data";

    private static final MediaType JSON = new MediaType(JSON_NAME, null);
    private static final MediaType NDJSON = new MediaType(NDJSON_NAME, null);

    /**
     * Parses a {@code Content-Type} header.
     *
     * @param header null when the request had none, which means JSON
     * @throws KvorumException UNSUPPORTED_MEDIA_TYPE if it is not a media type
     */
    public static MediaType parse(String header) {
        if (header == null || header.equals(JSON_NAME)) {
            return JSON;
        }
        if (header.equals(NDJSON_NAME)) {
            return NDJSON;
        }
        if (!RequestRules.isContentType(header)) {
            throw new KvorumException(
                    FailureCode.UNSUPPORTED_MEDIA_TYPE,
                    "Content-Type must look like type/subtype, got \"" + header + "\"");
        }
        return new MediaType(nameOf(header), header.indexOf(';') < 0 ? null : charset(header));
    }

    /** Extracts {@code type/subtype} in lower case, ignoring any parameters. */
    public static String nameOf(String contentType) {
        int end = contentType.indexOf(';');
        return (end < 0 ? contentType : contentType.substring(0, end)).strip().toLowerCase(Locale.ROOT);
    }

    private static String charset(String header) {
        return VertxHeaders.mediaTypes(header).stream()
                .flatMap(type -> type.parameters().entrySet().stream())
                .filter(parameter -> parameter.getKey().strip().equalsIgnoreCase("charset"))
                .map(parameter -> parameter.getValue().strip().toLowerCase(Locale.ROOT))
                .findFirst()
                .orElse(null);
    }

    public boolean isJson() {
        return name.equals(JSON_NAME);
    }

    /** Whether this is one of the types in which browsers submit forms. */
    public boolean isForm() {
        return name.equals(FORM_NAME) || name.equals(FORM_WITH_PARTS_NAME);
    }

    /**
     * Checks that the charset is one that JSON allows, and returns this type.
     *
     * @throws KvorumException UNSUPPORTED_MEDIA_TYPE if the type names a charset other than UTF-8
     */
    public MediaType requireUtf8() {
        if (charset != null && !charset.equals("utf-8") && !charset.equals("utf8")) {
            throw new KvorumException(
                    FailureCode.UNSUPPORTED_MEDIA_TYPE, name + " must be UTF-8, got charset " + charset);
        }
        return this;
    }
}
