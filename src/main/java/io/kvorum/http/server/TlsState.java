package io.kvorum.http.server;

import io.kvorum.access.Certified;
import io.kvorum.runtime.VertxNetty;
import io.kvorum.tls.NodeCredentials;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpConnection;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/**
 * The client certificate state of a connection whose TLS handshake is complete. Used on the connection's event loop.
 */
public final class TlsState {
    private static final AttributeKey<TlsState> KEY = AttributeKey.valueOf(TlsState.class.getName());

    private final List<X509Certificate> chain;
    private final Supplier<NodeCredentials> credentials;
    private NodeCredentials judgedBy;
    private Certified certified;

    /** @param chain the certificate chain that the caller presented */
    TlsState(List<X509Certificate> chain, Supplier<NodeCredentials> credentials) {
        this.chain = chain;
        this.credentials = credentials;
    }

    /** Returns the state of a connection, or null if it has no TLS. */
    public static TlsState of(HttpConnection connection) {
        Channel channel = VertxNetty.handlerContext(connection).channel();
        return channel.hasAttr(KEY) ? channel.attr(KEY).get() : null;
    }

    void attachTo(Channel channel) {
        channel.attr(KEY).set(this);
    }

    /**
     * The identity in the caller's certificate; null if there is no certificate, or as soon as its CA has been removed.
     */
    public Certified certified() {
        NodeCredentials inForce = credentials.get();
        if (inForce != judgedBy) {
            certified = inForce.certified(chain);
            judgedBy = inForce;
        }
        return certified;
    }

    /** Whether the caller presented no certificate, and this node would have ignored one with an Ed25519 key. */
    public boolean mayHaveEd25519Certificate() {
        return chain.isEmpty() && credentials.get().overlooksEd25519();
    }
}
