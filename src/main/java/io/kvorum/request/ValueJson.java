package io.kvorum.request;

import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.FastJson;
import io.kvorum.version.Value;
import java.nio.charset.StandardCharsets;

/** Writes a value into an open JSON object, as the fields {@code value} or {@code valueBase64}, and {@code contentType}. */
public final class ValueJson {
    private static final byte[] DOCUMENT = "\"value\":".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TEXT = "\"value\":\"".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] BASE64 = "\"valueBase64\":\"".getBytes(StandardCharsets.US_ASCII);

    private ValueJson() {}

    /** Estimates the value's encoded size; 0 for null. */
    public static int estimateSize(Value value) {
        return value == null ? 0 : value.isJson() ? value.bytes().length : FastJson.capacityFor(value.bytes().length);
    }

    /** Writes a value for a response, in which any valid UTF-8 is sent as text. */
    public static void putInAnswer(FastJson json, Value value) {
        byte[] bytes = value.bytes();
        json.putComma();
        if (value.isJson()) {
            json.put(DOCUMENT);
            json.put(bytes);
        } else {
            json.putTextOrBase64(bytes, 0, bytes.length, TEXT, BASE64);
            json.put('"');
        }
        putType(json, value.contentType());
    }

    /**
     * Like {@link #putInAnswer}, but replaces the line breaks in a JSON value with spaces. Its exact text then goes in the field
     * {@code spelling}.
     */
    static void putOnOneLine(FastJson json, Value value) {
        byte[] bytes = value.bytes();
        if (!value.isJson() || !(contains(bytes, '\n') || contains(bytes, '\r'))) {
            putInAnswer(json, value);
            return;
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        json.putComma();
        json.put(DOCUMENT);
        json.put(text.replace('\n', ' ').replace('\r', ' ').getBytes(StandardCharsets.UTF_8));
        putType(json, value.contentType());
        json.putMember("spelling", text);
    }

    private static boolean contains(byte[] bytes, char wanted) {
        return ByteScan.indexOf(bytes, 0, bytes.length, (byte) wanted) < bytes.length;
    }

    /**
     * Writes a value for a request. One with a content type is sent as base64, which every release accepts.
     *
     * @param binaryContentType the content type to send with base64; null for none
     */
    public static void putInRequest(FastJson json, Value value, String binaryContentType) {
        byte[] bytes = value.bytes();
        json.putComma();
        if (value.isJson()) {
            json.put(DOCUMENT);
            json.put(bytes);
            return;
        }
        boolean isText = false;
        if (value.contentType() == null) {
            isText = json.putTextOrBase64(bytes, 0, bytes.length, TEXT, BASE64);
        } else {
            json.put(BASE64);
            json.putBase64(bytes, 0, bytes.length);
        }
        json.put('"');
        putType(json, isText ? null : binaryContentType);
    }

    /** Writes the content type unless it is null. */
    static void putType(FastJson json, String contentType) {
        if (contentType != null) {
            json.putMember(RequestFields.CONTENT_TYPE.name(), contentType);
        }
    }
}
