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

/** A certificate authority for one test, which writes what it signs as PEM files. */
public final class TestAuthority {
    private final Path directory;
    private final X509Bundle root;

    /** A certificate with its key, and their files. */
    public record Issued(X509Bundle bundle, Path certificate, Path key) {}

    /** @param directory of its own, which is made */
    public TestAuthority(Path directory) {
        this(directory, builder -> builder);
    }

    /** With whatever the test says of the authority's own certificate. */
    public TestAuthority(Path directory, UnaryOperator<CertificateBuilder> more) {
        this.directory = directory;
        this.root = made(() -> more.apply(valid().subject("CN=Authority " + directory.getFileName()))
                .setIsCertificateAuthority(true)
                .buildSelfSigned());
        write("ca.pem", root.getCertificatePEM());
    }

    private static CertificateBuilder valid() {
        return new CertificateBuilder()
                .notBefore(Instant.now().minus(Duration.ofDays(30)))
                .notAfter(Instant.now().plus(Duration.ofDays(365)));
    }

    /** The authority's own certificate. */
    public Path file() {
        return directory.resolve("ca.pem");
    }

    /** For the node of this id, on loopback. Asked again, it replaces the files. */
    public Issued node(String id) {
        return node(id, builder -> builder.addSanDnsName("localhost").addSanIpAddress("127.0.0.1"));
    }

    /** For the node of this id, with the addresses and whatever else the test says. */
    public Issued node(String id, UnaryOperator<CertificateBuilder> more) {
        return issue(id, id, builder -> more.apply(builder.addExtendedKeyUsageServerAuth()));
    }

    public Issued client(String commonName) {
        return issue("client-" + commonName, commonName, builder -> builder);
    }

    /** For a client, unless the test says more. */
    public Issued issue(String file, String commonName, UnaryOperator<CertificateBuilder> more) {
        return sign(file, commonName, builder -> more.apply(builder.addExtendedKeyUsageClientAuth()));
    }

    /** For a server on loopback, without the usage clientAuth. */
    public Issued server(String file, String commonName) {
        return sign(file, commonName, builder -> builder.addExtendedKeyUsageServerAuth()
                .addSanDnsName("localhost")
                .addSanIpAddress("127.0.0.1"));
    }

    private Issued sign(String file, String commonName, UnaryOperator<CertificateBuilder> more) {
        X509Bundle bundle =
                made(() -> more.apply(valid().subject("CN=" + commonName)).buildIssuedBy(root));
        return new Issued(
                bundle,
                write(file + ".pem", bundle.getCertificatePEM()),
                write(file + "-key.pem", bundle.getPrivateKeyPEM()));
    }

    /** What makes a node use the certificate, as {@link Configs#of} takes it. */
    public List<String> settings(String mode, Issued node) {
        return List.of(
                "tls.mode=" + mode,
                "tls.certificateFile=" + node.certificate(),
                "tls.keyFile=" + node.key(),
                "tls.authoritiesFile=" + file());
    }

    /** For a client that trusts this authority, and shows a certificate unless that is null. */
    public SSLContext context(Issued own) {
        return made(() -> {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    own == null ? null : keyManagers(own.bundle()),
                    root.toTrustManagerFactory().getTrustManagers(),
                    null);
            return context;
        });
    }

    /** The bundle's own key store is PKCS #12, which hashes its password thousands of times for each access. */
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
        return made(() -> {
            Path fresh = Files.writeString(Files.createTempFile(Files.createDirectories(directory), name, null), text);
            return Files.move(fresh, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        });
    }

    private static <T> T made(Callable<T> making) {
        try {
            return making.call();
        } catch (Exception e) {
            throw new IllegalStateException("The test's certificates could not be made", e);
        }
    }

    /** A key manager of the JDK shows only a certificate whose issuer is asked for. This namesake is, but has another key. */
    public TestAuthority namesake() {
        return new TestAuthority(directory.resolve("namesake").resolve(directory.getFileName()));
    }
}
