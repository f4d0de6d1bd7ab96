package io.kvorum.client;

import io.kvorum.runtime.NamedFile;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.util.Set;

/** The TLS of a client. Its files are checked at once: Vert.x would find fault with them at each request, and not name them. */
final class ClientTls {
    private ClientTls() {}

    /**
     * Blocks while it reads the files.
     *
     * @throws IllegalArgumentException when one is of no use
     */
    static HttpClientOptions options(Vertx vertx, Credentials credentials) {
        HttpClientOptions options = new HttpClientOptions()
                .setVerifyHost(true)
                .setEnabledSecureTransportProtocols(Set.of("TLSv1.2", "TLSv1.3"));
        if (credentials.authorities() != null) {
            options.setTrustOptions(new PemTrustOptions()
                    .addCertValue(certificates(
                            vertx,
                            NamedFile.open(
                                    "The file of authorities",
                                    credentials.authorities().toString()))));
        }
        if (credentials.certificate() != null) {
            Buffer chain = certificates(
                    vertx,
                    NamedFile.open(
                            "The client's certificate file",
                            credentials.certificate().toString()));
            options.setKeyCertOptions(identity(
                    vertx,
                    chain,
                    NamedFile.secret("The client's key file", credentials.key().toString())));
        }
        return options;
    }

    private static Buffer certificates(Vertx vertx, NamedFile file) {
        Buffer pem = Buffer.buffer(file.read());
        try {
            new PemTrustOptions().addCertValue(pem).loadKeyStore(vertx);
        } catch (Exception e) {
            throw file.unusable("it holds no certificate in PEM, which begins with -----BEGIN CERTIFICATE-----");
        }
        return pem;
    }

    private static PemKeyCertOptions identity(Vertx vertx, Buffer chain, NamedFile key) {
        PemKeyCertOptions identity = new PemKeyCertOptions().setCertValue(chain).setKeyValue(Buffer.buffer(key.read()));
        try {
            identity.loadKeyStore(vertx);
        } catch (Exception e) {
            throw key.unusable("it holds no RSA or EC private key in PEM without a passphrase");
        }
        return identity;
    }
}
