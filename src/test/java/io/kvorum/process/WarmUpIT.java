package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.TestLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restarted or joining node meets its first calls with warm code, and its warm-up leaves no trace. */
@Tag("long")
@NeedsPosix
class WarmUpIT {
    private static final String NO_HURRY = "-Dkvorum.warmUpSeconds=300";
    private static final String SMALLEST_HEAP = "-Xmx160m";
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir
    private Path directory;

    private List<LocalNode> nodes;
    private LocalNode restarted;
    private Path scratch;

    @BeforeEach
    void startThreeAndStopOne() {
        nodes = LocalNodes.three(directory).all();
        restarted = nodes.get(2);
        restarted.set("storage.engine=disk");
        scratch = directory.resolve("kv-data/node3/warm-up.tmp");
        LocalNodes.startServing(nodes);
        assertThat(restarted.api().put("mine", "kept", "?w=3").status()).isEqualTo(200);
        restarted.process().terminate();
        restarted.process().awaitExit();
        await().atMost(PATIENCE).until(() -> nodes.stream()
                .limit(2)
                .allMatch(node -> node.api().ask("/health/usable").status() == 200));
    }

    @AfterEach
    void stop() {
        nodes.forEach(LocalNode::close);
    }

    @Test
    void an_idle_node_is_warm_for_every_kind_of_call_and_shows_nothing_of_it() throws IOException {
        Files.writeString(
                Files.createDirectories(scratch.resolve("warm-up-1")).resolve("snapshot.json"), "left by a kill");
        start(restarted, NO_HURRY, SMALLEST_HEAP, "-Xlog:class+load:file=classes.log");
        NodeApi api = restarted.api();
        await().atMost(PATIENCE).until(() -> api.ask("/health/serving").status() == 200);

        assertThat(restarted.process().output()).contains("Warmed up in").doesNotContain("warm-up-", "/kv/");
        assertThat(scratch).doesNotExist();
        assertThat(api.ask("/metrics").text())
                .contains("\nkvorum_keys 1.0")
                .doesNotContain("warm-up")
                .doesNotContainPattern("kvorum_quorum_requests_total\\S* [1-9]");
        List<String> before = ownClasses();
        assertThat(api.get("mine").value()).isEqualTo("kept");
        assertThat(api.put("mine", "changed").status()).isEqualTo(200);
        assertThat(api.call("PATCH", "/kv/count?add=1", null, PATIENCE).status())
                .isEqualTo(200);
        assertThat(api.get("count", "?r=linearizable").status()).isEqualTo(200);
        assertThat(api.ask("/kv").body().findValuesAsText("key")).containsExactly("count", "mine");
        // A cold node loads hundreds for these calls.
        assertThat(ownClasses().stream().skip(before.size())).hasSizeLessThan(60);
    }

    @Test
    void a_taken_port_a_signal_or_the_loss_of_a_peer_ends_the_warm_up() throws IOException {
        try (ServerSocket other =
                new ServerSocket(restarted.api().base().getPort(), 1, InetAddress.getLoopbackAddress())) {
            start(restarted, NO_HURRY);
            assertThat(restarted.process().awaitExit()).isNotZero();
            assertThat(restarted.process().output())
                    .contains(":" + other.getLocalPort())
                    .doesNotContain("Warming up");
        }

        start(restarted, NO_HURRY);
        await().atMost(PATIENCE).until(() -> Files.exists(scratch.resolve("warm-up-1")));
        restarted.stop();

        start(restarted, NO_HURRY);
        await().atMost(PATIENCE)
                .until(() -> restarted.process().output().contains("Warming up")
                        && Files.exists(scratch.resolve("warm-up-1")));
        restarted.pause();
        nodes.get(0).kill();
        restarted.resume();
        await().atMost(PATIENCE)
                .until(() -> restarted.api().ask("/health/serving").status() == 200);
        assertThat(restarted.process().output())
                .contains("so the cluster may need this node")
                .doesNotContain("Warmed up in");
        assertThat(restarted.api().get("mine").value()).isEqualTo("kept");
    }

    @Test
    void a_new_node_warms_up_before_it_joins_and_survives_a_kill_meanwhile() {
        Path own = directory.resolve("kv-data/node4/warm-up.tmp");
        try (LocalNode joiner = new LocalNode(directory, 4)) {
            joiner.joinThrough(nodes.get(0)).withLongTimeouts().set(TestLoops.setting(joiner.id()));
            start(joiner, NO_HURRY);
            await().atMost(PATIENCE).until(() -> Files.exists(own.resolve("warm-up-1")));
            joiner.kill();
            assertThat(nodes.get(0).api().ask("/cluster/status").text()).doesNotContain("node4");

            start(joiner, "-Dkvorum.warmUpSeconds=1");
            await().atMost(PATIENCE)
                    .until(() -> joiner.api().ask("/health/serving").status() == 200);

            assertThat(joiner.api().get("mine").value()).isEqualTo("kept");
        }
    }

    private static void start(LocalNode node, String... flags) {
        node.use(Jvm.current().withG1().withFlags(flags)).start();
    }

    private List<String> ownClasses() throws IOException {
        return Files.readAllLines(directory.resolve("classes.log")).stream()
                .filter(line -> line.contains("] io.kvorum."))
                .toList();
    }
}
