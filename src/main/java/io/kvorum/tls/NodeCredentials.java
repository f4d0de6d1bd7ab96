package io.kvorum.tls;

import io.kvorum.access.Certified;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.OpenSslX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * The node's identity and trusted CAs, from one load of the TLS files. Each instance has its own session cache, so no session is resumed
 * after a change. Callable from any thread.
 */
public final class NodeCredentials {
    private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");
    /** All with forward secrecy and AEAD. */
    private static final List<String> CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    private static final int SESSIONS = 2_048;
    private static final int SESSION_SECONDS = 3_600;

    private final CertifiedKey identity;
    private final Authorities authorities;
    private final SslProvider engine;
    private final SslContext server;
    private final SslContext client;

    NodeCredentials(CertifiedKey identity, Authorities authorities, SslProvider engine) {
        this.identity = identity;
        this.authorities = authorities;
        this.engine = engine;
        KeyManagerFactory keys = identity.keyManagers();
        SslContextBuilder serving =
                engine == SslProvider.OPENSSL && identity.key().getAlgorithm().equals("RSA")
                        ? signingApart(identity)
                        : SslContextBuilder.forServer(keys);
        authorities.forCallers().ifPresent(trust -> serving.trustManager(trust).clientAuth(ClientAuth.OPTIONAL));
        SslContextBuilder calling = SslContextBuilder.forClient()
                .endpointIdentificationAlgorithm("HTTPS")
                .trustManager(authorities.forNodes());
        if (Certificates.hasUsageOfNode(identity.certificate())) {
            // Presenting a server-only certificate would fail the handshake, although the cluster secret may suffice.
            calling.keyManager(keys);
        }
        this.server = built(serving.sslProvider(engine));
        this.client = built(calling.sslProvider(engine));
    }

    /** BoringSSL where its library can be loaded, else the JDK's, which is much slower. Blocks the first time. */
    public static SslProvider bestEngine() {
        return "BoringSSL".equals(OpenSsl.versionString()) ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    private static SslContextBuilder signingApart(CertifiedKey identity) {
        try {
            return SslContextBuilder.forServer(OpenSslX509KeyManagerFactory.newKeyless(
                            identity.chain().toArray(X509Certificate[]::new)))
                    .option(OpenSslContextOption.PRIVATE_KEY_METHOD, new RsaSigner(identity.key()));
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("BoringSSL rejected the certificate", e);
        }
    }

    private static SslContext built(SslContextBuilder builder) {
        try {
            return builder.protocols(PROTOCOLS)
                    .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                    .sessionCacheSize(SESSIONS)
                    .sessionTimeout(SESSION_SECONDS)
                    .build();
        } catch (SSLException e) {
            throw new IllegalArgumentException(
                    "The TLS library rejected the configured certificates or key (" + e.getMessage() + ")", e);
        }
    }

    CertifiedKey identity() {
        return identity;
    }

    Authorities authorities() {
        return authorities;
    }

    /** These credentials without trust in the CAs that have expired by now. */
    NodeCredentials at(Instant now) {
        return authorities.isCurrent(now)
                ? this
                : new NodeCredentials(
                        identity, new Authorities(authorities.ofCluster(), authorities.ofClients(), now), engine);
    }

    /** The node's own certificate, for the log. */
    public String describeOwn() {
        return Certificates.describe(identity.certificate());
    }

    /** Whether callers are asked for certificates, but not for those with Ed25519 keys. Netty cannot make BoringSSL ask for them. */
    public boolean overlooksEd25519() {
        return engine == SslProvider.OPENSSL && authorities.forCallers().isPresent();
    }

    /** The context for incoming connections. */
    public SslContext server() {
        return server;
    }

    SslContext client() {
        return client;
    }

    /** The identity in a caller's chain, or null if the chain is empty or not currently trusted. */
    public Certified certified(List<X509Certificate> chain) {
        return authorities.certified(chain);
    }

    /** The subject of a caller's chain and why it is not currently trusted; empty if it is trusted. */
    public Optional<String> refusal(List<X509Certificate> chain) {
        return authorities.refusalOfCaller(chain).map(why -> Certificates.describe(chain.get(0)) + ": " + why);
    }

    /** Whether certificates can identify nodes, which requires a cluster CA. */
    public boolean knowsNodes() {
        return !authorities.ofCluster().isEmpty();
    }

    /** Whether this side of a connection presented a certificate that has since been replaced. */
    public boolean supersedes(SSLSession session) {
        Certificate[] shown = session.getLocalCertificates();
        return shown != null && !shown[0].equals(identity.certificate());
    }
}
