package io.kvorum.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.runtime.NamedFile;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.junit.jupiter.api.Test;

class CertifiedKeyTest {
    static CertificateBuilder valid(String subject) {
        return new CertificateBuilder()
                .subject(subject)
                .notBefore(Instant.now().minusSeconds(60))
                .notAfter(Instant.now().plusSeconds(3_600));
    }

    static CertificateBuilder authority(String name) {
        return valid("CN=" + name).setIsCertificateAuthority(true);
    }

    private static CertifiedKey read(String certificates, String key) {
        return CertifiedKey.read(
                NamedFile.open("certificate", "c.pem"), certificates, NamedFile.secret("key", "k.pem"), key);
    }

    private static String block(String label, byte[] bytes) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\n-----END " + label
                + "-----\n";
    }

    @Test
    void keys_are_read_in_the_forms_that_tools_write() throws Exception {
        X509Bundle rsa = authority("rsa").rsa2048().buildSelfSigned();
        X509Bundle ec = authority("ec").ecp256().buildSelfSigned();

        byte[] pkcs1 = PrivateKeyInfo.getInstance(rsa.getKeyPair().getPrivate().getEncoded())
                .getPrivateKey()
                .getOctets();
        PrivateKeyInfo info =
                PrivateKeyInfo.getInstance(ec.getKeyPair().getPrivate().getEncoded());
        var curve = info.getPrivateKeyAlgorithm().getParameters().toASN1Primitive();
        byte[] sec1 = new ECPrivateKey(
                        256, ECPrivateKey.getInstance(info.parsePrivateKey()).getKey(), curve)
                .getEncoded();

        for (X509Bundle pair : List.of(rsa, ec)) {
            String both = "Bag Attributes\n" + pair.getPrivateKeyPEM() + "subject=x\n" + pair.getCertificatePEM();
            assertThat(read(both, both).certificate()).isEqualTo(pair.getCertificate());
        }
        assertThat(read(rsa.getCertificatePEM(), block("RSA PRIVATE KEY", pkcs1))
                        .chain())
                .hasSize(1);
        assertThat(read(
                                ec.getCertificatePEM(),
                                block("EC PARAMETERS", curve.getEncoded()) + block("EC PRIVATE KEY", sec1))
                        .chain())
                .hasSize(1);
    }

    @Test
    void a_chain_is_put_in_order() throws Exception {
        X509Bundle root = authority("root").buildSelfSigned();
        X509Bundle middle = authority("middle").buildIssuedBy(root);
        X509Bundle own = valid("CN=own").buildIssuedBy(middle);

        assertThat(read(
                                root.getCertificatePEM() + own.getCertificatePEM() + middle.getCertificatePEM(),
                                own.getPrivateKeyPEM())
                        .chain())
                .containsExactly(own.getCertificate(), middle.getCertificate(), root.getCertificate());
    }

    @Test
    void of_two_intermediates_with_one_name_the_signer_is_taken_and_of_its_renewals_the_latest() throws Exception {
        X509Bundle root = authority("root").buildSelfSigned();
        X509Bundle middle = authority("middle").buildIssuedBy(root);
        X509Bundle namesake =
                authority("middle").notAfter(Instant.now().plusSeconds(9_000)).buildIssuedBy(root);
        X509Bundle earlier = authority("middle")
                .publicKey(middle.getKeyPair().getPublic())
                .notAfter(Instant.now().minusSeconds(1))
                .buildIssuedBy(root);
        X509Bundle own = valid("CN=own").buildIssuedBy(middle);

        String file = own.getCertificatePEM()
                + namesake.getCertificatePEM()
                + earlier.getCertificatePEM()
                + middle.getCertificatePEM();

        assertThat(read(file, own.getPrivateKeyPEM()).chain())
                .containsExactly(own.getCertificate(), middle.getCertificate());
    }

    @Test
    void a_cross_signed_intermediate_leads_to_either_root() throws Exception {
        X509Bundle one = authority("one").buildSelfSigned();
        X509Bundle other = authority("other").buildSelfSigned();
        X509Bundle middle = authority("middle").buildIssuedBy(one);
        X509Bundle crossed =
                authority("middle").publicKey(middle.getKeyPair().getPublic()).buildIssuedBy(other);
        X509Bundle own = valid("CN=own").buildIssuedBy(middle);

        CertifiedKey identity = read(
                own.getCertificatePEM() + crossed.getCertificatePEM() + middle.getCertificatePEM(),
                own.getPrivateKeyPEM());

        for (X509Bundle root : List.of(one, other)) {
            assertThat(Trust.of(List.of(root.getCertificate())).refusalOfServer(identity.chain(), "the root"))
                    .isEmpty();
        }
    }

    @Test
    void each_mistake_is_named_without_a_word_of_the_key() throws Exception {
        X509Bundle own = authority("own").buildSelfSigned();
        String certificate = own.getCertificatePEM();
        String key = own.getPrivateKeyPEM();

        refused(key, certificate, "swapped");
        refused(certificate, certificate, "contains no PRIVATE KEY");
        refused(
                certificate,
                authority("other").buildSelfSigned().getPrivateKeyPEM(),
                "does not match the certificate in c.pem");
        refused(certificate, key.replace("PRIVATE", "ENCRYPTED PRIVATE"), "encrypted");
        refused(certificate, key.replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\n"), "encrypted");
        refused(certificate, key.replace("PRIVATE", "RSA PRIVATE"), "corrupt");
        refused(
                certificate,
                authority("ed")
                        .algorithm(CertificateBuilder.Algorithm.ed25519)
                        .buildSelfSigned()
                        .getPrivateKeyPEM(),
                "Ed25519");
        refused(certificate, key + key, "2 private keys");
        refused(certificate, "\n", "empty");
        refused(new String(own.getCertificate().getEncoded(), UTF_8), key, "-inform der");
        refused(certificate + certificate.substring(0, 99), key, "block is truncated");
        refused(certificate + block("CERTIFICATE", new byte[9]), key, "certificate #2 is corrupt");
    }

    private static void refused(String certificates, String key, String why) {
        assertThatThrownBy(() -> read(certificates, key))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why)
                .hasNoCause()
                .message()
                .doesNotContainPattern("[A-Za-z0-9+/]{20}");
    }
}
