package io.kvorum.http.server;

import io.kvorum.access.Certified;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.HttpServerConnection;

/**
 * What the handshake of a connection has shown.
 *
 * @param certified null when the caller showed no certificate
 */
public record TlsState(Certified certified) {
    private static final AttributeKey<TlsState> KEY = AttributeKey.valueOf(TlsState.class, "state");

    /** Null for a connection without TLS. */
    public static TlsState of(HttpConnection connection) {
        return ((HttpServerConnection) connection)
                .channelHandlerContext()
                .channel()
                .attr(KEY)
                .get();
    }

    static void set(Channel channel, Certified certified) {
        channel.attr(KEY).set(new TlsState(certified));
    }
}
