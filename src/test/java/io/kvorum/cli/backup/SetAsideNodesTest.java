package io.kvorum.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.cli.CliTest;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node starts on a copy of its files from before a purge, and the operator brings back what it sets aside. */
@Tag("long")
class SetAsideNodesTest extends CliTest {
    private static final String VALUES = """
            {"key":"bytes","valueBase64":"/9g=","contentType":"image/png"}
            {"key":"document","value":{"z": 1.10}}
            {"key":"empty","value":""}
            {"key":"ends","value":"ü🙂\\n","expires":"2099-12-24T20:15:30.123Z"}
            {"key":"typed","value":"42","contentType":"text/csv"}
            {"key":"untyped","valueBase64":"/9g="}""";
    private static final List<String> KEYS =
            List.of("bytes", "document", "empty", "ends", "lines", "special", "typed", "untyped");

    @TempDir
    private Path directory;

    private TestNodes nodes;

    @AfterEach
    void stop() {
        nodes.close();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(3));
    }

    private Outcome kvorum(String... args) {
        Outcome outcome = run(Map.of("KVORUM_SERVER", nodes.address("node1")), args);
        assertThat(outcome.exit()).as(outcome.err()).isZero();
        return outcome;
    }

    /** Without what each write gets anew, and without the tombstones that stay beside the siblings of any deleted key. */
    private List<String> exported() {
        return kvorum("export").lines().stream()
                .map(line -> line.replaceAll(",\"(timestamp\":\"[^\"]*\"|dot\":\\{[^}]*})", ""))
                .map(line -> line.replace(",{\"tombstone\":true}", ""))
                .toList();
    }

    private boolean holds(String node, String key) {
        return Http.get(nodes.url(node, "/internal/fetch/" + key)).status() != 404;
    }

    private void fill(String conflicts) {
        stdin = VALUES.getBytes(UTF_8);
        kvorum("import", "-");
        kvorum("put", "lines", "--json", "[\n 1\n]");
        if (conflicts.equals("siblings")) {
            kvorum("put", "special", "apple");
            kvorum("put", "special", "pear");
        } else {
            kvorum("add", "special", "5");
        }
        patiently().until(() -> KEYS.stream().allMatch(key -> holds("node2", key)));
    }

    /** Deletes all keys, waits for their purge, and puts the second node's earlier files back. The node stays stopped. */
    private void purgeAndRevert() throws IOException {
        Path own = directory.resolve("node2");
        Path copy = directory.resolve("copy");
        nodes.stop("node2");
        try (Stream<Path> files = Files.walk(own)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(own.relativize(file).toString()));
            }
        }
        nodes.start("node2");
        kvorum("delete", "--all", "--yes");
        nodes.fastForwardUntil(Duration.ofSeconds(60), () -> Stream.of("node1", "node2", "node3")
                .allMatch(node -> KEYS.stream().noneMatch(key -> holds(node, key))));
        nodes.stop("node2");
        Files.move(own, directory.resolve("replaced"));
        Files.move(copy, own);
    }

    private JsonObject secondNode() {
        return new JsonObject(kvorum("cluster", "status", "-o", "json").out())
                .getJsonArray("nodes")
                .getJsonObject(1);
    }

    @ParameterizedTest
    @CsvSource({"lww, disk", "siblings, memory"})
    void set_aside_values_come_back_as_they_were(String conflicts, String engine) throws IOException {
        nodes = new TestNodes(directory);
        nodes.with(
                        "conflicts=" + conflicts,
                        "storage.engine=" + engine,
                        "tombstones.keepSeconds=36",
                        "quorum.timeoutMs=2000",
                        "quorum.maxTimeoutMs=2000",
                        "clock.maxSkewMs=1000")
                .start(3);
        fill(conflicts);
        List<String> before = exported();
        assertThat(before).hasSameSizeAs(KEYS);
        purgeAndRevert();

        nodes.stop("node3");
        nodes.start("node2");
        patiently().until(() -> kvorum("cluster", "status").out().contains("node2 may have outdated data"));
        nodes.start("node3");
        patiently().until(() -> kvorum("cluster", "status").out().contains("node2 has set aside 8 keys"));
        patiently().until(() -> secondNode().getString("state").equals("up"));
        assertThat(exported()).isEmpty();
        String file = secondNode()
                .getJsonObject("oldFiles")
                .getJsonArray("setAsideFiles")
                .getString(0);

        stdin = kvorum("backups", "cat", file).bytes();
        assertThat(kvorum("restore", "-").out()).isEqualTo("restored 8 keys\n");
        assertThat(exported()).isEqualTo(before);
        assertThat(Http.get(nodes.url("node2", "/kv/typed?raw=true&r=all")).body())
                .isEqualTo("42");
    }
}
