package io.kvorum.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/** Makes a Vert.x HTTP client open each connection with the current credentials. Vert.x itself requests an SSL context only once. */
public final class PeerEngines extends SSLEngineOptions {
    private final Supplier<NodeCredentials> credentials;

    public PeerEngines(Supplier<NodeCredentials> credentials) {
        this.credentials = credentials;
        setUseWorkerThread(true);
    }

    @Override
    public SSLEngineOptions copy() {
        return new PeerEngines(credentials);
    }

    @Override
    public SslContextFactory sslContextFactory() {
        return InForce::new;
    }

    private final class InForce extends SslContext {
        @Override
        public boolean isClient() {
            return true;
        }

        @Override
        public List<String> cipherSuites() {
            return credentials.get().client().cipherSuites();
        }

        @Override
        @SuppressWarnings("deprecation") // abstract, and its type has no successor
        public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
            return credentials.get().client().applicationProtocolNegotiator();
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator buffers) {
            return credentials.get().client().newEngine(buffers);
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator buffers, String host, int port) {
            return credentials.get().client().newEngine(buffers, host, port);
        }

        @Override
        public SSLSessionContext sessionContext() {
            return credentials.get().client().sessionContext();
        }
    }
}
