package io.kvorum.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The JDK's certificate validation, with three differences. A rejection names the subject and the reason. An expired CA is not trusted,
 * whereas the JDK ignores a trust anchor's dates. A host name may contain an underscore, as container names do.
 */
public final class Trust extends X509ExtendedTrustManager {
    private static final String TRUSTED_CA = "a trusted CA";

    /** The key exchange type that is reported for TLS 1.3. */
    private static final String ANY_EXCHANGE = "UNKNOWN";

    /** Null when all authorities have expired. */
    private final X509ExtendedTrustManager jdk;

    private final List<X509Certificate> expired;

    private interface Check {
        void run() throws CertificateException;
    }

    private Trust(X509ExtendedTrustManager jdk, List<X509Certificate> expired) {
        this.jdk = jdk;
        this.expired = expired;
    }

    /** Trusts the JDK's default CAs. Blocks while reading them. */
    public static Trust ofJdk() {
        return new Trust(manager(null), List.of());
    }

    /** Trusts these CAs, regardless of their dates. */
    public static Trust of(List<X509Certificate> authorities) {
        return of(authorities, List.of());
    }

    /** Trusts these CAs, except for the expired ones. */
    static Trust of(List<X509Certificate> authorities, List<X509Certificate> expired) {
        List<X509Certificate> valid =
                authorities.stream().filter(one -> !expired.contains(one)).toList();
        return new Trust(
                valid.isEmpty() ? null : manager(store(valid)),
                authorities.stream().filter(expired::contains).toList());
    }

    private static KeyStore store(List<X509Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            return store;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("This JVM cannot create a trust store", e);
        }
    }

    private static X509ExtendedTrustManager manager(KeyStore store) {
        try {
            TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
            managers.init(store);
            return (X509ExtendedTrustManager) managers.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JVM cannot verify certificates", e);
        }
    }

    /** Why a caller with this chain is refused; empty when it is not. */
    Optional<String> refusalOfClient(List<X509Certificate> chain) {
        X509Certificate[] links = chain.toArray(X509Certificate[]::new);
        return refusal(
                        links,
                        TRUSTED_CA,
                        () -> jdk.checkClientTrusted(
                                links, links[0].getPublicKey().getAlgorithm()))
                .map(RefusedCertificateException::why);
    }

    /**
     * Why a server with this chain is rejected, regardless of its host name; empty if it is accepted.
     *
     * @param trusted how to refer to these CAs if the issuer is unknown
     */
    Optional<String> refusalOfServer(List<X509Certificate> chain, String trusted) {
        X509Certificate[] links = chain.toArray(X509Certificate[]::new);
        return refusal(links, trusted, () -> jdk.checkServerTrusted(links, ANY_EXCHANGE))
                .map(RefusedCertificateException::why);
    }

    /** Includes expired CAs. A caller presents only a certificate from a listed CA, and should learn why it is rejected. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return Stream.concat(jdk == null ? Stream.empty() : Stream.of(jdk.getAcceptedIssuers()), expired.stream())
                .toArray(X509Certificate[]::new);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        require(chain, () -> jdk.checkClientTrusted(chain, type));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        require(chain, () -> jdk.checkClientTrusted(chain, type, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        require(chain, () -> jdk.checkClientTrusted(chain, type, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        require(chain, () -> jdk.checkServerTrusted(chain, type));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        require(chain, () -> jdk.checkServerTrusted(chain, type, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        String host = engine.getPeerHost();
        if (host == null || host.indexOf('_') < 0) {
            require(chain, () -> jdk.checkServerTrusted(chain, type, engine));
            return;
        }
        require(chain, () -> {
            jdk.checkServerTrusted(chain, type);
            if (!Certificates.names(chain[0], host)) {
                throw new CertificateException("No subject alternative name matches " + host);
            }
        });
    }

    private void require(X509Certificate[] chain, Check check) throws CertificateException {
        Optional<RefusedCertificateException> refusal = refusal(chain, TRUSTED_CA, check);
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    private Optional<RefusedCertificateException> refusal(X509Certificate[] chain, String trusted, Check check) {
        if (jdk == null) {
            return Optional.of(
                    explained(chain, trusted, new CertPathBuilderException("All CA certificates have expired")));
        }
        try {
            check.run();
            return Optional.empty();
        } catch (CertificateException failure) {
            return Optional.of(explained(chain, trusted, failure));
        }
    }

    private RefusedCertificateException explained(
            X509Certificate[] chain, String trusted, GeneralSecurityException failure) {
        boolean hasNoPath = HandshakeFailures.has(failure, CertPathBuilderException.class);
        if (!hasNoPath && !HandshakeFailures.has(failure, CertPathValidatorException.class)) {
            String why = "it is not valid for this connection (" + HandshakeFailures.reason(failure) + ")";
            return new RefusedCertificateException(chain[0], why, failure);
        }
        for (int i = 0; i < chain.length; i++) {
            String who = i == 0 ? "it" : "its CA certificate " + Certificates.describe(chain[i]);
            try {
                chain[i].checkValidity();
            } catch (CertificateExpiredException late) {
                return expired(chain[0], who, chain[i]);
            } catch (CertificateNotYetValidException early) {
                return new RefusedCertificateException(
                        chain[0], who + " is not valid before " + Certificates.beginning(chain[i]), failure);
            }
        }
        for (X509Certificate authority : expired) {
            if (Stream.of(chain).anyMatch(link -> Certificates.isSignedBy(link, authority))) {
                return expired(chain[0], "its CA certificate " + Certificates.describe(authority), authority);
            }
        }
        return new RefusedCertificateException(
                chain[0],
                "its issuer " + Certificates.issuer(chain[0]) + " does not chain to " + trusted
                        + (hasNoPath ? "" : " (" + HandshakeFailures.reason(failure) + ")"),
                failure);
    }

    private static RefusedCertificateException expired(X509Certificate refused, String who, X509Certificate ended) {
        String why = who + " expired at " + Certificates.end(ended);
        return new RefusedCertificateException(
                refused,
                why,
                new CertPathValidatorException(
                        why, new CertificateExpiredException(why), null, -1, BasicReason.EXPIRED));
    }
}
