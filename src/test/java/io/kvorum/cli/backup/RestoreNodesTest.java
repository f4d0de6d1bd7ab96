package io.kvorum.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.CliTest;
import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.backupfile.BackupWriter;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.bulk.Cluster;
import io.kvorum.cli.bulk.ImportRun.Mode;
import io.kvorum.cli.bulk.Report;
import io.kvorum.cli.bulk.RestoreRun;
import io.kvorum.cli.bulk.RestoredEntries;
import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.entry.Pace;
import io.kvorum.client.KvClientOptions;
import io.kvorum.testing.Http;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores into real nodes, of which the command is given one address. */
@Tag("long")
class RestoreNodesTest extends CliTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final List<String> FOUR = List.of("node1", "node2", "node3", "node4");

    @TempDir
    private Path directory;

    private TestNodes nodes;
    private String backup;

    @BeforeEach
    void prepare() {
        nodes = new TestNodes(directory.resolve("data"));
        backup = directory.resolve("backup").toString();
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Outcome kvorum(String... args) {
        return run(Map.of("KVORUM_SERVER", nodes.address("node1")), args);
    }

    private static List<String> entries(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{\"key\":\"k%05d\",\"value\":{\"n\":%d}}".formatted(i, i))
                .toList();
    }

    private void save(List<String> entries) throws IOException {
        try (OutputStream out = Files.newOutputStream(Path.of(backup))) {
            BackupWriter writer = new BackupWriter(out, new BackupHeader("2030-12-24T02:00:00Z", "", Origin.UNKNOWN));
            for (String entry : entries) {
                writer.entry(entry);
            }
            writer.end();
        }
    }

    private List<String> held() {
        return kvorum("export").succeeded().lines().stream()
                .map(JsonObject::new)
                .map(entry -> JsonObject.of("key", entry.getValue("key"), "value", entry.getValue("value"))
                        .encode())
                .toList();
    }

    private ClusterCalls calls(CommandSession session) {
        return new ClusterCalls(
                session, KvClientOptions.of(nodes.address("node1")).timeout(PATIENCE));
    }

    /** Stops two nodes in the second round for two minutes of virtual time, and kills the command in the third. */
    private final class Interrupted implements Cluster {
        private final Cluster real;
        private boolean hasStopped;
        private long downMillis;

        Interrupted(Cluster real) {
            this.real = real;
        }

        @Override
        public Supplier<List<String>> batch(List<String> puts) {
            if (puts.get(0).contains("k01024")) {
                assertThat(real.batch(puts.subList(puts.size() / 2, puts.size()))
                                .get())
                        .isNotEmpty();
                throw new CancellationException();
            }
            if (puts.get(0).contains("k00512") && !hasStopped) {
                hasStopped = true;
                List.of("node1", "node2").forEach(nodes::stop);
                downMillis = Duration.ofMinutes(2).toMillis();
            }
            return real.batch(puts);
        }

        @Override
        public long beganMillis() {
            return real.beganMillis();
        }

        @Override
        public void rest(long millis) {
            if (downMillis <= 0) {
                real.rest(100);
                return;
            }
            downMillis -= millis;
            if (downMillis <= 0) {
                List.of("node1", "node2").forEach(nodes::start);
            }
        }

        @Override
        public Supplier<String> page(String prefix, String after) {
            return real.page(prefix, after);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lww", "siblings"})
    void a_restore_outlasts_a_restart_of_the_nodes_and_resumes_after_its_own(String conflicts) throws IOException {
        nodes.with("conflicts=" + conflicts).start(3);
        save(entries(1_500));
        try (CommandSession session = new CommandSession();
                BackupReader reader = new BackupReader(Files.newInputStream(Path.of(backup)))) {
            ClusterCalls real = calls(session);
            RestoreRun run = new RestoreRun(new Interrupted(real), real::destination, Report.IGNORED);
            assertThatThrownBy(() -> run.write(
                            reader, new RestoredEntries(), Mode.INTO_EMPTY, new ManualClock(), Pace.UNLIMITED))
                    .isInstanceOf(CancellationException.class);
        }
        List<String> before = held();
        assertThat(before)
                .containsAll(entries(1_024))
                .doesNotContain(entries(1_025).get(1_024));
        assertThat(kvorum("restore", backup).failed(4, "not_empty").err()).contains("--resume");

        Outcome resumed = kvorum("restore", backup, "--resume");

        assertThat(resumed.out()).isEqualTo("restored 1500 keys, the entire backup\n");
        assertThat(resumed.err()).contains("resuming: the cluster already has " + before.size() + " keys");
        assertThat(held()).isEqualTo(entries(1_500));
        assertThat(Http.get(nodes.url("node1", "/metrics")).body()).contains("route=\"/cluster/tasks\"");
    }

    @Test
    void resuming_writes_nothing_into_a_cluster_with_other_data_unless_told_to() throws IOException {
        nodes.start(1);
        save(entries(3));
        assertThat(kvorum("restore", backup, "--resume", "--prefix", "k00000")
                        .succeeded()
                        .out())
                .startsWith("restored 1 key");
        kvorum("put", "k00002", "--json", "{\"n\":7}").succeeded();
        List<String> before = held();

        assertThat(kvorum("restore", backup, "--resume").failed(4, "not_empty").err())
                .contains("k00002");
        kvorum("restore", directory.toString(), "--resume").failed(2, "usage");
        kvorum("restore", "-", "--resume").failed(2, "usage");
        kvorum("restore", backup, "--resume", "--dry-run").failed(2, "usage");
        kvorum("restore", backup + ".missing", "--resume").failed(1, "error");
        assertThat(held()).isEqualTo(before);

        assertThat(kvorum("restore", backup, "--resume", "--missing-only").out())
                .isEqualTo("restored 1 key, kept 2 already in the cluster\n");
        assertThat(kvorum("restore", backup, "--resume", "--overwrite").out())
                .isEqualTo("restored 3 keys, the entire backup\n");
        assertThat(held()).isEqualTo(entries(3));

        // As the manual warns, a deleted key looks like one that was not restored yet.
        kvorum("delete", "k00000").succeeded();
        assertThat(kvorum("restore", backup, "--resume", "--missing-only").out())
                .startsWith("restored 1 key,");
    }

    @Test
    void batches_go_only_to_the_named_servers_unless_discovery_is_asked_for() throws IOException {
        nodes.start(4);
        save(entries(100));

        Outcome alone = kvorum("restore", backup);
        assertThat(alone.exit()).isZero();
        assertThat(alone.err()).hasLineCount(1).contains("hint:", "--discover");
        Awaitility.await().untilAsserted(() -> assertThat(takersOfBatches()).containsExactly("node1"));

        // From the first batch on, each key goes to one of its replicas.
        double forwards = sum(FOUR, "kvorum_forwards_total");
        kvorum("restore", backup, "--overwrite", "--server", nodes.address("node1") + "," + nodes.address("node2"))
                .succeeded();
        Awaitility.await().untilAsserted(() -> assertThat(takersOfBatches()).containsExactly("node1", "node2"));
        kvorum("restore", backup, "--overwrite", "--discover").succeeded();
        Awaitility.await().untilAsserted(() -> assertThat(takersOfBatches()).isEqualTo(FOUR));
        assertThat(sum(FOUR, "kvorum_forwards_total")).isEqualTo(forwards).isPositive();
    }

    private List<String> takersOfBatches() {
        return FOUR.stream()
                .filter(id -> sum(List.of(id), "kvorum_http_requests_seconds_count{method=\"POST\",route=\"/kv\"") > 0)
                .toList();
    }

    @Test
    void a_restore_is_a_task_while_it_verifies_its_file() throws IOException {
        save(entries(3));
        Files.writeString(Path.of(backup), "extra\n", StandardOpenOption.APPEND);

        assertThat(run("restore", backup).failed(1, "error").err()).contains("extra data");

        assertThat(node.requests()).isNotEmpty().allMatch(request -> request.contains("/cluster/tasks"));
    }

    private double sum(List<String> ids, String series) {
        return ids.stream()
                .flatMap(id -> Http.get(nodes.url(id, "/metrics")).body().lines())
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }
}
