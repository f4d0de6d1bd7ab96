package io.kvorum.http.exchange;

import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/**
 * A response without the headers that were set on the way.
 *
 * @param status 200..599
 * @param contentType null when there is no body
 * @param parts the body, whose parts are written one after the other; never modified
 * @param rest what follows them is made while it is sent, see {@code BodyStream}; null when nothing does
 */
public record Answer(int status, CharSequence contentType, List<byte[]> parts, Supplier<Future<byte[]>> rest) {
    /** All of it is there. */
    public Answer(int status, CharSequence contentType, List<byte[]> parts) {
        this(status, contentType, parts, null);
    }

    /** 200 with JSON. */
    public static Answer json(byte[] body) {
        return json(200, body);
    }

    public static Answer json(int status, byte[] body) {
        return new Answer(status, MediaType.JSON_NAME, List.of(body));
    }

    public static Answer of(int status, CharSequence contentType, byte[] body) {
        return new Answer(status, contentType, List.of(body));
    }

    /** 200 with lines of JSON. */
    public static Answer lines(List<byte[]> parts) {
        return new Answer(200, MediaType.NDJSON_NAME, parts);
    }

    /** 200 with a body that is made while it is sent. */
    public static Answer stream(CharSequence contentType, byte[] first, Supplier<Future<byte[]>> rest) {
        return new Answer(200, contentType, List.of(first), rest);
    }

    /** 204. */
    public static Answer empty() {
        return new Answer(204, null, List.of());
    }

    /** 304. */
    public static Answer notModified() {
        return new Answer(304, null, List.of());
    }

    public long length() {
        long length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        return length;
    }
}
