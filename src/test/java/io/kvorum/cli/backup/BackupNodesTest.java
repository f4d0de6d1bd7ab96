package io.kvorum.cli.backup;

import static io.kvorum.cli.backup.BackupJob.values;
import static io.kvorum.cli.backup.FakeBackupPages.key;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.CliTest;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.bulk.BackupPages;
import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.command.CommandSession;
import io.kvorum.client.KvClientOptions;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of real nodes with the disk engine. */
@Tag("long")
class BackupNodesTest extends CliTest {
    private static final List<String> IDS = List.of("node1", "node2", "node3");

    private final Map<String, String> expected = new TreeMap<>();

    @TempDir
    private Path data;

    @TempDir
    private Path directory;

    private Outcome kvorum(TestNodes nodes, String... args) {
        return run(Map.of("KVORUM_SERVER", nodes.address("node1")), args);
    }

    private void load(TestNodes nodes, int keys) {
        IntStream.range(0, keys).forEach(i -> expected.put(key(i), (i + " ").repeat(3_000)));
        stdin = expected.entrySet().stream()
                .map(entry -> JsonObject.of("key", entry.getKey(), "value", entry.getValue()) + "\n")
                .collect(Collectors.joining())
                .getBytes(UTF_8);
        assertThat(kvorum(nodes, "import", "-").exit()).isZero();
    }

    @Test
    void only_changes_are_read_and_a_backup_outlasts_restarts_of_either_side() throws IOException {
        try (TestNodes nodes = new TestNodes(data);
                CommandSession session = new CommandSession()) {
            nodes.with("storage.engine=disk").start(3);
            load(nodes, 500);
            ClusterCalls cluster = new ClusterCalls(
                    session, KvClientOptions.of(nodes.url("node1", "")).timeout(Duration.ofSeconds(30)));
            BackupJob job = new BackupJob(inSmallPages(cluster));
            job.compress = true;
            job.killAt(4);
            assertThatThrownBy(() -> job.toDirectory(directory)).isInstanceOf(BackupJob.Killed.class);
            AtomicLong rested = restartAllAtSecondPage(nodes, job);

            assertThat(values(job.toDirectory(directory))).isEqualTo(expected);
            assertThat(job.read).hasSizeLessThan(400);
            assertThat(rested).hasValueGreaterThan(Duration.ofMinutes(2).toMillis());

            job.beforePage = page -> {};
            kvorum(nodes, "put", key(1), "new").succeeded();
            kvorum(nodes, "expire", key(2), "1h").succeeded();
            kvorum(nodes, "delete", key(3)).succeeded();
            kvorum(nodes, "put", "z", "new").succeeded();
            expected.putAll(Map.of(key(1), "new", "z", "new"));
            expected.remove(key(3));
            Path second = job.toDirectory(directory);

            assertThat(job.read).containsExactly(key(1), key(2), "z");
            assertThat(values(second)).isEqualTo(expected);
            assertThat(BackupJob.writes(second).get(key(2)).containsKey("expires"))
                    .isTrue();
            assertThat(session.await(cluster.estimateKeys("", false))).isBetween(450L, 501L);
            assertThat(session.await(cluster.estimateKeys("k001", true))).isEqualTo(100);
            assertThat(cluster.estimateKeys("k001", false).failed())
                    .as("not counted")
                    .isTrue();
            assertCommandsTakeBothKinds(nodes);
        }
    }

    /** The size of a full page depends on the node's heap and event loops. */
    private static BackupPages inSmallPages(BackupPages cluster) {
        return new BackupPages() {
            @Override
            public Supplier<byte[]> backupPage(Request asked) {
                return cluster.backupPage(new Request(
                        asked.prefix(), asked.after(), Math.min(90, asked.limit()), asked.known(), asked.upTo()));
            }

            @Override
            public Origin origin() {
                return cluster.origin();
            }
        };
    }

    private static AtomicLong restartAllAtSecondPage(TestNodes nodes, BackupJob job) {
        AtomicLong rested = new AtomicLong();
        long outage = Duration.ofMinutes(2).toMillis();
        job.beforePage = page -> {
            if (page == 2) {
                IDS.forEach(nodes::stop);
            }
        };
        job.rest = millis -> {
            if (rested.getAndAdd(millis) <= outage && rested.get() > outage) {
                nodes.startWithoutAwaitingPeers("node1");
                nodes.startWithoutAwaitingPeers("node2");
                nodes.start("node3");
            }
        };
        return rested;
    }

    private void assertCommandsTakeBothKinds(TestNodes nodes) throws IOException {
        String backups = directory.toString();
        assertThat(kvorum(nodes, "backup", "--dir", backups).succeeded().out()).endsWith(".backup\n");
        assertThat(kvorum(nodes, "backup", "--dir", backups, "--compress", "--keep=2")
                        .succeeded()
                        .out())
                .endsWith(".backup.gz\n");
        assertThat(run("backups", "list", backups).succeeded().lines()).hasSize(3);
        assertThat(run("backups", "verify", backups).out()).startsWith("verified 500 keys");
        stdin = run("backups", "cat", backups).bytes();
        assertThat(run("backups", "verify", "-").succeeded().out()).startsWith("verified 500 keys");
        assertThat(kvorum(nodes, "delete", "--prefix", "k001", "--yes").exit()).isZero();
        assertThat(kvorum(nodes, "restore", backups, "--prefix", "k001").out()).startsWith("restored 100 keys");
        Path restored = data.resolve("restored");
        kvorum(nodes, "backup", restored.toString(), "--compress").succeeded();
        assertThat(values(restored)).isEqualTo(expected);
    }
}
