package io.kvorum.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.runtime.FileWatch;
import io.kvorum.testing.Configs;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestAuthority.Issued;
import io.kvorum.testing.TlsFiles;
import io.micrometer.core.instrument.Gauge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeCertificatesTest {
    @TempDir
    Path directory;

    private final LoggedLines log = LoggedLines.of(NodeCertificates.class.getName());
    private TestAuthority authority;

    @BeforeEach
    void makeAuthority() {
        authority = new TestAuthority(directory);
    }

    @AfterEach
    void close() {
        log.close();
    }

    private TlsFiles read(Issued own, String... more) {
        return new TlsFiles(NodeCredentials.bestEngine(), authority.settings("required", own), more);
    }

    private List<String> warnings() {
        return log.all().stream().filter(line -> line.startsWith("WARN")).toList();
    }

    @Test
    void half_an_exchange_keeps_the_old_pair() throws IOException {
        Issued old = authority.node("node1");
        TlsFiles files = read(old);
        Issued next = authority.node("node1");
        Files.writeString(next.key(), old.bundle().getPrivateKeyPEM());

        files.watch.look();
        assertThat(files.certificates.get().identity().certificate())
                .isEqualTo(old.bundle().getCertificate());
        assertThat(files.renewals).isEmpty();

        Files.writeString(next.key(), next.bundle().getPrivateKeyPEM());
        files.watch.look();
        assertThat(files.renewals)
                .singleElement()
                .asString()
                .contains(next.bundle().getCertificate().getSerialNumber().toString(16));
        assertThat(warnings()).isEmpty();
    }

    @Test
    void a_new_certificate_waits_until_it_is_valid() {
        TlsFiles files = read(authority.node("node1"));
        files.clock.setWallMillis(Instant.now().minus(Duration.ofHours(2)).toEpochMilli());
        authority.node("node1", builder -> builder.addSanDnsName("localhost")
                .notBefore(Instant.now().minusSeconds(60)));

        files.watch.look();
        assertThat(files.renewals).isEmpty();

        files.clock.advanceMillis(Duration.ofHours(2).toMillis());
        files.watch.look();
        assertThat(files.renewals).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "usage, serverAuth and clientAuth",
        "name, is not node1",
        "host, do not include localhost",
        "signer, does not chain to any CA in tls.authoritiesFile",
        "authorities, With the new CAs"
    })
    void files_that_others_would_refuse_are_stale_until_they_are_mended(String wrong, String reason)
            throws IOException {
        Issued old = authority.node("node1");
        String trusted = Files.readString(authority.file());
        TlsFiles files = read(old);
        switch (wrong) {
            case "usage" -> authority.server("node1", "node1");
            case "name" ->
                authority.node("node1", builder -> builder.subject("CN=node2").addSanDnsName("localhost"));
            case "host" -> authority.node("node1", builder -> builder.addSanDnsName("elsewhere"));
            case "signer" -> {
                Issued foreign = authority.impostor().node("node1");
                Files.writeString(old.certificate(), Files.readString(foreign.certificate()));
                Files.writeString(old.key(), Files.readString(foreign.key()));
            }
            default ->
                Files.writeString(
                        authority.file(), Files.readString(authority.impostor().file()));
        }

        try (LoggedLines stale = LoggedLines.of(FileWatch.class.getName())) {
            files.watch.look();
            files.watch.look();
            assertThat(stale.all()).singleElement().asString().contains("would be rejected", reason);
        }
        assertThat(files.renewals).isEmpty();
        assertThat(files.watch.stale()).isOne();

        Files.writeString(authority.file(), trusted);
        authority.node("node1");
        files.watch.look();
        assertThat(files.renewals).hasSize(1);
        assertThat(files.watch.stale()).isZero();
    }

    @Test
    void an_unfit_certificate_is_taken_once_the_old_one_has_expired() {
        TlsFiles files = read(forOneDay());
        authority.server("node1", "node1");
        files.watch.look();
        assertThat(files.renewals).isEmpty();

        files.clock.advanceMillis(Duration.ofDays(2).toMillis());
        files.watch.look();

        assertThat(files.renewals).hasSize(1);
    }

    @Test
    void a_fault_that_the_old_certificate_has_too_holds_up_no_renewal() {
        TlsFiles files = read(authority.server("node1", "node1"));

        authority.server("node1", "node1");
        files.watch.look();

        assertThat(files.renewals).hasSize(1);
    }

    @Test
    void with_a_secret_a_certificate_needs_neither_the_id_nor_client_auth() {
        Path secret = TestAccounts.write(directory.resolve("secret"), "s".repeat(32));
        TlsFiles files = read(authority.node("node1"), "access.clusterSecretFile=" + secret);

        authority.server("node1", "*.example.net");
        files.watch.look();

        assertThat(files.renewals).hasSize(1);
        assertThat(warnings()).isEmpty();
    }

    private Issued forOneDay() {
        return authority.node("node1", builder -> builder.addSanDnsName("localhost")
                .notBefore(Instant.now())
                .notAfter(Instant.now().plus(Duration.ofDays(1))));
    }

    @Test
    void a_certificate_for_one_day_is_warned_of_in_its_last_six_hours() {
        TlsFiles files = read(forOneDay());
        Gauge expiring = files.meters
                .get("kvorum.tls.expiring")
                .tag("file", "tls.certificateFile")
                .gauge();

        assertThat(warningsAfter(files, Duration.ofHours(17))).isEmpty();
        assertThat(expiring.value()).isZero();
        assertThat(warningsAfter(files, Duration.ofHours(2)))
                .singleElement()
                .asString()
                .contains("expires at");
        assertThat(expiring.value()).isOne();
    }

    @Test
    void an_expiry_within_14_days_is_a_metric_and_a_daily_warning() {
        TlsFiles files = read(authority.node("node1"));

        assertThat(warningsAfter(files, Duration.ofDays(350))).isEmpty();
        assertThat(warningsAfter(files, Duration.ofDays(2)))
                .satisfiesExactly(
                        own -> assertThat(own).contains("tls.certificateFile", "expires at"),
                        signer -> assertThat(signer).contains("tls.authoritiesFile"));
        assertThat(warningsAfter(files, Duration.ofHours(23))).hasSize(2);
        assertThat(warningsAfter(files, Duration.ofHours(1))).hasSize(4);
        assertThat(files.meters.get("kvorum.tls.expiry").gauges())
                .hasSize(2)
                .allMatch(gauge -> Math.round(gauge.value() / 86_400) == 12);
    }

    private List<String> warningsAfter(TlsFiles files, Duration time) {
        files.clock.advanceMillis(time.toMillis());
        files.certificates.checkDates();
        return warnings();
    }

    @Test
    void a_certificate_needs_the_id_or_the_shared_name() {
        read(authority.node("all"), "tls.nodeCommonName=all");
        read(authority.node("node1"), "tls.nodeCommonName=all");
        assertThat(warnings()).isEmpty();

        read(authority.node("other"), "tls.nodeCommonName=all");
        assertThat(warnings()).singleElement().asString().contains("node.id (node1) nor tls.nodeCommonName (all)");
    }

    @Test
    void a_shared_name_without_the_clusters_authority_is_refused() {
        assertThatThrownBy(() -> Configs.of("tls.nodeCommonName=all"))
                .hasMessageContainingAll("tls.authoritiesFile", "because tls.nodeCommonName is set");
    }

    @Test
    void a_certificate_that_is_no_members_is_warned_of() {
        read(authority.client("shop"));
        read(new TestAuthority(directory.resolve("other")).node("node1"));

        assertThat(String.join("\n", warnings()))
                .hasLineCount(5)
                .contains(
                        "do not include localhost (http.advertised)",
                        "is not node1",
                        "serverAuth and clientAuth",
                        "does not chain to any CA in tls.authoritiesFile");
    }

    @ParameterizedTest
    @CsvSource({"KV1.example.net, 0", "a.kv1.example.net, 1", "[::1], 0", "127.0.0.1, 1"})
    void the_advertised_host_is_looked_for_as_a_caller_does(String host, int warnings) throws IOException {
        byte[] names = new GeneralNames(new GeneralName[] {
                    new GeneralName(GeneralName.dNSName, "*.example.net"), new GeneralName(GeneralName.iPAddress, "::1")
                })
                .getEncoded();
        read(
                authority.node(
                        "node1",
                        builder -> builder.addExtensionOctetString(
                                Extension.subjectAlternativeName.getId(), false, names)),
                "http.advertised=" + host + ":8080");

        assertThat(warnings()).hasSize(warnings);
    }
}
