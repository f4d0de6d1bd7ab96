package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.StartingAccess;
import io.kvorum.testing.GeneratedCertificates;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.Program;
import io.kvorum.testing.SteadyClients;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three processes under load go through the steps of operate/securing.md, with the commands, settings and checks that stand there. */
@Tag("long")
@NeedsPosix
@Tag("deploy")
class ChangeOverIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    /** As the page has them for node1. The deadlines are so long that on a busy machine none decides. */
    private final Map<String, String> settings = new TreeMap<>(Map.of(
            "quorum.timeoutMs",
            "15000",
            "quorum.peerTimeoutMs",
            "10000",
            "log.requests",
            "errors",
            "access.refuseOpen",
            "false"));

    private List<LocalNode> nodes;
    private List<NodeApi> plain;
    /** The nodes as clients call them now. */
    private List<NodeApi> called;

    private GeneratedCertificates certificates;
    private SteadyClients clients;
    private OperatorShell shell;

    @BeforeAll
    static void needPrograms() {
        GeneratedCertificates.assumeOpenSsl();
        assumeTrue(Program.isInstalled("curl"), "The page is not followed: there is no curl");
    }

    @BeforeEach
    void startOpenCluster() throws IOException {
        nodes = LocalNodes.three(directory).all();
        plain = nodes.stream().map(LocalNode::api).toList();
        called = plain;
        certificates = new GeneratedCertificates(directory.resolve("certs"));
        clients = new SteadyClients("shop/", List.of());
        shell = new OperatorShell(directory, plain, clients::awaitProgress);
        nodes.forEach(node -> node.start(node.jvm(), settings));
        nodes.forEach(LocalNode::awaitReady);
        awaitWhole();
        await().atMost(PATIENCE)
                .until(() -> plain.get(0).get("shop/none", "?r=3").status() == 404);
        clients.routeTo(called);
    }

    @AfterEach
    void stop() {
        clients.close();
        nodes.forEach(LocalNode::close);
        nodes.forEach(node -> System.out.println(node.process().output()));
    }

    @Test
    void an_open_cluster_gets_tls_and_accounts_without_a_failed_request() throws Exception {
        follow("From an open cluster to TLS and accounts");
        assertDoorIsShut();

        clients.assertNothingFailedOrLost(called.get(0));
    }

    @Test
    @Tag("full")
    void an_open_cluster_gets_tls_accounts_and_new_certificates_and_goes_back_without_a_failed_request()
            throws Exception {
        follow("From an open cluster to TLS and accounts");
        assertDoorIsShut();
        assertThat(plain)
                .allSatisfy(node -> assertThat(node.get("shop/0/0").code()).isEqualTo("tls_required"));

        exchangeCertificates();
        replaceToken();

        follow("Turning security off");
        clients.assertNothingFailedOrLost(plain.get(0));
    }

    @Test
    @Tag("full")
    void an_open_cluster_gets_a_secret_and_accounts_and_goes_back_without_a_failed_request() throws Exception {
        follow("With a cluster secret instead of TLS");
        assertDoorIsShut();

        follow("Turning security off");
        clients.assertNothingFailedOrLost(plain.get(0));
    }

    private void assertDoorIsShut() throws IOException {
        assertThat(settings).doesNotContainKey("access.refuseOpen");
        for (NodeApi shop : called) {
            NodeApi nobody = shop.withToken(null);
            assertThat(nobody.put("shop/0/0", "mine").status()).isEqualTo(401);
            for (String path : List.of(
                    "/kv/shop%2F0%2F0",
                    "/kv", "/metrics", "/cluster/nodes", "/internal/topology", "/internal/fetch/a")) {
                assertThat(nobody.getPath(path).status()).as(path).isEqualTo(401);
            }
            assertThat(shop.put("bank/1", "mine").status()).isEqualTo(403);
            assertThat(shop.withToken(token("admin"))
                            .getPath("/internal/topology")
                            .status())
                    .isEqualTo(403);
            assertThat(shop.put("shop/all", "three copies", "?w=3").status()).isEqualTo(200);
        }
    }

    private void exchangeCertificates() throws Exception {
        List<BigInteger> before = new ArrayList<>();
        for (NodeApi node : plain) {
            before.add(certificates.servedSerialNumber(node));
        }
        follow("Renewing certificates");
        for (int i = 0; i < nodes.size(); i++) {
            NodeApi node = plain.get(i);
            BigInteger renewed = certificates.certificate(id(i)).getSerialNumber();
            assertThat(renewed).isNotIn(before);
            await().atMost(PATIENCE)
                    .until(() -> certificates.servedSerialNumber(node).equals(renewed));
        }
        clients.awaitProgress();
    }

    private void replaceToken() throws Exception {
        // With the connections on which the old token was good.
        List<NodeApi> before = called;
        follow("Replacing a token");
        for (NodeApi node : before) {
            await().atMost(PATIENCE).until(() -> node.get("shop/all").status() == 401);
        }
        clients.awaitProgress();
    }

    private void follow(String heading) throws Exception {
        for (ManualStep step : ManualStep.below(heading)) {
            System.out.println(Instant.now() + " " + step.title());
            called = calledAfter(step);
            clients.routeTo(called);
            for (ManualStep.Block block : step.blocks()) {
                if (block.language().equals("diff")) {
                    block.lines().forEach(this::change);
                    assertWouldStartOnTheNetwork();
                    restartOneByOne();
                } else {
                    for (String line : block.lines()) {
                        // The same deadline as the nodes have. A new JVM's TLS handshake counts against it.
                        shell.run(line.replace("kvorum cluster status", "kvorum cluster status --timeout 15s"));
                    }
                    copyFilesToNodes();
                }
            }
            clients.awaitProgress();
        }
    }

    private List<NodeApi> calledAfter(ManualStep step) throws Exception {
        List<NodeApi> after = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            NodeApi node = called.get(i);
            after.add(
                    switch (step.title()) {
                        case "Move the clients to HTTPS" -> node.overTls(certificates.clientContext());
                        case "Move the clients to HTTP" -> plain.get(i);
                        case "Give the clients their tokens" -> node.withToken(token("shop"));
                        case "Give the clients the new token" -> node.withToken(token("shop-2"));
                        default -> node;
                    });
        }
        return after;
    }

    /** "+ path=value", "- path=value" or "- section.*". Without certificates the page says to leave out what is about TLS. */
    private void change(String line) {
        String[] setting = line.substring(2).split("=", 2);
        if (line.startsWith("-")) {
            settings.keySet().removeIf(path -> path.matches(setting[0]));
        } else if (!setting[0].startsWith("tls.") || Files.exists(certificates.directory())) {
            settings.put(setting[0], setting[1]);
        }
    }

    /** These nodes listen on loopback, where they may always be open. Those of the page do not. */
    private void assertWouldStartOnTheNetwork() {
        KvorumConfig config = ConfigLoader.load(Optional.empty(), Map.of("KVORUM_HTTP_HOST", "0.0.0.0"), settings);
        assertThat(StartingAccess.openRefusal(config, config.namesAccounts())).isEmpty();
    }

    private void restartOneByOne() throws IOException {
        for (int i = 0; i < nodes.size(); i++) {
            LocalNode node = nodes.get(i);
            String id = id(i);
            List<NodeApi> others = new ArrayList<>(called);
            others.remove(i);
            clients.routeTo(others);
            node.stop();
            System.out.println(node.process().output());
            Map<String, String> own = new TreeMap<>(settings);
            own.replaceAll((path, value) -> value.replace("node1", id).replace("/etc/kvorum", "etc-" + id));
            node.start(node.jvm(), own);
            clients.awaitProgress();
            node.awaitReady();
            awaitWhole();
            clients.routeTo(called);
            clients.awaitProgress();
        }
    }

    private void awaitWhole() throws IOException {
        String admin = Files.exists(directory.resolve("admin.token")) ? token("admin") : null;
        await("all nodes reach each other").atMost(PATIENCE).until(() -> called.stream()
                .allMatch(node -> node.withToken(admin).reaches(nodes.size())));
    }

    /** Over the old ones, as scp does it. */
    private void copyFilesToNodes() throws IOException {
        for (int i = 0; i < nodes.size(); i++) {
            Path etc = Files.createDirectories(directory.resolve("etc-" + id(i)));
            for (String name : List.of(
                    "certs/ca.pem",
                    "certs/" + id(i) + ".pem",
                    "certs/" + id(i) + "-key.pem",
                    "accounts.json",
                    "cluster.secret")) {
                Path file = directory.resolve(name);
                if (Files.exists(file)) {
                    Path copy = Files.write(etc.resolve(file.getFileName()), Files.readAllBytes(file));
                    Files.setPosixFilePermissions(copy, Files.getPosixFilePermissions(file));
                }
            }
        }
    }

    private String token(String account) throws IOException {
        return Files.readString(directory.resolve(account + ".token")).strip();
    }

    private static String id(int index) {
        return "node" + (index + 1);
    }
}
