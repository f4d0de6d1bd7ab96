package io.kvorum.tls;

import static io.kvorum.tls.CertifiedKeyTest.authority;
import static io.kvorum.tls.CertifiedKeyTest.valid;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.access.Certified;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthoritiesTest {
    private static CertificateBuilder node(String subject) {
        return valid(subject).addExtendedKeyUsageServerAuth().addExtendedKeyUsageClientAuth();
    }

    private static Certified judged(X509Bundle cluster, X509Bundle clients, X509Bundle caller) {
        return new Authorities(List.of(cluster.getCertificate()), List.of(clients.getCertificate()), Instant.now())
                .certified(caller.getCertificatePathList());
    }

    @Test
    void only_both_usages_from_the_clusters_authority_make_a_node() throws Exception {
        X509Bundle cluster = authority("cluster").buildSelfSigned();
        X509Bundle clients = authority("clients").buildSelfSigned();
        X509Bundle client = valid("CN=a").addExtendedKeyUsageClientAuth().buildIssuedBy(cluster);

        assertThat(judged(cluster, clients, node("CN=a").buildIssuedBy(cluster)).isOfNode())
                .isTrue();
        assertThat(judged(cluster, clients, node("CN=a").buildIssuedBy(clients)).isOfNode())
                .isFalse();
        assertThat(judged(cluster, clients, client).isOfNode()).isFalse();
        assertThat(judged(cluster, clients, valid("CN=a").buildIssuedBy(cluster))
                        .isOfNode())
                .isFalse();
        assertThat(judged(cluster, clients, node("CN=b").buildIssuedBy(client)))
                .as("signed by a client")
                .isNull();
        assertThat(judged(
                        cluster,
                        clients,
                        node("CN=a").buildIssuedBy(authority("cluster").buildSelfSigned())))
                .as("signed by a namesake")
                .isNull();
    }

    @Test
    void when_all_authorities_have_expired_callers_are_still_asked_and_nobody_counts() throws Exception {
        X509Bundle ended =
                authority("ended").notAfter(Instant.now().minusSeconds(1)).buildSelfSigned();
        X509Bundle caller = node("CN=a").buildIssuedBy(ended);
        Authorities authorities = new Authorities(List.of(ended.getCertificate()), List.of(), Instant.now());

        assertThat(authorities.certified(caller.getCertificatePathList())).isNull();
        assertThat(authorities.forCallers().orElseThrow().getAcceptedIssuers()).containsExactly(ended.getCertificate());
        assertThat(authorities
                        .forNodes()
                        .refusalOfServer(List.of(caller.getCertificate()), "a trusted CA")
                        .orElseThrow())
                .contains("its CA certificate CN=ended", "expired at");
    }

    @Test
    void where_one_authority_signed_the_other_the_nearer_counts() throws Exception {
        X509Bundle root = authority("root").buildSelfSigned();
        X509Bundle below = authority("below").buildIssuedBy(root);
        X509Bundle caller = node("CN=a").buildIssuedBy(below);

        assertThat(judged(root, below, caller).isOfNode()).isFalse();
        assertThat(judged(below, root, caller).isOfNode()).isTrue();
        assertThat(judged(root, root, caller).isOfNode()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "O=x,CN=a|a",
                "CN=a+O=x|a",
                "CN=a\\,CN\\=b|a,CN=b",
                "O=CN\\=a|",
                "CN=a,CN=b|",
                "CN=a+CN=b|",
                "CN=Müller|Müller"
            })
    void a_subject_has_one_common_name_or_none(String subject, String name) throws Exception {
        assertThat(Certificates.commonName(valid(subject)
                        .setIsCertificateAuthority(true)
                        .buildSelfSigned()
                        .getCertificate()))
                .isEqualTo(name);
    }
}
