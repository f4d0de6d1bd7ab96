package io.kvorum.client.connection;

import io.kvorum.client.Credentials;
import io.kvorum.runtime.NamedFile;
import io.kvorum.tls.CertifiedKey;
import io.kvorum.tls.Pem;
import io.kvorum.tls.Trust;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.Set;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The TLS options of a client. Its files are checked up front, because Vert.x would fail every request without naming
 * the file.
 */
public final class ClientTls {
    private static final Set<String> PROTOCOLS = Set.of("TLSv1.2", "TLSv1.3");

    private ClientTls() {}

    /**
     * Creates the options. Blocks while it reads the files.
     *
     * @throws IllegalArgumentException if a file is unusable
     */
    public static HttpClientOptions options(Credentials credentials) {
        HttpClientOptions options =
                new HttpClientOptions().setVerifyHost(true).setEnabledSecureTransportProtocols(PROTOCOLS);
        if (credentials.sslContext() != null) {
            return options.setSslEngineOptions(new ApplicationEngine(credentials.sslContext()));
        }
        if (credentials.authorities() != null) {
            NamedFile file =
                    NamedFile.open("The CA file", credentials.authorities().toString());
            options.setTrustOptions(TrustOptions.wrap(Trust.of(Pem.certificates(file, file.read()))));
        } else {
            options.setTrustOptions(new JdkAuthorities());
        }
        if (credentials.certificate() != null) {
            NamedFile chain = NamedFile.open(
                    "The client's certificate file", credentials.certificate().toString());
            NamedFile key =
                    NamedFile.secret("The client's key file", credentials.key().toString());
            options.setKeyCertOptions(KeyCertOptions.wrap(
                    CertifiedKey.read(chain, chain.read(), key, key.read()).keyManagers()));
        }
        return options;
    }

    /** Whether the client may present a certificate. An {@code SSLContext} does not reveal whether it has one. */
    public static boolean mayShowCertificate(Credentials credentials) {
        return credentials.certificate() != null || credentials.sslContext() != null;
    }

    /**
     * The JDK's trusted authorities. They are loaded when Vert.x prepares the first TLS connection, so that a client
     * without TLS does not pay for that.
     */
    private static final class JdkAuthorities implements TrustOptions {
        @Override
        public TrustOptions copy() {
            return this;
        }

        @Override
        public TrustManagerFactory getTrustManagerFactory(Vertx vertx) throws Exception {
            return TrustOptions.wrap(Trust.ofJdk()).getTrustManagerFactory(vertx);
        }

        @Override
        public Function<String, TrustManager[]> trustManagerMapper(Vertx vertx) {
            return serverName -> null;
        }
    }

    /** Options that create TLS engines from the application's own {@code SSLContext}. */
    private static final class ApplicationEngine extends JdkSSLEngineOptions {
        private final SSLContext context;

        ApplicationEngine(SSLContext context) {
            this.context = context;
        }

        @Override
        public JdkSSLEngineOptions copy() {
            return this;
        }

        @Override
        public SslContextFactory sslContextFactory() {
            return this::create;
        }

        /**
         * Adds host name verification, which Vert.x leaves to the factory, and which an {@code SSLContext} does not do
         * by itself.
         */
        private SslContext create() {
            SslContext unchecked = new JdkSslContext(
                    context,
                    true,
                    null,
                    IdentityCipherSuiteFilter.INSTANCE,
                    null,
                    ClientAuth.NONE,
                    PROTOCOLS.toArray(String[]::new),
                    false);
            return new DelegatingSslContext(unchecked) {
                @Override
                protected void initEngine(SSLEngine engine) {
                    SSLParameters parameters = engine.getSSLParameters();
                    parameters.setEndpointIdentificationAlgorithm("HTTPS");
                    engine.setSSLParameters(parameters);
                }
            };
        }
    }
}
