package io.kvorum.testing;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A certificate authority (CA) for one test. It writes the certificates and keys that it issues to PEM files. */
public final class TestAuthority {
    private final Path directory;
    private final X509Bundle root;

    /** An issued certificate with its private key, and the paths of their files. */
    public record Issued(X509Bundle bundle, Path certificate, Path key) {}

    /** @param directory a directory for this CA alone, which is created if necessary */
    public TestAuthority(Path directory) {
        this(directory, builder -> builder);
    }

    /** Creates a CA with a customized root certificate. */
    public TestAuthority(Path directory, UnaryOperator<CertificateBuilder> customizer) {
        this.directory = directory;
        this.root = unchecked(() -> customizer
                .apply(currentlyValid().subject("CN=Authority " + directory.getFileName()))
                .setIsCertificateAuthority(true)
                .buildSelfSigned());
        write("ca.pem", root.getCertificatePEM());
    }

    private static CertificateBuilder currentlyValid() {
        return new CertificateBuilder()
                .notBefore(Instant.now().minus(Duration.ofDays(30)))
                .notAfter(Instant.now().plus(Duration.ofDays(365)));
    }

    /** Returns the path of the root certificate. */
    public Path file() {
        return directory.resolve("ca.pem");
    }

    /** Issues a node certificate for the loopback address. Another call with the same id replaces the files, like a renewal. */
    public Issued node(String id) {
        return node(id, builder -> builder.addSanDnsName("localhost").addSanIpAddress("127.0.0.1"));
    }

    /** Issues a node certificate. The customizer must add any subject alternative names. */
    public Issued node(String id, UnaryOperator<CertificateBuilder> customizer) {
        return issue(id, id, builder -> customizer.apply(builder.addExtendedKeyUsageServerAuth()));
    }

    public Issued client(String commonName) {
        return issue("client-" + commonName, commonName, builder -> builder);
    }

    /** Issues a certificate with the clientAuth usage, and whatever the customizer adds. */
    public Issued issue(String file, String commonName, UnaryOperator<CertificateBuilder> customizer) {
        return sign(file, commonName, builder -> customizer.apply(builder.addExtendedKeyUsageClientAuth()));
    }

    /** Issues a server certificate for the loopback address, without the clientAuth usage. */
    public Issued server(String file, String commonName) {
        return sign(file, commonName, builder -> builder.addExtendedKeyUsageServerAuth()
                .addSanDnsName("localhost")
                .addSanIpAddress("127.0.0.1"));
    }

    private Issued sign(String file, String commonName, UnaryOperator<CertificateBuilder> customizer) {
        X509Bundle bundle = unchecked(() ->
                customizer.apply(currentlyValid().subject("CN=" + commonName)).buildIssuedBy(root));
        return new Issued(
                bundle,
                write(file + ".pem", bundle.getCertificatePEM()),
                write(file + "-key.pem", bundle.getPrivateKeyPEM()));
    }

    /** Returns the settings that make a node use the certificate, in the syntax of {@link Configs#of}. */
    public List<String> settings(String mode, Issued node) {
        return List.of(
                "tls.mode=" + mode,
                "tls.certificateFile=" + node.certificate(),
                "tls.keyFile=" + node.key(),
                "tls.authoritiesFile=" + file());
    }

    /** Returns a client context that trusts this CA, and presents the given certificate unless it is null. */
    public SSLContext clientContext(Issued clientCertificate) {
        return unchecked(() -> {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    clientCertificate == null ? null : keyManagers(clientCertificate.bundle()),
                    root.toTrustManagerFactory().getTrustManagers(),
                    null);
            return context;
        });
    }

    /** Uses JKS for speed: the bundle's own PKCS #12 key store hashes its password thousands of times per access. */
    private static KeyManager[] keyManagers(X509Bundle bundle) throws GeneralSecurityException, IOException {
        char[] password = {};
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("own", bundle.getKeyPair().getPrivate(), password, bundle.getCertificatePath());
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, password);
        return factory.getKeyManagers();
    }

    private Path write(String name, String text) {
        return unchecked(() -> {
            Path temporary =
                    Files.writeString(Files.createTempFile(Files.createDirectories(directory), name, null), text);
            return Files.move(temporary, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        });
    }

    private static <T> T unchecked(Callable<T> action) {
        try {
            return action.call();
        } catch (Exception e) {
            throw new IllegalStateException("The test's certificates could not be made", e);
        }
    }

    /**
     * Returns a CA with the same name but a different key. Tests of untrusted clients need it, because the JDK presents a client
     * certificate only if the server asks for its issuer by name.
     */
    public TestAuthority impostor() {
        return new TestAuthority(directory.resolve("namesake").resolve(directory.getFileName()));
    }
}
