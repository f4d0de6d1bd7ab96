package io.kvorum.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.cli.CliTest;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Set-aside files that the test writes, restored into a real node. {@link SetAsideNodesTest} has nodes write them. */
class SetAsideRestoreTest extends CliTest {
    private static final String ACTOR = "node9@5f0c2a9be1d34c77";
    private static final String OTHER_ACTOR = "node8@5f0c2a9be1d34c78";

    @TempDir
    private Path directory;

    private TestNodes nodes;

    private void start(String conflicts) {
        nodes = new TestNodes(directory);
        nodes.with("quorum.n=1", "conflicts=" + conflicts).start(1);
    }

    @AfterEach
    void stop() {
        if (nodes != null) {
            nodes.close();
        }
    }

    private Outcome kvorum(String... args) {
        return run(Map.of("KVORUM_SERVER", nodes.address("node1")), args);
    }

    private Http.Response get(String key) {
        return Http.get(nodes.url("node1", "/kv/" + key + "?raw=true"));
    }

    private static Record value(String key, String text) {
        return Versions.first(key, ACTOR, 1_000, text);
    }

    private static String lines(Record... records) {
        return Arrays.stream(records)
                .map(record -> new String(record.line(), UTF_8) + "\n")
                .collect(Collectors.joining());
    }

    private String file(String content) throws IOException {
        return Files.writeString(directory.resolve("set-aside-1.ndjson"), content)
                .toString();
    }

    @Test
    void the_operator_looks_first_and_restores_some_keys_without_replacing_a_newer_value() throws IOException {
        start("lww");
        kvorum("put", "user:8", "new").succeeded();
        String file = file(lines(
                value("user:7", "seven"),
                value("user:70", "seventy"),
                value("user:8", "old"),
                value("a \u001b[2J", "odd"),
                Versions.expiring("user:9", ACTOR, 1_000, "over", 1_000)));

        Outcome listed = kvorum("restore", file, "--dry-run");
        assertThat(listed.lines())
                .containsExactly(
                        "missing  --key=a%20%1B%5B2J",
                        "missing  user:7",
                        "missing  user:70",
                        "exists   user:8",
                        "would restore 3 keys, keep 1 already in the cluster and skip 1 expired key");
        assertThat(listed.err()).contains("deleted on purpose");
        assertThat(get("user:7").status()).isEqualTo(404);

        Outcome chosen = kvorum("restore", file, "--key", "user:7", "--key=a%20%1B%5B2J", "--key", "typo");
        assertThat(chosen.out()).isEqualTo("restored 2 keys\n");
        assertThat(chosen.err()).isEqualTo("kvorum: warning: the file does not contain typo\n");
        assertThat(get("user:7").body()).isEqualTo("seven");
        assertThat(get("user:70").status()).isEqualTo(404);

        assertThat(kvorum("restore", file, "--prefix", "user:").succeeded().out())
                .startsWith("restored 1 key with the prefix \"user:\", kept 2 already in the cluster, skipped 1");
        assertThat(get("user:8").body()).isEqualTo("new");
        assertThat(get("user:9").status()).isEqualTo(404);
    }

    @Test
    void repeated_and_torn_lines_do_no_harm_and_a_corrupt_one_costs_only_its_key() throws IOException {
        start("lww");
        Record first = value("k", "first");
        String torn = lines(value("torn", "v")).substring(0, 30);
        stdin = (lines(first, first, Versions.after(first, ACTOR, 2_000, "second"), first) + torn).getBytes(UTF_8);

        Outcome restored = kvorum("restore", "-");
        assertThat(restored.exit()).isZero();
        assertThat(restored.out()).isEqualTo("restored 1 key\n");
        assertThat(restored.err()).contains("line 5 is incomplete");
        assertThat(get("k").body()).isEqualTo("second");

        String corrupt = lines(value("bad", "v")).replace("siblings", "sib\0\0ngs");
        Outcome partly =
                kvorum("restore", file(corrupt + lines(value("good", "v")).replace("\n", "\r\n")));
        assertThat(partly.exit()).isOne();
        assertThat(partly.err()).contains("line 1: the line is corrupt");
        assertThat(get("good").body()).isEqualTo("v");
    }

    @Test
    void siblings_return_together_and_join_a_newer_value_only_on_request() throws IOException {
        start("siblings");
        kvorum("put", "taken", "new").succeeded();
        Record cart =
                Versions.mergedAsSiblings(value("cart", "apple"), Versions.first("cart", OTHER_ACTOR, 1_001, "pear"));
        Record afterCheck = Record.of(
                "cart",
                cart.versioned().withoutValues(value -> value.dot().actor().equals(ACTOR)));
        String file = file(lines(cart, afterCheck, value("taken", "old")));

        assertThat(kvorum("restore", file).out()).isEqualTo("restored 1 key, kept 1 already in the cluster\n");
        assertThat(Http.get(nodes.url("node1", "/kv/cart")).body()).contains("apple", "pear");
        assertThat(get("taken").body()).isEqualTo("new");

        kvorum("restore", file, "--key", "taken", "--as-siblings").succeeded();
        assertThat(Http.get(nodes.url("node1", "/kv/taken")).body()).contains("\"new\"", "\"old\"");
    }

    @Test
    void no_flag_makes_an_old_value_replace_a_newer_one() throws IOException {
        start("lww");
        kvorum("put", "k", "new").succeeded();
        String file = file(lines(value("k", "old")));

        assertThat(kvorum("restore", file, "--as-siblings").out()).contains("kept 1");
        kvorum("restore", file, "--overwrite").failed(2, "usage");
        assertThat(kvorum("import", file).failed(1, "error").err()).contains("kvorum restore");
        assertThat(get("k").body()).isEqualTo("new");
    }

    @Test
    void flags_that_would_be_ignored_are_refused() throws IOException {
        String backup = directory.resolve("monday.backup").toString();
        run("backup", backup).succeeded();
        String file = file(lines(value("k", "v")));

        run("restore", backup, "--key", "k").failed(2, "usage");
        run("restore", backup, "--as-siblings").failed(2, "usage");
        run("restore", file, "--key", "k", "--prefix", "p").failed(2, "usage");
        run("restore", file, "--key", "").failed(2, "usage");
        run("restore", file, "--as-siblings", "--missing-only").failed(2, "usage");
    }

    @Test
    @Tag("medium")
    void status_and_metric_show_a_file_from_before_the_start_until_it_is_discarded() throws IOException {
        start("lww");
        nodes.stop("node1");
        Path file = directory.resolve("node1").resolve("set-aside-1.ndjson");
        Files.writeString(file, lines(value("a", "v"), value("b", "v")));
        nodes.start("node1");

        assertThat(kvorum("cluster", "status").out())
                .contains("Warning: node1 has set aside 2 keys", file.toString(), "kvorum restore FILE");
        assertThat(Http.get(nodes.url("node1", "/metrics")).body()).contains("\nkvorum_set_aside_keys 2");

        run("backups", "discard", file.toString()).succeeded();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !kvorum("cluster", "status").out().contains("set aside"));
        assertThat(Http.get(nodes.url("node1", "/metrics")).body()).contains("\nkvorum_set_aside_keys 0");
    }

    @Test
    void discard_deletes_a_set_aside_file_and_no_other() throws IOException {
        Path log = Files.writeString(directory.resolve("wal-1.ndjson"), lines(value("k", "v")));
        String file = file(lines(value("k", "v")));

        run("backups", "discard", log.toString()).failed(1, "error");
        run("backups", "discard", file).succeeded();

        assertThat(log).exists();
        assertThat(Path.of(file)).doesNotExist();
        run("backups", "discard", file).failed(1, "error");
    }
}
