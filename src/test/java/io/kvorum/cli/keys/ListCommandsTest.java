package io.kvorum.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.kvorum.cli.Main;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.ReaderGoneException;
import io.kvorum.failure.FailureCode;
import io.kvorum.testing.Timeouts;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ListCommandsTest extends CliTest {
    private static final List<String> ODD =
            List.of("my key", "-rf", "--yes", "a\nb", "\u001b[2Jx", "'q\"", "\\", "*", "--key=a%20b", "\u202etxt");

    private void put(String... keys) {
        for (String key : keys) {
            run("put", "--", key, "v").succeeded();
        }
    }

    @Test
    void a_list_has_a_key_a_line_in_order() {
        put("user:2", "user:1", "other");
        assertThat(run("list").succeeded().out()).isEqualTo("other\nuser:1\nuser:2\n");
        assertThat(run("list", "user:").succeeded().out()).isEqualTo("user:1\nuser:2\n");
        assertThat(run("list", "--prefix", "user:").succeeded().out()).isEqualTo("user:1\nuser:2\n");
        assertThat(run("count", "--prefix", "user:").succeeded().out()).isEqualTo("2\n");
        assertThat(run("list", "none").succeeded().out()).isEmpty();
        assertThat(run("list", "--limit", "2").succeeded().lines()).containsExactly("other", "user:1");
        assertThat(run("list", "--after", "user:1").succeeded().lines()).containsExactly("user:2");
        assertThat(run("list", "--from", "user:1").succeeded().lines()).containsExactly("user:1", "user:2");
    }

    @ParameterizedTest
    @CsvSource({"list user:*, user:", "list user:?, user:", "count user:.*, user:", "delete --yes --prefix user%, user"
    })
    void a_pattern_that_finds_nothing_gets_a_hint(String typed, String meant) {
        put("user:1");

        Outcome outcome = run(typed.split(" "));

        assertThat(outcome.exit()).isZero();
        assertThat(outcome.out()).doesNotContain("user");
        assertThat(outcome.err()).contains("not patterns; did you mean \"" + meant + "\"?");
    }

    @Test
    void a_directory_has_its_prefixes_among_its_keys() {
        put("d/a", "d/b c/1", "d/b c/2", "d/e", "d/f/1");
        assertThat(run("list", "d/", "--delimiter", "/").succeeded().lines())
                .containsExactly("d/a", "--key=d/b%20c/", "d/e", "d/f/");
        assertThat(run("list", "d/", "--delimiter", "/", "--after", "--key=d/b%20c/", "--values")
                        .succeeded()
                        .lines())
                .map(line -> line.replaceAll("\t.+", " and its value"))
                .containsExactly("d/e and its value", "d/f/");
        assertThat(run("list", "--delimiter", "/", "-l").succeeded().lines().get(1))
                .matches("d/ +- +- +- +-");
        JsonObject json = new JsonObject(run("list", "d/", "--delimiter", "/", "--limit", "2", "-o", "json")
                .succeeded()
                .out());
        assertThat(json.getJsonArray("keys")).hasSize(1);
        assertThat(json.getJsonArray("prefixes")).containsExactly("d/b c/");
        assertThat(json.getString("next")).isEqualTo("d/b c/");
        assertThat(run("list", "--delimiter", "").err()).contains("--delimiter must not be empty");
    }

    @Test
    void a_star_is_a_character_like_others() {
        assertThat(run("list", "*").err()).contains("without a prefix to see all keys");
        put("*1");
        assertThat(run("list", "*").succeeded().lines()).hasSize(1);
    }

    @Test
    void a_long_list_is_a_table() {
        run("put", "user:1", "Ada Lovelace").succeeded();
        run("put", "my photo", "@pom.xml", "--type", "text/xml; charset=utf-8").succeeded();
        List<String> lines = run("list", "--long").succeeded().lines();
        assertThat(lines.get(0)).matches("KEY +BYTES +TYPE +CHANGED +EXPIRES");
        assertThat(lines.get(1)).matches("--key=my%20photo +\\d+ +text/xml;charset=utf-8 +2025-11-22T\\S+Z +-");
        assertThat(lines.get(2)).matches("user:1 +12 +- +2025-11-22T\\S+Z +-");
        assertThat(run("list", "-l", "--values", "user:").succeeded().lines().get(1))
                .endsWith("  Ada Lovelace");
        assertThat(run("list", "-l", "none").succeeded().lines()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "0", "1.5e3"})
    void text_that_looks_like_json_gets_a_hint_and_shows_its_type(String value) {
        Outcome asText = run("put", "a", value);
        run("put", "b", value, "--json").succeeded();
        run("put", "c", value, "--raw-value").succeeded();
        run("put", "d", value, "--type", "text/csv").succeeded();

        assertThat(asText.exit()).isZero();
        assertThat(asText.err()).contains("stored as text", "--json");
        assertThat(run("list", "--types").succeeded().lines())
                .map(line -> line.split(" +", -1)[2])
                .containsExactly("TYPE", "text", "json", "text", "text/csv");
    }

    @Test
    void values_stand_behind_a_tab_in_one_line() {
        run("put", "a", "two\nlines\u001b[2J").succeeded();
        stdin = new byte[] {-1, 0};
        run("put", "b", "-").succeeded();
        assertThat(run("list", "--values").succeeded().lines())
                .containsExactly("a\ttwo\\nlines\\u001b[2J", "b\t(2 bytes)");
    }

    @Test
    void json_is_one_document_of_any_length() {
        assertThat(new JsonObject(run("list", "-o", "json").succeeded().out()))
                .isEqualTo(new JsonObject().put("keys", new JsonArray()));
        for (int i = 0; i < 1203; i++) {
            node.store("k" + i, "v");
        }
        JsonObject all = new JsonObject(run("list", "-o", "json").succeeded().out());
        assertThat(all.getJsonArray("keys")).hasSize(1203);
        assertThat(all.containsKey("next")).isFalse();
        JsonObject some = new JsonObject(run("list", "-o", "json", "--limit", "1002", "--values")
                .succeeded()
                .out());
        assertThat(some.getJsonArray("keys")).hasSize(1002);
        assertThat(some.getString("next"))
                .isEqualTo(some.getJsonArray("keys").getJsonObject(1001).getString("key"));
        assertThat(some.getJsonArray("keys").getJsonObject(0).getString("value"))
                .isEqualTo("v");
        assertThat(run("list").succeeded().lines()).hasSize(1203).doesNotHaveDuplicates();
        assertThat(run("list", "--long").succeeded().lines()).hasSize(1204);
    }

    @Test
    @Tag("medium")
    void what_a_list_prints_is_taken_back_by_every_command() {
        put(ODD.toArray(String[]::new));
        List<String> words = run("list").succeeded().lines();
        assertThat(words).hasSize(ODD.size()).allMatch(word -> word.startsWith("--key="));
        for (String word : words) {
            run("put", word, "new").succeeded();
            assertThat(ODD).contains(node.lastRequest().getString("key"));
            assertThat(run("get", word).succeeded().out()).isEqualTo("new\n");
            assertThat(run("list", "--after", word, "--limit", "1").succeeded().lines())
                    .isEqualTo(words.stream()
                            .skip(words.indexOf(word) + 1L)
                            .limit(1)
                            .toList());
        }
        assertThat(run("count").succeeded().out()).isEqualTo(ODD.size() + "\n");
        run("delete", words.get(0)).succeeded();
        String[] rest = words.stream().skip(1).toArray(String[]::new);
        String[] delete = new String[rest.length + 1];
        delete[0] = "delete";
        System.arraycopy(rest, 0, delete, 1, rest.length);
        assertThat(run(delete).succeeded().out()).isEqualTo("deleted " + rest.length + " keys\n");
        assertThat(run("list").succeeded().out()).isEmpty();
    }

    @Test
    void a_key_is_given_once_and_well_encoded() {
        run("get", "--key=%zz").failed(2, "usage");
        run("get", "--key=a", "b").failed(2, "usage");
        run("put", "--key=a").failed(2, "usage");
        run("put", "--key=a", "b", "c").failed(2, "usage");
        run("delete", "--key=%").failed(2, "usage");
        run("list", "--after", "--key=%").failed(2, "usage");
        run("list", "--limit", "0").failed(2, "usage");
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void count_prints_the_bare_number() {
        put("user:1", "user:2", "other");
        assertThat(run("count", "user:").succeeded().out()).isEqualTo("2\n");
        assertThat(new JsonObject(run("count", "-o", "json").succeeded().out()).getInteger("count"))
                .isEqualTo(3);
    }

    @Test
    void a_prefix_is_deleted_with_yes_and_nothing_else() {
        put("user:1", "user:2", "other");
        assertThat(run("delete", "--prefix", "user:", "--yes").succeeded().out())
                .isEqualTo("deleted 2 keys\n");
        assertThat(run("list").succeeded().lines()).containsExactly("other");
        assertThat(new JsonObject(run("delete", "--all", "--yes", "-o", "json")
                                .succeeded()
                                .out())
                        .getInteger("deleted"))
                .isEqualTo(1);
    }

    /** As {@code --prefix $UNSET}, with or without quotes or an equals sign. */
    @Test
    void an_empty_variable_deletes_nothing() {
        put("k");
        int before = node.requests().size();
        run("delete", "--prefix", "", "--yes").failed(2, "usage");
        run("delete", "--prefix=", "--yes").failed(2, "usage");
        run("delete", "--prefix", "--yes").failed(2, "usage");
        run("delete", "--yes", "--prefix").failed(2, "usage");
        run("delete", "--yes").failed(2, "usage");
        run("delete", "--prefix", "k", "k", "--yes").failed(2, "usage");
        run("delete", "--prefix", "k", "--all", "--yes").failed(2, "usage");
        run("delete", "--prefix", "k", "--yes", "--context", "token").failed(2, "usage");
        assertThat(node.requests()).hasSize(before);
    }

    @Test
    void nobody_is_asked_where_there_is_no_terminal() {
        put("k");
        assertThat(run("delete", "--prefix", "k").failed(2, "usage").err()).contains("--yes");
        assertThat(run("count").succeeded().out()).isEqualTo("1\n");
    }

    private Outcome runAtTerminal(String typed, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = Console.of(
                        new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
                        out,
                        err,
                        Map.of("KVORUM_SERVER", node.endpoint()))
                .watching(true);
        int exit = Main.create(serverArgs -> 0).run(console, args);
        return new Outcome(exit, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "n\n", "yesterday\n"})
    void only_a_yes_deletes(String typed) {
        put("user:1", "user:2");
        Outcome refused = runAtTerminal(typed, "delete", "--prefix", "user:");
        assertThat(refused.exit()).isEqualTo(1);
        assertThat(refused.err()).startsWith("Delete 2 keys with the prefix \"user:\"? [y/N] ");
        assertThat(run("count").succeeded().out()).isEqualTo("2\n");

        assertThat(runAtTerminal("y\n", "delete", "--prefix", "user:").out()).isEqualTo("deleted 2 keys\n");
        assertThat(run("count").succeeded().out()).isEqualTo("0\n");
    }

    @Test
    void a_list_that_fails_exits_as_every_request() {
        node.failWith(FailureCode.LEVEL_NOT_REACHED);
        run("list").failed(4, "level_not_reached");
        run("count").failed(4, "level_not_reached");
        node.failWith(FailureCode.READ_QUORUM_UNAVAILABLE);
        Timeouts.doubleUntil(
                        millis -> run("delete", "--all", "--yes", "--timeout", millis + "ms"),
                        outcome -> outcome.err().contains("read_quorum_unavailable"))
                .failed(5, "read_quorum_unavailable");
    }

    @Test
    void a_delete_that_fails_in_part_tells_how_far_it_came() {
        put("k");
        Outcome failed = run("delete", "k", "!disk_full", "other").failed(5, "disk_full");
        assertThat(failed.err()).contains("Failed after deleting 2 keys");
        assertThat(failed.out()).isEmpty();
    }

    @Test
    void a_reader_who_left_is_no_failure_and_a_full_disk_is() {
        put("k");
        assertThat(runInto(new ReaderGoneException(null), "list")).isEqualTo("0 ");
        assertThat(runInto(new ReaderGoneException(null), "--help")).isEqualTo("0 ");
        assertThat(runInto(new IOException("No space left on device"), "list"))
                .startsWith("1 kvorum: ")
                .contains("No space left on device");
    }

    /** The exit status and what was said on stderr when each write of output throws this. */
    private String runInto(IOException thrown, String... args) {
        OutputStream out = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw thrown;
            }
        };
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console =
                Console.of(new ByteArrayInputStream(new byte[0]), out, err, Map.of("KVORUM_SERVER", node.endpoint()));
        int exit = Main.create(serverArgs -> 0).run(console, args);
        return exit + " " + err.toString(StandardCharsets.UTF_8);
    }
}
