package io.kvorum.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HealthCheck;
import io.kvorum.testing.GeneratedCertificates;
import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.Program;
import io.kvorum.testing.SteadyClients;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three containers with TLS and accounts, with the settings and the health check of deploy/compose.secure.yaml. */
@Tag("long")
@Tag("full")
@NeedsPosix
class SecuredClusterIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    @TempDir
    private Path directory;

    private final List<String> secrets = new ArrayList<>();
    private GeneratedCertificates certificates;
    private String admin;
    private String shop;

    @BeforeEach
    void makeFiles() throws Exception {
        DockerEngine.require();
        GeneratedCertificates.assumeOpenSsl();
        certificates = new GeneratedCertificates(directory);
        certificates.generate("node1=node1,localhost", "node2=node2,localhost", "node3=node3,localhost");
        rememberKeys();
        admin = createToken("admin", "--all");
        shop = createToken("shop", "--read", "shop/", "--write", "shop/");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
        for (String file : List.of("node1-key.pem", "node2-key.pem", "node3-key.pem", "accounts.json")) {
            Files.setPosixFilePermissions(directory.resolve(file), PosixFilePermissions.fromString("rw-r-----"));
        }
    }

    @Test
    void rights_hold_through_a_kill_and_new_certificates_and_no_secret_shows() throws Exception {
        try (KvorumCluster cluster = KvorumCluster.start(asComposeDoes())) {
            for (int number : ALL) {
                await("healthy").atMost(PATIENCE).until(cluster.container(number)::isHealthy);
            }
            List<NodeApi> nodes = whole(cluster);
            nodes.forEach(this::assertRightsHold);
            assertThat(cluster.container(1).getLogs())
                    .as("loads without a place to unpack it")
                    .contains("provided by BoringSSL");

            try (SteadyClients clients = new SteadyClients("shop/", nodes.subList(0, 2))) {
                clients.awaitProgress();
                cluster.kill(3);
                assertThat(nodes.get(0).put("shop/missed", "by node3").status()).isEqualTo(200);
                exchangeCertificates(nodes.subList(0, 2));
                cluster.restart(3);
                NodeApi returned = whole(cluster).get(2);
                await().atMost(PATIENCE).until(() -> "by node3".equals(returned.localValue("shop/missed")));
                assertRightsHold(returned);
                clients.assertNothingFailedOrLost(returned);
            }

            token("revoke", "shop");
            await().atMost(PATIENCE).until(() -> nodes.get(0).get("shop/missed").status() == 401);
            for (int number : ALL) {
                assertNoSecretShows(cluster.container(number));
            }
        }
    }

    private Consumer<NodeContainer> asComposeDoes() throws IOException {
        String group = Files.getAttribute(directory, "unix:gid").toString();
        List<MatchResult> variables = inComposeFile("(?m)^ +(KVORUM_\\w+): \"?([^\"\n]+)");
        List<String> check = new JsonArray(
                        inComposeFile("test: (\\[[^]]*])").get(0).group(1))
                .stream().map(String::valueOf).toList();
        return node -> {
            variables.forEach(variable ->
                    node.withEnv(variable.group(1), variable.group(2).replaceAll("node\\d", node.id())));
            // So long that on a busy machine no deadline decides.
            node.withEnv("KVORUM_QUORUM_TIMEOUT_MS", "15000").withEnv("KVORUM_QUORUM_PEER_TIMEOUT_MS", "5000");
            node.withEnv("KVORUM_LOG_LEVEL", "debug");
            node.withCreateContainerCmdModifier(command -> {
                command.withHealthcheck(new HealthCheck()
                        .withTest(check)
                        .withInterval(Duration.ofSeconds(8).toNanos()));
                // For a mount by its own means Testcontainers would first pull an image.
                Objects.requireNonNull(command.getHostConfig())
                        .withBinds(Bind.parse(directory + ":/etc/kvorum:ro"))
                        .withGroupAdd(List.of(group));
            });
        };
    }

    private static List<MatchResult> inComposeFile(String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of("deploy/compose.secure.yaml")))
                .results()
                .toList();
    }

    /** The nodes as the shop calls them, once each of them reads from all. */
    private List<NodeApi> whole(KvorumCluster cluster) throws Exception {
        SSLContext trust = certificates.clientContext();
        List<NodeApi> nodes = cluster.all().stream()
                .map(node -> node.overTls(trust).withToken(shop))
                .toList();
        for (NodeApi node : nodes) {
            await().atMost(PATIENCE).until(() -> node.get("shop/none", "?r=3").status() == 404);
        }
        return nodes;
    }

    private void assertRightsHold(NodeApi asShop) {
        assertThat(asShop.withToken(admin).put("bank/1", "gold", "?w=3").status())
                .isEqualTo(200);
        assertThat(asShop.put("shop/cart", "apples").status()).isEqualTo(200);
        assertThat(asShop.getPath("/kv?limit=1").text()).contains("shop/").doesNotContain("bank/");
        assertThat(List.of(
                        asShop.get("bank/1"),
                        asShop.delete("bank/1"),
                        asShop.fetch("bank/1"),
                        asShop.getPath("/metrics"),
                        asShop.withToken(admin).getPath("/internal/topology")))
                .extracting(NodeApi.Response::status)
                .containsOnly(403);
        assertThat(asShop.withToken(null).get("shop/cart").status()).isEqualTo(401);
        // Refusals are logged, and these two carry a secret.
        assertThat(asShop.withToken(shop + "x").get("shop/cart").status()).isEqualTo(401);
        assertThat(NodeApi.onLoopback(asShop.base().getPort())
                        .withToken(shop)
                        .get("shop/cart")
                        .code())
                .isEqualTo("tls_required");
    }

    private void exchangeCertificates(List<NodeApi> running) throws Exception {
        certificates.generate("node1", "node2", "node3");
        rememberKeys();
        for (int i = 0; i < running.size(); i++) {
            NodeApi node = running.get(i);
            BigInteger renewed = certificates.certificate("node" + (i + 1)).getSerialNumber();
            await().atMost(PATIENCE)
                    .until(() -> certificates.servedSerialNumber(node).equals(renewed));
        }
    }

    private void assertNoSecretShows(NodeContainer node) throws Exception {
        NodeApi api = node.api().overTls(certificates.clientContext()).withToken(admin);
        assertThat(node.getLogs())
                .as("the log, with the configuration")
                .contains("DEBUG", "keyFile")
                .doesNotContain(secrets);
        assertThat(api.getPath("/metrics").text()).contains("kvorum_keys").doesNotContain(secrets);
        assertThat(api.getPath("/cluster/status").text()).contains("accounts").doesNotContain(secrets);
        assertThat(Program.run("docker", "top", node.getContainerId(), "-ww", "-eo", "pid,args")
                        .output())
                .contains("--peers")
                .doesNotContain(secrets);
        assertThat(Program.run("docker", "inspect", node.getContainerId()).output())
                .contains("KVORUM_TLS_KEY_FILE")
                .doesNotContain(secrets);
    }

    private void rememberKeys() throws IOException {
        for (int number : ALL) {
            Files.readAllLines(certificates.key("node" + number)).stream()
                    .filter(line -> !line.startsWith("-----"))
                    .forEach(secrets::add);
        }
    }

    private String createToken(String... arguments) throws Exception {
        Matcher token = Pattern.compile("(?m)^kvt_(\\S+)$").matcher(token("create", arguments));
        assertThat(token.find()).isTrue();
        secrets.add(token.group(1));
        return token.group();
    }

    private String token(String verb, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(Java.shortLived(
                "-jar", Java.kvorumJar().toString(), "token", verb, "--file", directory + "/accounts.json"));
        command.addAll(List.of(arguments));
        Program.Result ended = Program.run(command.toArray(String[]::new));
        assertThat(ended.status()).as(ended.output()).isZero();
        return ended.output();
    }
}
