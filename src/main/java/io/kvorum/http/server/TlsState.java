package io.kvorum.http.server;

import io.kvorum.access.Certified;
import io.kvorum.runtime.VertxNetty;
import io.kvorum.tls.Certificates;
import io.kvorum.tls.Credentials;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpConnection;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/** What is known of a connection whose TLS handshake is done. Used on its event loop. */
public final class TlsState {
    private static final AttributeKey<TlsState> KEY = AttributeKey.valueOf(TlsState.class.getName());

    private final List<X509Certificate> chain;
    private final Supplier<Credentials> credentials;
    private Credentials judgedBy;
    private Certified certified;

    /** @param chain what the caller showed */
    TlsState(List<X509Certificate> chain, Supplier<Credentials> credentials) {
        this.chain = chain;
        this.credentials = credentials;
    }

    /** Null for a connection without TLS. */
    public static TlsState of(HttpConnection connection) {
        Channel channel = VertxNetty.handlerContext(connection).channel();
        return channel.hasAttr(KEY) ? channel.attr(KEY).get() : null;
    }

    void attachTo(Channel channel) {
        channel.attr(KEY).set(this);
    }

    /** What the caller's certificate says; null without one, and from the moment at which its authority is removed. */
    public Certified certified() {
        Credentials inForce = credentials.get();
        if (inForce != judgedBy) {
            certified = inForce.certified(chain);
            judgedBy = inForce;
        }
        return certified;
    }

    /** Whether the caller's certificate would do for a server at this host. */
    public boolean isCertificateFor(String host) {
        return !chain.isEmpty() && Certificates.isFor(chain.get(0), host);
    }

    /** Whether the caller showed no certificate, and could not have shown one with an Ed25519 key. */
    public boolean mayHaveEd25519Certificate() {
        return chain.isEmpty() && credentials.get().overlooksEd25519();
    }
}
