package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** Runs {@code deploy/make-certificates}, and reads the certificates that it generates in a directory. */
public record GeneratedCertificates(Path directory) {
    /** Skips the test where the script cannot run. */
    public static void assumeOpenSsl() {
        assumeTrue(Program.isInstalled("openssl"), "No certificates can be made: there is no openssl");
    }

    public Program.Result tryGenerate(String... arguments) throws IOException, InterruptedException {
        return Program.run(
                Stream.concat(Stream.of("deploy/make-certificates", directory.toString()), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    public void generate(String... arguments) throws IOException, InterruptedException {
        Program.Result result = tryGenerate(arguments);
        assertThat(result.status()).as(result.output()).isZero();
    }

    public Path key(String name) {
        return directory.resolve(name + "-key.pem");
    }

    public X509Certificate certificate(String name) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(directory.resolve(name + ".pem"))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    /** Returns a new client context that trusts the generated CA. It has no cached TLS session, so it forces a full handshake. */
    public SSLContext clientContext() throws IOException, GeneralSecurityException {
        KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
        authorities.load(null, null);
        authorities.setCertificateEntry("ca", certificate("ca"));
        TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
        managers.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        return context;
    }

    /** Returns the serial number of the certificate that the node presents to a new connection. */
    public BigInteger servedSerialNumber(NodeApi node) throws IOException, GeneralSecurityException {
        try (SSLSocket socket = (SSLSocket) clientContext()
                .getSocketFactory()
                .createSocket("localhost", node.base().getPort())) {
            socket.setSoTimeout(30_000);
            socket.startHandshake();
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber();
        }
    }
}
