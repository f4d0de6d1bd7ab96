package io.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class SecuredIT {
    private static final String TOKEN = "kvt_" + "a".repeat(43);

    private static X509Bundle authority;
    private static X509Bundle till;
    private static Path directory;
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        authority = valid("CA").setIsCertificateAuthority(true).buildSelfSigned();
        till = valid("till").addExtendedKeyUsageClientAuth().buildIssuedBy(authority);
        X509Bundle server = valid("node1")
                .addExtendedKeyUsageServerAuth()
                .addExtendedKeyUsageClientAuth()
                .addSanIpAddress("127.0.0.1")
                .buildIssuedBy(authority);
        node = new TestNode(
                directory,
                "tls.mode=required",
                "tls.authoritiesFile=" + write("ca.pem", authority.getCertificatePEM()),
                "tls.certificateFile=" + write("node.pem", server.getCertificatePEM()),
                "tls.keyFile=" + write("node-key.pem", server.getPrivateKeyPEM()),
                "access.accountsFile=" + write("accounts.json", accounts()));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void pem_files_prove_an_account() throws IOException {
        try (Kvorum kv = node.client()
                .authorities(directory.resolve("ca.pem"))
                .certificate(
                        write("till.pem", till.getCertificatePEM()), write("till-key.pem", till.getPrivateKeyPEM()))
                .build()) {
            assertThat(kv.put("shop/pem", "x").etag()).isNotNull();
        }
    }

    @Test
    void an_account_with_one_prefix_can_run_once_there_and_gets_no_optional_mirror_elsewhere() throws Exception {
        try (Kvorum kv = node.client().sslContext(context(till, authority)).build()) {
            assertThat(kv.once("shop/once", String.class, () -> "paid")).isEqualTo("paid");
            assertThatThrownBy(() -> kv.mirror(WatchOptions.prefix("other/").optional()))
                    .isInstanceOf(RejectedException.class);
        }
    }

    @Test
    void an_ssl_context_proves_an_account() throws Exception {
        try (Kvorum kv = node.client().sslContext(context(till, authority)).build()) {
            assertThat(kv.put("shop/context", "x").etag()).isNotNull();
        }
    }

    @Test
    void with_an_ssl_context_the_authority_and_the_host_name_are_checked() throws Exception {
        X509Bundle stranger = valid("Other CA").setIsCertificateAuthority(true).buildSelfSigned();
        try (Kvorum distrusting =
                        node.client().sslContext(context(till, stranger)).build();
                Kvorum misnamed = node.client()
                        .endpoints("localhost:" + node.port())
                        .sslContext(context(till, authority))
                        .build()) {
            assertThatThrownBy(() -> distrusting.put("shop/x", "x"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("certificate");
            assertThatThrownBy(() -> misnamed.put("shop/x", "x"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("certificate");
        }
    }

    @Test
    void an_ssl_context_and_pem_files_exclude_each_other() throws Exception {
        KvorumBuilder builder = node.client().sslContext(context(null, authority));
        assertThatThrownBy(() -> builder.authorities(directory.resolve("ca.pem")))
                .hasMessageContaining("not both");
    }

    @Test
    void a_token_has_its_rights_and_health_needs_none() throws Exception {
        try (Kvorum kv = node.client()
                        .sslContext(context(null, authority))
                        .tokenSupplier(() -> TOKEN)
                        .build();
                Kvorum nobody =
                        node.client().sslContext(context(null, authority)).build()) {
            assertThat(kv.get("shop/none")).isEmpty();
            assertThatThrownBy(() -> kv.get("other"))
                    .isInstanceOfSatisfying(RejectedException.class, refusal -> assertThat(refusal.code())
                            .isEqualTo("forbidden"));
            assertThat(kv.health().details()).containsKey("status").doesNotContainKey("members");
            assertThatThrownBy(nobody::health).isInstanceOf(RejectedException.class);
        }
    }

    private static String accounts() throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(TOKEN.getBytes(StandardCharsets.UTF_8));
        return """
                {"accounts": [
                  {"name": "shop", "sha256": "%s", "rights": ["read:shop/"]},
                  {"name": "till", "commonName": "till", "rights": ["read:shop/", "write:shop/"]}
                ]}""".formatted(HexFormat.of().formatHex(hash));
    }

    private static CertificateBuilder valid(String name) {
        return new CertificateBuilder()
                .subject("CN=" + name)
                .notBefore(Instant.now().minus(Duration.ofDays(1)))
                .notAfter(Instant.now().plus(Duration.ofDays(365)));
    }

    private static SSLContext context(X509Bundle own, X509Bundle trusted) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                own == null ? null : own.toKeyManagerFactory().getKeyManagers(),
                trusted.toTrustManagerFactory().getTrustManagers(),
                null);
        return context;
    }

    private static Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }
}
