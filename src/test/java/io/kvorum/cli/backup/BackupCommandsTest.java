package io.kvorum.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.cli.CliTest;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scheduled backups, from the job to the restore. */
class BackupCommandsTest extends CliTest {
    @TempDir
    private Path directory;

    @TempDir
    private Path data;

    /** A real cluster of one node, with the default name. */
    private TestNodes cluster(String folder) {
        TestNodes nodes = new TestNodes(data.resolve(folder));
        nodes.with("quorum.n=1").start(1);
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        Http.get(nodes.url("node1", "/cluster/ranges")).json().containsKey("clusterId"));
        return nodes;
    }

    private Outcome putAndBackUp(TestNodes cluster, String key, int keep) {
        assertThat(Http.put(cluster.url("node1", "/kv/" + key), "v").status()).isEqualTo(200);
        return run("backup", "--dir", directory.toString(), "--keep=" + keep, "--server", cluster.address("node1"));
    }

    @Test
    void two_clusters_of_one_name_keep_their_backups_and_restore_does_not_choose_between_them() throws IOException {
        try (TestNodes prod = cluster("prod")) {
            putAndBackUp(prod, "order", 14).succeeded();
        }
        try (TestNodes test = cluster("test")) {
            assertThat(putAndBackUp(test, "a", 1).exit()).isZero();
            assertThat(putAndBackUp(test, "b", 1).err()).contains("never removed");
        }
        List<Backup> kept = BackupDirectory.of(directory.toString()).list();
        assertThat(kept).map(Backup::keys).containsExactly(1L, 2L);

        Outcome refused = run("restore", directory.toString());
        assertThat(refused.exit()).isOne();
        assertThat(refused.err())
                .contains(
                        "different clusters",
                        kept.get(0).name(),
                        kept.get(1).origin().id());
        assertThat(node.requests()).isEmpty();
        assertThat(run("backups", "cat", directory.toString()).bytes()).isEmpty();
        assertThat(run("backups", "verify", directory.toString()).lines()).hasSize(2);
        run("restore", kept.get(0).file().toString()).succeeded();
    }

    @Test
    void another_jobs_backup_does_not_count_as_a_success() {
        run("backup", "--dir", directory.toString()).succeeded();
        node.stop();
        Path metrics = directory.resolve("backup.prom");
        run("backup", "--dir", directory.toString(), "--metrics-file", metrics.toString())
                .failed(5, "unavailable");
        assertThat(metrics).content().endsWith("} 0\n");
    }

    @Test
    void the_newest_backup_is_listed_copied_out_verified_and_restored() {
        String backups = directory.toString();
        run("restore", backups).failed(1, "error");
        try (TestNodes cluster = cluster("prod")) {
            List.of("a", "b", "c").forEach(key -> putAndBackUp(cluster, key, 2).succeeded());
        }
        assertThat(run("backups", "list", backups).succeeded().lines()).hasSize(3);
        run("backups", "sleep", "0").succeeded();

        stdin = run("backups", "cat", backups).bytes();
        assertThat(run("backups", "verify", "-").succeeded().out()).startsWith("verified 3 keys, backed up at 2");
        stdin[stdin.length / 2]++;
        run("backups", "verify", "-").failed(1, "error");

        Outcome restored = run("restore", backups, "--server", anotherNode().endpoint());
        assertThat(restored.out()).isEqualTo("restored 3 keys, the entire backup\n");
        assertThat(restored.err()).contains("using the newest backup, " + backups);

        node.store("a", "v");
        run("backup", "--dir", backups, "--prefix", "a").succeeded();
        assertThat(run("restore", backups).err()).contains("different prefixes");
    }

    @Test
    void the_metric_is_zero_until_a_backup_succeeds_and_stays_when_one_fails() throws IOException {
        Path metrics = directory.resolve("backup.prom");
        String[] job = {"backup", "--dir", directory.toString(), "--metrics-file", metrics.toString()};
        Map<String, String> misconfigured =
                Map.of("KVORUM_TOKEN_FILE", directory.resolve("missing").toString());
        run(misconfigured, job).failed(2, "usage");
        assertThat(metrics)
                .content()
                .contains("\nkvorum_backup_last_success_timestamp_seconds{directory=\"")
                .endsWith("} 0\n");

        run(job).succeeded();
        String afterSuccess = Files.readString(metrics);
        assertThat(afterSuccess).containsPattern("} \\d{10}\n");
        node.stop();
        run(job).failed(5, "unavailable");
        assertThat(metrics).hasContent(afterSuccess);
    }

    @Test
    void a_metrics_file_that_cannot_be_written_costs_no_backup() {
        Outcome outcome = run("backup", "--dir", directory.toString(), "--metrics-file", directory + "/missing/a.prom");
        assertThat(outcome.exit()).isZero();
        assertThat(outcome.err()).contains("warning: Writing", "a.prom");
        assertThat(directory).isDirectoryContaining("glob:**.backup");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "backup --keep 3",
                "backup a --dir b",
                "backup --dir b --keep 0",
                "backup --dir b --partial",
                "restore a --overwrite --missing-only",
                "restore a --overwrite --prefix "
            })
    void flags_that_could_cost_data_are_refused(String typed) {
        run(typed.split(" ", -1)).failed(2, "usage");
        assertThat(node.requests()).isEmpty();
    }
}
