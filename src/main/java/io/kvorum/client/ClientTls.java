package io.kvorum.client;

import io.kvorum.runtime.NamedFile;
import io.kvorum.tls.Identity;
import io.kvorum.tls.Pem;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.KeyCertOptions;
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
    static HttpClientOptions options(Credentials credentials) {
        HttpClientOptions options = new HttpClientOptions()
                .setVerifyHost(true)
                .setEnabledSecureTransportProtocols(Set.of("TLSv1.2", "TLSv1.3"));
        if (credentials.authorities() != null) {
            NamedFile file = NamedFile.open(
                    "The file of authorities", credentials.authorities().toString());
            String text = file.read();
            Pem.certificates(file, text);
            options.setTrustOptions(new PemTrustOptions().addCertValue(Buffer.buffer(text)));
        }
        if (credentials.certificate() != null) {
            NamedFile chain = NamedFile.open(
                    "The client's certificate file", credentials.certificate().toString());
            NamedFile key =
                    NamedFile.secret("The client's key file", credentials.key().toString());
            options.setKeyCertOptions(KeyCertOptions.wrap(
                    Identity.read(chain, chain.read(), key, key.read()).keyManagers()));
        }
        return options;
    }
}
