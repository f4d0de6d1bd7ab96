package io.kvorum.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.kvorum.cli.command.Target;
import io.kvorum.cli.terminal.Console;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.failure.FailureCode;
import io.kvorum.testing.Timeouts;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyCommandsTest extends CliTest {
    private static final byte[] BINARY = {0, -1, 10, 13, -61};

    @TempDir
    private Path directory;

    @Test
    void put_then_get_prints_the_bare_value_and_a_line_end() {
        Outcome put = run("put", "hello", "wörld 🙂").succeeded();
        assertThat(put.out()).isEqualTo("stored, acknowledged by 2 of 3: node1, node3\n");
        assertThat(run("get", "hello").succeeded().out()).isEqualTo("wörld 🙂\n");
    }

    @Test
    void a_value_is_put_for_a_time_that_can_be_changed() {
        run("put", "session", "Ada", "--ttl", "10m").succeeded();
        assertThat(node.lastRequest().getString("ttl")).isEqualTo("600000ms");
        assertThat(run("expire", "session", "24 H").succeeded().out())
                .isEqualTo("kept until 2030-12-24T20:15:30.123Z, acknowledged by 2 of 3: node1, node3\n");
        assertThat(node.lastRequest().getString("ttl")).isEqualTo("86400000ms");
        assertThat(run("expire", "session", "none").succeeded().out()).startsWith("kept with no expiry, acknowledged");
        run("expire", "absent", "10m").failed(3, "not_found");
        for (String bad : new String[] {"0", "soon", "40000d"}) {
            assertThat(run("put", "session", "Ada", "--ttl", bad)
                            .failed(2, "usage")
                            .err())
                    .contains("\"--ttl\" must be");
        }
    }

    @Test
    void get_raw_prints_the_bytes_and_nothing_else() {
        run("put", "hello", "world").succeeded();
        assertThat(run("get", "hello", "-o", "raw").succeeded().out()).isEqualTo("world");
    }

    @Test
    void bytes_that_are_no_text_come_back_exactly_in_every_bare_format() {
        stdin = BINARY;
        run("put", "bytes", "-").succeeded();
        assertThat(node.lastRequest().getString("contentType")).isEqualTo("application/octet-stream");
        assertThat(run("get", "bytes").succeeded().bytes()).isEqualTo(BINARY);
        assertThat(run("get", "bytes", "-o", "raw").succeeded().bytes()).isEqualTo(BINARY);
    }

    @Test
    void get_json_prints_the_whole_answer() {
        run("put", "hello", "world").succeeded();
        JsonObject answer =
                new JsonObject(run("get", "hello", "-o", "json").succeeded().out());
        assertThat(answer.fieldNames()).contains("key", "value", "clock", "timestamp", "context", "replicas");
        assertThat(new JsonObject(run("put", "hello", "world", "-o", "JSON")
                                .succeeded()
                                .out())
                        .getString("key"))
                .isEqualTo("hello");
        assertThat(new JsonObject(
                                run("delete", "hello", "-o", "json").succeeded().out())
                        .getBoolean("deleted"))
                .isTrue();
    }

    @Test
    void an_absent_key_exits_3_with_nothing_on_stdout() {
        Outcome absent = run("get", "nothing").failed(3, "not_found");
        assertThat(absent.out()).isEmpty();
        assertThat(absent.err()).contains("\"nothing\"");
    }

    @Test
    void an_absent_key_still_shows_its_whole_answer_as_json() {
        run("delete", "gone").succeeded();
        Outcome absent = run("get", "gone", "-o", "json").failed(3, "not_found");
        assertThat(new JsonObject(absent.out()).getString("context")).isEqualTo("ctx-1");
    }

    @Test
    void delete_says_who_acknowledged() {
        assertThat(run("delete", "k").succeeded().out()).isEqualTo("deleted, acknowledged by 2 of 3: node1, node3\n");
    }

    @Test
    void several_siblings_are_a_conflict_unless_shown_as_json() {
        node.conflict("cart");
        assertThat(run("get", "cart").failed(4, "siblings").out()).isEmpty();
        run("get", "cart", "-o", "raw").failed(4, "siblings");
        JsonObject answer =
                new JsonObject(run("get", "cart", "-o", "json").succeeded().out());
        assertThat(answer.getJsonArray("siblings")).hasSize(3);
    }

    @Test
    void the_timeout_may_be_any_duration() {
        run("put", "k", "v", "--timeout", "1m30s").succeeded();
        assertThat(node.lastRequest().getInteger("timeoutMs")).isBetween(30_000, 90_000);
        run("get", "k", "--timeout", "30d").failed(2, "usage");
    }

    @Test
    void options_reach_the_node() {
        run("put", "k", "v", "--w", "all", "--context", "token", "--timeout", "20000")
                .succeeded();
        assertThat(node.lastRequest().getString("w")).isEqualTo("all");
        assertThat(node.lastRequest().getString("context")).isEqualTo("token");
        assertThat(node.lastRequest().getInteger("timeoutMs")).isLessThan(20_000);
        run("get", "k", "--r", "1").succeeded();
        assertThat(node.lastRequest().getString("r")).isEqualTo("1");
        run("delete", "k", "--w=2", "--context=other").succeeded();
        assertThat(node.lastRequest().getString("w")).isEqualTo("2");
        assertThat(node.lastRequest().getString("context")).isEqualTo("other");
    }

    @Test
    void a_value_comes_from_standard_input_to_the_last_byte() {
        stdin = "line\nwithout end: é".getBytes(StandardCharsets.UTF_8);
        run("put", "k", "-").succeeded();
        assertThat(run("get", "k", "-o", "raw").bytes()).isEqualTo(stdin);
        assertThat(node.lastRequest().getString("key")).isEqualTo("k");
    }

    @Test
    void a_value_comes_from_a_file() throws IOException {
        Path file = Files.write(directory.resolve("some value.bin"), BINARY);
        run("put", "k", "@" + file, "--type", "image/png").succeeded();
        assertThat(node.lastRequest().getString("contentType")).isEqualTo("image/png");
        assertThat(run("get", "k").succeeded().bytes()).isEqualTo(BINARY);
    }

    @Test
    void a_typed_value_is_stored_as_it_is_even_when_it_is_json() {
        run("put", "k", "{\"value\":1}", "--type", "application/json").succeeded();
        assertThat(node.lastRequest().getString("contentType")).isEqualTo("application/json");
        assertThat(run("get", "k", "-o", "raw").out()).isEqualTo("{\"value\":1}");
    }

    @Test
    void a_document_is_stored_as_one_and_printed_as_it_is_spelt() {
        stdin = "{\"colour\": [\"green\", 2]}\n".getBytes(StandardCharsets.UTF_8);
        run("put", "k", "--json", "-").succeeded();
        assertThat(node.lastRequest().getJsonObject("value"))
                .isEqualTo(new JsonObject()
                        .put("colour", new JsonArray().add("green").add(2)));
        assertThat(run("get", "k").succeeded().out()).isEqualTo("{\"colour\":[\"green\",2]}\n");
        run("put", "k", "--json", "\"text\"").succeeded();
        assertThat(run("get", "k", "-o", "raw").out()).isEqualTo("text");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void a_document_may_begin_with_a_byte_order_mark_which_other_values_keep(String encoding) throws IOException {
        stdin = "\uFEFF{\"city\": \"Köln 🙂\"}\r\n".getBytes(encoding);
        Path file = Files.write(directory.resolve("city.json"), stdin);

        for (String source : List.of("-", "@" + file)) {
            run("put", "k", "--json", source).succeeded();
            assertThat(run("get", "k").succeeded().out()).isEqualTo("{\"city\":\"Köln 🙂\"}\n");
        }
        run("put", "k", "-").succeeded();
        assertThat(run("get", "k", "-o", "raw").bytes()).isEqualTo(stdin);
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "false\n", "-1.5\r\n", "\uFEFFtrue\r\n"})
    void a_piped_boolean_or_number_gets_the_hint_that_it_is_text(String piped) {
        stdin = piped.getBytes(StandardCharsets.UTF_8);
        Outcome asText = run("put", "k", "-");

        assertThat(asText.exit()).isZero();
        assertThat(asText.err()).contains("stored as text", "--json");
        assertThat(run("get", "k", "-o", "raw").out()).isEqualTo(piped);
        assertThat(run("put", "k", "-", "-o", "json").succeeded().err()).isEmpty();
        stdin = (piped + "x").getBytes(StandardCharsets.UTF_8);
        assertThat(run("put", "k", "-").succeeded().err()).isEmpty();
    }

    @Test
    void what_is_no_document_is_refused_before_it_is_sent() {
        assertThat(run("put", "k", "{a:1}", "--json")
                        .failed(1, "invalid_request")
                        .err())
                .contains("The document is not valid JSON (line 1, column 2)");
        for (byte[] notUtf8 : List.of(BINARY, "\"Köln\"".getBytes(StandardCharsets.ISO_8859_1))) {
            stdin = notUtf8;
            assertThat(run("put", "k", "-", "--json")
                            .failed(1, "invalid_request")
                            .err())
                    .contains("not valid UTF-8");
        }
        assertThat(run("put", "k", "1", "--json", "--type", "a/b")
                        .failed(2, "usage")
                        .err())
                .contains("Specify --json or --type");
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void a_file_that_cannot_be_read_is_an_error_and_nothing_is_written() {
        assertThat(run("put", "k", "@" + directory.resolve("none"))
                        .failed(1, "error")
                        .err())
                .contains("no such file");
        run("put", "k", "@" + directory).failed(1, "error");
        run("put", "k", "@\0").failed(1, "error");
        run("put", "k", "@").failed(1, "error");
        assertThat(node.requests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"@world", "-", "@", "", "  spaces  ", "\"quoted\"", "${user.home}"})
    void a_raw_value_is_taken_as_it_is(String value) {
        run("put", "k", value, "--raw-value").succeeded();
        assertThat(run("get", "k", "-o", "raw").out()).isEqualTo(value);
    }

    @Test
    void after_two_dashes_nothing_is_an_option() {
        run("put", "--", "--key", "--w").succeeded();
        assertThat(run("get", "-o", "raw", "--", "--key").succeeded().out()).isEqualTo("--w");
        run("put", "k", "--raw-value", "--", "-5").succeeded();
        assertThat(run("get", "k").out()).isEqualTo("-5\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"..", "a/b", "%00", " ", "+", "🙂", "@key", "a,b"})
    void a_key_is_taken_as_it_is(String key) {
        run("put", key, "v").succeeded();
        assertThat(node.lastRequest().getString("key")).isEqualTo(key);
        assertThat(run("get", key).succeeded().out()).isEqualTo("v\n");
    }

    @ParameterizedTest
    @EnumSource(FailureCode.class)
    @Tag("medium")
    void every_failure_of_a_write_exits_as_documented(FailureCode code) {
        node.failWith(code);
        int exit = code == FailureCode.INTERNAL ? FailureCode.Exit.UNAVAILABLE : code.exitStatus();
        // A put would spend seconds on retrying each 503, so most of them go to a write that is sent once.
        boolean isRetried = code.status() == 503 && code != FailureCode.OVERLOADED;
        Outcome failed =
                (isRetried ? run("cluster", "leave", "node2") : run("put", "k", "v")).failed(exit, code.code());
        assertThat(failed.err()).contains("Detail of " + code.code());
        assertThat(failed.out()).isEmpty();
    }

    @Test
    void no_server_at_all_exits_5() {
        node.stop();
        assertThat(run("get", "k").failed(5, "unavailable").err()).contains(node.endpoint(), "--server");
        run("put", "k", "v").failed(5, "unavailable");
        assertThat(run("get", "k", "--server", node.endpoint() + ",127.0.0.1:1")
                        .failed(5, "unavailable")
                        .err())
                .doesNotContain("--server");
    }

    /** Each attempt has its own key, so that the late request of an earlier one does not count. */
    private Outcome timingOutAtNode(String method, String command) {
        AtomicInteger key = new AtomicInteger();
        return Timeouts.doubleUntil(
                millis -> run((command.replace("KEY", "k" + key.incrementAndGet()) + " --retry-writes=false --timeout "
                                + millis)
                        .split(" ")),
                outcome -> node.requests().stream().anyMatch(request -> request.startsWith(method + " /kv/k" + key)));
    }

    @Test
    void a_silent_server_leaves_a_write_unknown_and_exits_5() {
        node.fallSilent();
        timingOutAtNode("PUT", "put KEY v").failed(5, "outcome_unknown");
        timingOutAtNode("DELETE", "delete KEY").failed(5, "outcome_unknown");
        // By default a write first asks for the time, and so is never sent.
        run("put", "k", "v", "--timeout", "200").failed(5, "unavailable");
        run("get", "k", "--timeout", "200").failed(5, "unavailable");
    }

    @Test
    void servers_are_tried_in_turn_and_the_flag_wins_over_the_environment() {
        FakeHttpNode away = anotherNode();
        away.stop();
        String both = "http://" + away.endpoint() + " , " + node.endpoint();
        run(Map.of("KVORUM_SERVER", both), "put", "k", "v").succeeded();
        run(Map.of("KVORUM_SERVER", away.endpoint()), "get", "k", "--server", both)
                .succeeded();
        run(Map.of("KVORUM_SERVER", "nonsense://"), "get", "k", "--server=" + node.endpoint())
                .succeeded();
    }

    @Test
    void an_empty_variable_names_no_server() {
        Console console =
                Console.of(InputStream.nullInputStream(), System.out, System.err, Map.of("KVORUM_SERVER", ""));
        assertThat(new Target().options(console).endpoints()).containsExactly("http://localhost:8080");
    }

    @Test
    void what_makes_no_sense_is_a_usage_error_before_anything_is_sent() {
        run("put", "k").failed(2, "usage");
        run("put", "k", "v", "more").failed(2, "usage");
        run("get").failed(2, "usage");
        run("get", "k", "--r", "some").failed(2, "usage");
        run("put", "k", "v", "--w", "0").failed(2, "usage");
        run("get", "k", "-o", "yaml").failed(2, "usage");
        run("get", "k", "--timeout", "soon").failed(2, "usage");
        run("get", "k", "--timeout", "0").failed(2, "usage");
        run("get", "k", "--server", "ftp://h").failed(2, "usage");
        run("get", "k", "--server", ",").failed(2, "usage");
        run("delete", "k", "--server").failed(2, "usage");
        assertThat(node.requests()).isEmpty();
    }

    @Test
    void a_key_that_cannot_be_one_is_refused() {
        run("get", "").failed(1, "invalid_key");
    }
}
