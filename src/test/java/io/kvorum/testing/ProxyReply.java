package io.kvorum.testing;

import io.kvorum.peer.Wire;
import io.kvorum.protocol.InternalHeaders;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;

/** A response that a proxy generates itself when the node behind it is down. A peer must not mistake it for the node's response. */
public record ProxyReply(int status, Map<String, String> headers, String text) implements Wire.Reply {
    public static final ProxyReply NO_UPSTREAM = new ProxyReply(503, Map.of(), "upstream connect error");

    /** Returns typical cases: HTML pages, errors with codes that nodes also use, and responses that echo headers or name the node. */
    public static List<ProxyReply> all() {
        Map<String, String> echo = Map.of(InternalHeaders.NODE, "node2", InternalHeaders.CLUSTER, "kvorum");
        return List.of(
                NO_UPSTREAM,
                new ProxyReply(502, Map.of(), "<html>Bad Gateway</html>"),
                new ProxyReply(504, Map.of(), null),
                new ProxyReply(200, Map.of(), "<html>Down for maintenance</html>"),
                new ProxyReply(204, Map.of(), null),
                new ProxyReply(302, Map.of("Location", "/login"), ""),
                new ProxyReply(503, Map.of(), "{\"code\":\"unavailable\"}"),
                new ProxyReply(403, Map.of(), "{\"code\":\"forbidden\"}"),
                new ProxyReply(404, Map.of(), "{\"type\":\"about:blank\",\"code\":\"not_found\"}"),
                new ProxyReply(500, Map.of(), "{\"type\":7,\"code\":14}"),
                new ProxyReply(503, Map.of(InternalHeaders.NODE, "node2"), "no healthy upstream"),
                new ProxyReply(200, echo, ""),
                new ProxyReply(503, echo, ""));
    }

    @Override
    public String header(String name) {
        return headers.get(name);
    }

    @Override
    public Buffer body() {
        return text == null ? null : Buffer.buffer(text);
    }
}
