package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.GeneratedCertificates;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NeedsPosix
@Tag("deploy")
class MakeCertificatesTest {
    private static final String SERVER = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT = "1.3.6.1.5.5.7.3.2";

    private Path directory;
    private GeneratedCertificates made;

    @BeforeEach
    void chooseDirectory(@TempDir Path parent) {
        GeneratedCertificates.assumeOpenSsl();
        directory = parent.resolve("my $certs");
        made = new GeneratedCertificates(directory);
    }

    private List<String> hosts(String id) throws Exception {
        return made.certificate(id).getSubjectAlternativeNames().stream()
                .map(name -> name.get(1).toString())
                .toList();
    }

    private String modeOfKey(String name) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(made.key(name)));
    }

    @Test
    void nodes_and_clients_get_certificates_that_a_strict_verifier_takes() throws Exception {
        made.generate("node1", "Node_2=kv_2.example.,10.0.0.2,[::1]", "--client", "ann@shop");

        assertThat(made.certificate("Node_2").getSubjectX500Principal().getName())
                .isEqualTo("CN=Node_2");
        assertThat(hosts("node1")).containsExactly("localhost", "127.0.0.1");
        assertThat(hosts("Node_2")).containsExactly("kv_2.example", "10.0.0.2", "0:0:0:0:0:0:0:1");
        assertThat(made.certificate("node1").getExtendedKeyUsage()).containsExactly(SERVER, CLIENT);
        assertThat(made.certificate("client-ann@shop").getExtendedKeyUsage()).containsExactly(CLIENT);
        for (String name : List.of("ca", "node1", "Node_2", "client-ann@shop")) {
            Program.Result verified = Program.run(
                    "openssl",
                    "verify",
                    "-x509_strict",
                    "-CAfile",
                    directory + "/ca.pem",
                    directory + "/" + name + ".pem");
            assertThat(verified.status()).as(verified.output()).isZero();
            assertThat(made.certificate(name).getNotBefore())
                    .as("for clocks that are behind")
                    .isBefore(Instant.now().minusSeconds(1800));
            assertThat(modeOfKey(name)).isEqualTo("rw-------");
        }
        assertThat(directory.toFile().list()).hasSize(8);
    }

    @Test
    void a_renewal_keeps_authority_hosts_and_mode_and_writes_into_no_file_that_is_being_read() throws Exception {
        made.generate("node1=kv1,::1");
        X509Certificate authority = made.certificate("ca");
        X509Certificate first = made.certificate("node1");
        byte[] firstKey = Files.readAllBytes(made.key("node1"));
        Files.setPosixFilePermissions(made.key("node1"), PosixFilePermissions.fromString("rw-r-----"));

        try (InputStream reading = Files.newInputStream(made.key("node1"))) {
            made.generate("node1");
            assertThat(reading).hasBinaryContent(firstKey);
        }

        X509Certificate second = made.certificate("node1");
        second.verify(authority.getPublicKey());
        assertThat(made.certificate("ca")).isEqualTo(authority);
        assertThat(second.getSerialNumber()).isNotEqualTo(first.getSerialNumber());
        assertThat(second.getPublicKey()).isNotEqualTo(first.getPublicKey());
        assertThat(hosts("node1")).containsExactly("kv1", "0:0:0:0:0:0:0:1");
        assertThat(modeOfKey("node1")).isEqualTo("rw-r-----");
    }

    @Test
    void an_authority_whose_key_is_elsewhere_is_not_replaced() throws Exception {
        Path authority = Files.writeString(Files.createDirectory(directory).resolve("ca.pem"), "mine");

        Program.Result ended = made.tryGenerate("node1");

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.output()).contains("needs both ca.pem and ca-key.pem");
        assertThat(authority).hasContent("mine");
        assertThat(directory.toFile().list()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "a/b, is not a valid node id",
        "CA, overwrite the CA",
        "node1-key, or a key",
        "NODE1, twice",
        "client-shop, --client shop",
        "node2=, is not a valid host",
        "node2=kv2:8080, without a port",
        "node2=10.0.0.256, is not a valid host",
        "--client, is not a valid client name",
        "--client=a/O=b, is not a valid client name",
        "--days, --help"
    })
    void a_wrong_argument_is_explained_and_nothing_is_written(String argument, String explanation) throws Exception {
        Program.Result ended = made.tryGenerate("node1", argument);

        assertThat(ended.status()).isEqualTo(2);
        assertThat(ended.output()).contains(explanation);
        assertThat(directory).doesNotExist();
    }
}
