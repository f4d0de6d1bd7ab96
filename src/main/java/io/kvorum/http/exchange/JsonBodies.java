package io.kvorum.http.exchange;

import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.protocol.PeerCall;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import java.util.Arrays;

/** Readers for the bodies of routes that accept only JSON. */
public final class JsonBodies {
    private static final int MAX_BYTES = 64 * 1024;

    private JsonBodies() {}

    /** Reads a body of the given shape. The handler must call this at once. */
    public static Future<JsonFields> read(Exchange exchange, JsonShape shape) {
        requireJson(exchange);
        exchange.requireBody();
        return exchange.body(MAX_BYTES).map(body -> shape.read(stripBom(body)));
    }

    /** Like {@link #read(Exchange, JsonShape)}, but yields null if the body is absent or empty. */
    public static Future<JsonFields> readOptional(Exchange exchange, JsonShape shape) {
        return exchange.declaresBody()
                ? exchange.body(MAX_BYTES).map(body -> body.length == 0 ? null : shape.read(stripBom(body)))
                : Future.succeededFuture();
    }

    /**
     * Reads the body of another node's call, with the media type and size limit of its route. The handler must call
     * this at once.
     */
    public static Future<byte[]> read(
            Exchange exchange, PeerCall.Route route, KvorumConfig config, long deadlineNanos) {
        if (route.type().equals(PeerCall.Route.LINES)) {
            requireNdjson(exchange);
        } else {
            requireJson(exchange);
        }
        exchange.requireBody();
        return exchange.body(route.maxBytes().applyAsInt(config), deadlineNanos);
    }

    private static void requireNdjson(Exchange exchange) {
        MediaType type = MediaType.parse(exchange.header(HttpHeaders.CONTENT_TYPE));
        if (!type.name().equals(MediaType.NDJSON_NAME)) {
            throw unsupported(exchange, MediaType.NDJSON_NAME, type);
        }
        type.requireUtf8();
    }

    public static KvorumException unsupported(Exchange exchange, String expected, MediaType found) {
        return new KvorumException(
                FailureCode.UNSUPPORTED_MEDIA_TYPE,
                exchange.method() + " " + exchange.pattern() + " expects " + expected + ", got " + found.name());
    }

    /**
     * Checks the request's {@code Content-Type}.
     *
     * @throws KvorumException UNSUPPORTED_MEDIA_TYPE if it is anything but JSON in UTF-8
     */
    public static void requireJson(Exchange exchange) {
        MediaType type = MediaType.parse(exchange.header(HttpHeaders.CONTENT_TYPE));
        if (!type.isJson()) {
            throw new KvorumException(
                    FailureCode.UNSUPPORTED_MEDIA_TYPE,
                    exchange.method() + " " + exchange.pattern() + " expects JSON, got " + type.name()
                            + "; send the body with Content-Type: application/json");
        }
        type.requireUtf8();
    }

    /**
     * Strips the byte order mark that Windows programs put at the start of a text, and that JSON must not have (RFC
     * 8259, section 8.1).
     *
     * @throws KvorumException INVALID_REQUEST if the mark is that of UTF-16
     */
    public static byte[] stripBom(byte[] body) {
        if (body.length < 2 || body[0] >= 0) {
            return body;
        }
        int first = (Byte.toUnsignedInt(body[0]) << 8) | Byte.toUnsignedInt(body[1]);
        if (first == 0xfeff || first == 0xfffe) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "The body starts with a UTF-16 byte order mark, but JSON must be UTF-8; save it as UTF-8");
        }
        boolean hasBom = first == 0xefbb && body.length > 2 && (body[2] & 0xff) == 0xbf;
        return hasBom ? Arrays.copyOfRange(body, 3, body.length) : body;
    }
}
