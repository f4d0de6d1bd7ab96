package io.kvorum.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.BackupWriter;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.testing.Http;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.TestNodes;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restores that meet what an earlier restore, a simultaneous one or an application has written to a real node. */
class RepeatedRestoreTest extends CliTest {
    @TempDir
    private Path directory;

    private TestNodes nodes;
    private String backup;
    /** What the proxy does to the body of each request. */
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

    private void save(List<String> entries) throws IOException {
        save("2020-12-24T02:00:00Z", entries);
    }

    private void save(String created, List<String> entries) throws IOException {
        try (OutputStream out = Files.newOutputStream(Path.of(backup))) {
            BackupWriter writer = new BackupWriter(out, new BackupHeader(created, "", Origin.UNKNOWN));
            for (String entry : entries) {
                writer.entry(entry);
            }
            writer.end();
        }
    }

    private static String entry(String key, String... values) {
        return JsonObject.of(
                        "key",
                        key,
                        "siblings",
                        Stream.of(values).map(value -> Map.of("value", value)).toList())
                .encode();
    }

    private String url(String key) {
        return nodes.url("node1", "/kv/" + key);
    }

    private void put(String key, String... values) {
        for (String value : values) {
            assertThat(Http.put(url(key), value).status()).isEqualTo(200);
        }
    }

    private void delete(String key) {
        assertThat(Http.delete(url(key)).status()).isEqualTo(200);
    }

    /** Sorted, with "null" for a tombstone or a missing key. */
    private List<String> values(String key) {
        JsonObject read = Http.get(url(key)).json();
        return read.getJsonArray("siblings", JsonArray.of(read)).stream()
                .map(JsonObject.class::cast)
                .map(sibling -> String.valueOf(sibling.getValue("value", sibling.getValue("valueBase64"))))
                .sorted()
                .toList();
    }

    /** Runs a command through a proxy, which lets something else happen before the first batch that contains the text. */
    private Outcome interleaved(String text, Runnable meanwhile, String... args) {
        AtomicBoolean hasHappened = new AtomicBoolean();
        node.overrideWithBody((request, body) -> Vertx.currentContext()
                .executeBlocking(() -> {
                    if (request.path().equals("/kv")
                            && body.toString().contains(text)
                            && !hasHappened.getAndSet(true)) {
                        meanwhile.run();
                    }
                    String type = Objects.requireNonNullElse(request.getHeader("Content-Type"), "application/json");
                    return RawHttp.send(
                            URI.create(url("")).getPort(),
                            request.method().name(),
                            request.uri(),
                            body.length() == 0 ? null : body.getBytes(),
                            "Content-Type",
                            type,
                            "Accept",
                            type);
                })
                .onComplete(
                        answer -> request.response()
                                .setStatusCode(answer.status())
                                .end(answer.text()),
                        failure -> request.response().setStatusCode(400).end(failure.toString())));
        Outcome outcome = run(args);
        assertThat(hasHappened).as(outcome.err()).isTrue();
        assertThat(outcome.exit()).as(outcome.err()).isZero();
        return outcome;
    }

    @ParameterizedTest
    @CsvSource({"lww, --resume=false", "lww, --resume", "lww, --missing-only", "siblings, --resume=false"})
    @Tag("medium")
    void what_happens_to_a_key_before_the_restore_reaches_it_stays(String conflicts, String flag) throws IOException {
        nodes.with("conflicts=" + conflicts).start(1);
        List<String> keys = List.of("changed", "deleted", "deleted-before", "expired", "missing");
        save(keys.stream().map(key -> entry(key, "old")).toList());
        put("deleted-before", "older");
        delete("deleted-before");
        Runnable application = () -> {
            put("changed", "new");
            delete("deleted");
            put("expired?expires=2001-01-01T00:00:00Z", "new");
        };

        Outcome restored = interleaved("absentSince", application, "restore", backup, flag);

        assertThat(keys).flatMap(this::values).containsExactly("new", "null", "old", "null", "old");
        assertThat(restored.out())
                .isEqualTo("restored 2 keys, kept 1 already in the cluster, skipped 2 deleted during the restore\n");
        assertThat(Http.get(nodes.url("node1", "/internal/fetch/missing")).body())
                .doesNotContain("promised");
    }

    @ParameterizedTest
    @CsvSource({"lww,false", "lww,true", "siblings,false"})
    @Tag("medium")
    void resuming_revives_no_key_that_was_deleted_since_the_interrupted_run_began(String conflicts, boolean missingOnly)
            throws IOException {
        nodes.with("conflicts=" + conflicts).start(1);
        List<String> keys = List.of("code:idle", "code:used", "deleted-before", "missing");
        save(keys.stream().map(key -> entry(key, "old")).toList());
        put("deleted-before", "older");
        delete("deleted-before");
        kvorum("restore", backup, "--prefix", "code:").succeeded();
        delete("code:used");

        Outcome resumed = kvorum("restore", backup, "--resume", "--missing-only=" + missingOnly);

        assertThat(keys).flatMap(this::values).containsExactly("old", "null", "old", "old");
        assertThat(resumed.out()).contains("skipped 1 deleted during the restore");
    }

    @Test
    void resuming_undoes_a_delete_if_applications_or_an_older_backup_wrote_the_equal_values() throws IOException {
        nodes.start(1);
        List<String> entries = List.of(entry("deleted", "old"), entry("kept", "old"));
        save(entries);
        put("kept", "old");
        put("deleted", "old");
        delete("deleted");
        kvorum("restore", backup, "--missing-only", "--resume");
        assertThat(values("deleted")).containsExactly("old");

        save("2120-12-24T02:00:00Z", entries);
        delete("kept");
        kvorum("restore", backup, "--missing-only", "--resume");
        assertThat(values("kept")).containsExactly("old");
    }

    @Test
    void overwriting_replaces_no_lock_and_reopens_no_finished_once() throws IOException {
        nodes.start(1);
        Map<String, String> saved = Map.of(
                "lock:door", "\"old\"",
                "lock:free", "{\"holder\":\"old\"},\"expires\":\"2100-01-01T00:00:00Z\"",
                "lock:held", "{\"holder\":\"old\"},\"expires\":\"2100-01-01T00:00:00Z\"",
                "once:done", "{\"once\":\"done\",\"id\":\"old\"}",
                "once:finished", "{\"id\":\"old\",\"once\":\"pending\"}",
                "once:missing", "{\"once\":\"pending\",\"id\":\"old\"}",
                "report", "{\"job\":{\"once\":\"pending\",\"id\":\"old\"}}");
        List<String> keys = saved.keySet().stream().sorted().toList();
        save(keys.stream()
                .map(key -> "{\"key\":\"" + key + "\",\"value\":" + saved.get(key) + "}")
                .toList());
        List.of("lock:door", "lock:held", "once:done", "once:finished", "report")
                .forEach(key -> put(key, "new"));

        assertThat(kvorum("restore", backup, "--overwrite", "--dry-run").out())
                .isEqualTo(
                        "would restore 5 keys (overwriting 3 already in the cluster), keep 2 already in the cluster\n");
        assertThat(kvorum("restore", backup, "--overwrite").succeeded().out())
                .isEqualTo("restored 5 keys, kept 2 already in the cluster\n");

        assertThat(keys).filteredOn(key -> values(key).contains("new")).containsExactly("lock:held", "once:finished");
        assertThat(keys).filteredOn(key -> values(key).get(0).contains("old")).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({"lww,false", "lww,true", "siblings,false", "siblings,true"})
    @Tag("medium")
    void resuming_undoes_nothing_that_happens_to_restored_keys_after_the_comparison(
            String conflicts, boolean missingOnly) throws IOException {
        nodes.with("conflicts=" + conflicts).start(1);
        List<String> keys = List.of("changed", "deleted", "idle", "missing");
        save(keys.stream().map(key -> entry(key, "old")).toList());
        keys.subList(0, 3).forEach(key -> put(key, "old"));
        Runnable application = () -> {
            String context = Http.get(url("changed")).json().getString("context");
            assertThat(Http.putJson(
                                    url("changed"),
                                    JsonObject.of("value", "new", "context", context)
                                            .encode())
                            .status())
                    .isEqualTo(200);
            delete("deleted");
        };

        Outcome resumed =
                interleaved("key", application, "restore", backup, "--resume", "--missing-only=" + missingOnly);

        assertThat(keys).flatMap(this::values).containsExactly("new", "null", "old", "old");
        assertThat(resumed.out()).startsWith(missingOnly ? "restored 1 key, kept 3" : "restored 4 keys");
        assertThat(Http.get(nodes.url("node1", "/internal/fetch/idle")).body())
                .contains("old")
                .doesNotContain("promised");
    }

    @Test
    void resuming_completes_siblings_beside_an_applications_value_and_removes_tombstones() throws IOException {
        nodes.with("conflicts=siblings").start(1);
        save(List.of(entry("cart", "a", "b"), entry("deleted", "a", "b")));
        put("cart", "a");
        put("deleted", "x");
        delete("deleted");

        interleaved("key", () -> put("cart", "new"), "restore", backup, "--resume");

        assertThat(values("cart")).containsExactly("a", "b", "new");
        assertThat(values("deleted")).containsExactly("a", "b");
    }

    @Test
    void missing_only_counts_keys_that_lack_siblings_and_completes_them_when_it_resumes() throws IOException {
        nodes.with("conflicts=siblings").start(1);
        save(Stream.of("added", "half", "replaced", "single", "whole")
                .map(key -> entry(key, "a", "b", "c"))
                .toList());
        put("added", "a", "new");
        put("half", "a", "c");
        put("replaced", "new");
        put("single", "b");
        put("whole", "a", "b", "c");

        Outcome kept = kvorum("restore", backup, "--missing-only");
        assertThat(kept.exit()).isZero();
        assertThat(kept.err()).contains("warning: kept 3 keys with only some", "add --resume");
        assertThat(values("single")).containsExactly("b");

        assertThat(kvorum("restore", backup, "--missing-only", "--resume").out())
                .isEqualTo("restored 3 keys, kept 2 already in the cluster\n");
        assertThat(List.of("half", "single", "whole")).map(this::values).containsOnly(List.of("a", "b", "c"));
        assertThat(values("added")).containsExactly("a", "b", "c", "new");
        assertThat(values("replaced")).containsExactly("new");
    }

    @Test
    void a_restored_sibling_is_recognized_whatever_its_type() {
        nodes.with("conflicts=siblings").start(1);
        Map<String, String> bodies = Map.of(
                "document", "{\"value\":{\n \"n\": 1.10,\r\n\"line\":\"\u2028\"}}",
                "image",
                        "{\"valueBase64\":\"/9gABw==\",\"contentType\":\"image/jpeg\",\"expires\":\"2120-01-01T00:00:00Z\"}",
                "text", "{\"value\":\"ü\\n\\\"\u2028\"}");
        Runnable putFirsts = () -> bodies.forEach(
                (key, body) -> assertThat(Http.putJson(url(key), body).status()).isEqualTo(200));
        putFirsts.run();
        bodies.keySet().forEach(key -> put(key, "second"));
        kvorum("backup", backup).succeeded();
        bodies.keySet().forEach(this::delete);
        putFirsts.run();

        assertThat(kvorum("restore", backup, "--missing-only", "--resume").out())
                .startsWith("restored 3 keys");

        assertThat(bodies.keySet())
                .allSatisfy(key -> assertThat(values(key)).contains("second").doesNotHaveDuplicates());
    }

    @Test
    void with_last_write_wins_missing_only_keeps_one_of_the_files_siblings() throws IOException {
        nodes.start(1);
        save(List.of(entry("cart", "a", "b")));
        put("cart", "a");

        kvorum("restore", backup, "--missing-only").succeeded();
        kvorum("restore", backup, "--missing-only", "--resume").succeeded();

        assertThat(values("cart")).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource({"a b c d,,key", "a b c,old,context", "a,old,context"})
    @Tag("medium")
    void simultaneous_overwrites_leave_each_value_once(String saved, String old, String before) throws IOException {
        nodes.with("conflicts=siblings", "limits.siblings=4").start(1);
        save(List.of(entry("cart", saved.split(" ", -1))));
        if (old != null) {
            put("cart", old);
        }
        String[] restore = {"restore", backup, "--overwrite"};

        interleaved(before, () -> kvorum(restore).succeeded(), restore);

        assertThat(String.join(" ", values("cart"))).isEqualTo(saved);
    }

    @Test
    void a_key_with_too_many_siblings_names_the_setting_and_is_completed_once_that_is_raised() throws IOException {
        nodes.withPerNode(id -> List.of("limits.siblings=2"))
                .with("conflicts=siblings")
                .start(1);
        save(List.of(entry("cart", "a", "b", "c")));

        Outcome refused = kvorum("restore", backup);
        assertThat(refused.exit()).isOne();
        assertThat(refused.err())
                .contains("its 3 siblings", "limits.siblings", "--resume")
                .doesNotContain("merge");

        nodes.stop("node1");
        nodes.withPerNode(id -> List.of("limits.siblings=3")).start("node1");
        kvorum("restore", backup, "--resume").succeeded();
        assertThat(values("cart")).containsExactly("a", "b", "c");
    }
}
