package io.kvorum.tls;

import io.kvorum.access.Certified;
import java.util.List;
import java.security.cert.X509Certificate;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;

/**
 * What one reading of the files yields: whom the node shows itself as, and whom it believes. Each has sessions of its own, so none is
 * resumed after a change. Callable from any thread.
 */
public final class Credentials {
private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");
/** All with forward secrecy and AEAD. */
private static final List<String> CIPHERS = List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256",
"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");
private static final int SESSIONS = 2_048;
private static final int SESSION_SECONDS = 3_600;

private final Identity identity;
private final Authorities authorities;
private final SslContext server;
private final SslContext client;

Credentials(Identity identity, Authorities authorities) {
this.identity = identity;
this.authorities = authorities;
KeyManagerFactory keys = identity.keyManagers();
SslContextBuilder serving = SslContextBuilder.forServer(keys);
authorities.forCallers().ifPresent(trust -> serving.trustManager(trust).clientAuth(ClientAuth.OPTIONAL));
SslContextBuilder calling = SslContextBuilder.forClient().endpointIdentificationAlgorithm("HTTPS");
authorities.forNodes().ifPresent(calling::trustManager);
if (Certificates.hasUsageOfNode(identity.certificate())) {
// One for servers only would end the handshake, where the cluster's secret may do.
calling.keyManager(keys); }
this.server = built(serving);
this.client = built(calling);
}

private static SslContext built(SslContextBuilder builder) {
try {
return builder.sslProvider(SslProvider.JDK).protocols(PROTOCOLS).ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE).sessionCacheSize(SESSIONS).sessionTimeout(SESSION_SECONDS).build();
} catch (SSLException e) { throw new IllegalArgumentException("TLS cannot be set up with these files: " + e.getMessage(), e); }
}

Identity identity() { return identity; }

Authorities authorities() { return authorities; }

/** For connections that come in. */
public SslContext server() { return server; }

SslContext client() { return client; }

/** What a caller's chain says; null when it is empty or no authority vouches for it now. */
public Certified certified(List<X509Certificate> chain) { return authorities.certified(chain); }

/** Whether certificates say which node somebody is. */
public boolean knowsNodes() { return !authorities.ofCluster().isEmpty(); }

/** Whether this side of a connection showed a certificate that has been replaced since. */
public boolean supersedes(SSLSession session) {
Certificate[] shown = session.getLocalCertificates();
return shown != null && !shown[0].equals(identity.certificate());
}
}
