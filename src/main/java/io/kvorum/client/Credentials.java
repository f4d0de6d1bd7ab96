package io.kvorum.client;

import java.nio.file.Path;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The CAs that a client trusts, and the credentials that it presents. Instances are normally created by the setters of
 * {@link KvClientOptions}. Unset components are null.
 *
 * @param authorities the PEM file of trusted CAs, or null to use those of the JDK
 * @param certificate the PEM file with the client certificate and its chain
 * @param key the PEM file with the certificate's private key
 * @param tokenFile the file that contains the bearer token
 * @param token the supplier of the bearer token
 * @param sslContext the trusted CAs and optional client certificate, as an alternative to the PEM files
 */
public record Credentials(
        Path authorities, Path certificate, Path key, Path tokenFile, Supplier<String> token, SSLContext sslContext) {
    /** Trusts the CAs of the JDK, and presents no credentials. */
    public static final Credentials NONE = new Credentials(null, null, null, null, null);

    /**
     * Validates the components.
     *
     * @throws IllegalArgumentException if only one of certificate and key is given, or two settings are mutually
     *     exclusive
     */
    public Credentials {
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException("A client certificate needs both a certificate file"
                    + " (tlsCertificateFile) and a key file (tlsKeyFile)");
        }
        if (tokenFile != null && token != null) {
            throw new IllegalArgumentException("Set either token or tokenFile, not both");
        }
        if (sslContext != null && (authorities != null || certificate != null)) {
            throw new IllegalArgumentException("Set either an SSLContext or PEM files, not both");
        }
    }

    /** Creates credentials without an {@code SSLContext}. */
    public Credentials(Path authorities, Path certificate, Path key, Path tokenFile, Supplier<String> token) {
        this(authorities, certificate, key, tokenFile, token, null);
    }

    /** Returns whether a token or a client certificate is set. */
    public boolean namesAccount() {
        return token != null || tokenFile != null || certificate != null;
    }

    /** Returns whether an endpoint given as {@code host:port} uses HTTPS. */
    public boolean impliesTls() {
        return authorities != null || certificate != null || sslContext != null;
    }

    Credentials withSslContext(SSLContext context) {
        return new Credentials(authorities, certificate, key, tokenFile, token, context);
    }

    Credentials withAuthorities(Path file) {
        return new Credentials(file, certificate, key, tokenFile, token, sslContext);
    }

    Credentials withCertificate(Path file, Path keyFile) {
        return new Credentials(authorities, file, keyFile, tokenFile, token, sslContext);
    }

    Credentials withToken(Path file, Supplier<String> supplier) {
        return new Credentials(authorities, certificate, key, file, supplier, sslContext);
    }

    /** Returns a description that omits the token supplier, whose string form might reveal the token. */
    @Override
    public String toString() {
        return "Credentials[authorities=" + authorities + ", certificate=" + certificate + ", key=" + key
                + ", tokenFile=" + tokenFile + ", token=" + (token == null ? null : "(hidden)") + "]";
    }
}
