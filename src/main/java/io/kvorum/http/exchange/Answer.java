package io.kvorum.http.exchange;

import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/**
 * An HTTP response, apart from the headers that are set on the exchange.
 *
 * @param status 200..599
 * @param contentType null when there is no body
 * @param parts the body, whose parts are written in order; never modified
 * @param rest produces the remainder of a streamed body, see {@code BodyStream}; null if the body is complete
 */
public record Answer(int status, CharSequence contentType, List<byte[]> parts, Supplier<Future<byte[]>> rest) {
    /** Creates a response whose body is complete. */
    public Answer(int status, CharSequence contentType, List<byte[]> parts) {
        this(status, contentType, parts, null);
    }

    /** A 200 response with a JSON body. */
    public static Answer json(byte[] body) {
        return json(200, body);
    }

    public static Answer json(int status, byte[] body) {
        return new Answer(status, MediaType.JSON_NAME, List.of(body));
    }

    public static Answer of(int status, CharSequence contentType, byte[] body) {
        return new Answer(status, contentType, List.of(body));
    }

    /** A 200 response with an NDJSON body, for another node. */
    public static Answer lines(List<byte[]> parts) {
        return new Answer(200, MediaType.NDJSON_NAME, parts);
    }

    /** A 200 response with a streamed body. */
    public static Answer stream(CharSequence contentType, byte[] first, Supplier<Future<byte[]>> rest) {
        return new Answer(200, contentType, List.of(first), rest);
    }

    /** A 204 response. */
    public static Answer empty() {
        return new Answer(204, null, List.of());
    }

    /** A 304 response. */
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
