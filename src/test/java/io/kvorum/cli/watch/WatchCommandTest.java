package io.kvorum.cli.watch;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest.Outcome;
import io.kvorum.cli.Main;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.ReaderGoneException;
import io.kvorum.client.FakeWatchNode;
import io.kvorum.client.FakeWatchNode.Call;
import io.kvorum.failure.FailureCode;
import io.kvorum.testing.NeedsPosix;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code watch} and {@code get --wait} against a node that says what the test tells it to. A lasting failure ends each watch. */
@ExtendWith(VertxExtension.class)
class WatchCommandTest {
    private static Vertx vertx;

    private final FakeWatchNode node = new FakeWatchNode(vertx);
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private OutputStream out = printed;

    @BeforeAll
    static void shareVertx(Vertx provided) {
        vertx = provided;
    }

    private Supplier<Outcome> kvorum(String... args) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = Console.of(InputStream.nullInputStream(), out, err, Map.of("KVORUM_SERVER", node.endpoint()));
        Future<Integer> exit = Future.fromCompletionStage(CompletableFuture.supplyAsync(
                () -> Main.create(server -> 0).run(console, args), task -> new Thread(task).start()));
        return () -> new Outcome(await(exit), printed.toByteArray(), err.toString(UTF_8));
    }

    @Test
    void changes_are_printed_once_as_text_and_a_key_that_a_resync_lacks_as_a_delete() {
        Supplier<Outcome> watch = kvorum("watch", "a", "--values");
        Call call = node.next().resync("0").put("a1", "1", "x").put("a2", "2", "x");
        call.synced("1").put("a \u001b[2J\n", "3", "two\nlines\u001b").put("a1", "1", "x");
        call.stale(FailureCode.NOT_READY).end();
        node.next()
                .resync("2")
                .put("a1", "1", "x")
                .delete("a \u001b[2J\n")
                .synced("3")
                .error(FailureCode.FORBIDDEN);

        Outcome outcome = watch.get();
        assertThat(outcome.lines())
                .containsExactly(
                        "put --key=a%20%1B%5B2J%0A\ttwo\\nlines\\u001b", "delete --key=a%20%1B%5B2J%0A", "delete a2");
        assertThat(outcome.err()).containsSubsequence("may be out of date", "has caught up", "(forbidden)");
        assertThat(outcome.exit()).isEqualTo(1);
    }

    @Test
    void a_resumed_watch_prints_every_delete_and_warns_when_it_cannot_resume() {
        Supplier<Outcome> watch = kvorum("watch", "--since", "7");
        Call call = node.next();
        assertThat(call.header("Last-Event-ID")).isEqualTo("7");
        call.delete("unknown").resync("8").put("a", "1", "x").synced("9").error(FailureCode.FORBIDDEN);

        assertThat(watch.get().lines()).containsExactly("delete unknown", "put a");
        assertThat(watch.get().err()).contains("warning: the watch cannot resume");
    }

    @Test
    void json_shows_all_events_with_their_ids_and_documents_as_they_were_stored() {
        Supplier<Outcome> watch = kvorum("watch", "--key=a%20b", "--state", "--values", "-o", "json");
        Call call = node.next();
        assertThat(call.uri()).isEqualTo("/kv/a%20b?watch=true&values=true&state=true");
        call.resync("0").raw("event: put\ndata: {\"key\":\"a b\",\"value\":[1.10]}\n\n");
        call.delete("a b").synced("1").error(FailureCode.FORBIDDEN);

        assertThat(watch.get().failed(1, "forbidden").lines())
                .containsExactly(
                        "{\"event\":\"resync\",\"id\":\"0\"}",
                        "{\"event\":\"put\",\"key\":\"a b\",\"value\":[1.10]}",
                        "{\"event\":\"delete\",\"key\":\"a b\"}",
                        "{\"event\":\"synced\",\"id\":\"1\"}");
    }

    @Test
    void json_escapes_the_characters_at_which_some_readers_cut_lines() {
        String raw = "ü\u0085\u2028\u2029";
        Supplier<Outcome> watch = kvorum("watch", "--values", "-o", "json");
        node.next()
                .raw("event: put\ndata: {\"key\":\"%s\",\"value\":\"%s\"}\n\n".formatted(raw, raw))
                .raw("event: put\ndata: {\"key\":\"k\",\"value\":[\"%s\"]}\n\n".formatted(raw))
                .error(FailureCode.FORBIDDEN);

        String escaped = "ü\\u0085\\u2028\\u2029";
        assertThat(watch.get().lines())
                .containsExactly(
                        "{\"event\":\"put\",\"key\":\"%s\",\"value\":\"%s\"}".formatted(escaped, escaped),
                        "{\"event\":\"put\",\"key\":\"k\",\"value\":[\"%s\"]}".formatted(escaped));
    }

    @Test
    @NeedsPosix
    void the_command_gets_keys_and_values_as_data_and_one_that_fails_ends_nothing(@TempDir Path directory)
            throws IOException {
        Path log = directory.resolve("log");
        String key = "ü $(echo no) `echo no` \\n '\"\n";
        String line = "{ printf '%s|' \"$KVORUM_WATCH_EVENT\" \"$KVORUM_WATCH_KEY\" \"$KVORUM_WATCH_ETAG\"; cat; } >> '"
                + log + "'; [ $KVORUM_WATCH_EVENT != put ]";
        Supplier<Outcome> watch = kvorum("watch", "--state", "--exec", line);
        JsonArray siblings = JsonArray.of(JsonObject.of("value", "1"), JsonObject.of("value", "2"));
        Call call = node.next().resync("0").put(key, "e", "$(echo no);").put("nul\0", "f", "x");
        call.synced("1").event("put", JsonObject.of("key", "two", "siblings", siblings));
        call.delete("two").error(FailureCode.FORBIDDEN);

        assertThat(watch.get().err())
                .containsSubsequence(
                        "exited with status 1 while handling \"put --key=",
                        "Skipped the --exec command for key \"nul%00");
        assertThat(Files.readString(log)).isEqualTo("put|" + key + "|e|$(echo no);conflict|two||delete|two||");
    }

    @Test
    @NeedsPosix
    void a_command_that_is_missing_ends_the_watch_although_it_leaves_a_large_value_unread() {
        Supplier<Outcome> watch = kvorum("watch", "--state", "--exec", "/no/such/program 2> /dev/null");
        node.next().resync("0").put("a", "1", "x".repeat(200_000));
        watch.get().failed(127, "cannot_run");
    }

    @Test
    void a_reader_that_has_gone_ends_the_watch_without_a_word() {
        out = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new ReaderGoneException(new IOException("Broken pipe"));
            }
        };
        Supplier<Outcome> watch = kvorum("watch");
        node.next().resync("0").synced("1").put("a", "1", "x");
        watch.get().succeeded();
    }

    @Test
    void a_watch_that_cannot_begin_fails_at_once() {
        Supplier<Outcome> full = kvorum("watch");
        node.next().refuse(FailureCode.TOO_MANY_FOLLOWERS);
        full.get().failed(5, "too_many_followers");
    }

    @Test
    void flags_that_contradict_each_other_are_refused() {
        for (String line : List.of(
                "watch a --key b",
                "watch --state --since 1",
                "watch --since=",
                "watch --exec=",
                "watch --exec true -o json",
                "get k --if-none-match node1@36de369d631f8723:7",
                "get k --wait soon")) {
            kvorum(line.split(" ", -1)).get().failed(2, "usage");
        }
    }

    @Test
    void get_waits_for_a_value_and_says_when_one_has_not_changed() {
        String value = "{\"key\":\"k\",\"value\":\"v\"}";
        Supplier<Outcome> waiting = kvorum("get", "k", "--wait", "1m");
        node.next().refuse(FailureCode.NOT_FOUND);
        node.next().answer(200, "node1@36de369d631f8723:7", value);
        assertThat(waiting.get().succeeded().out()).isEqualTo("v\n");

        Supplier<Outcome> unchanged = kvorum("get", "k", "--wait", "5", "--if-none-match", "node1@36de369d631f8723:7");
        node.next().answer(304, "node1@36de369d631f8723:7", "");
        node.next().answer(200, "node1@36de369d631f8723:7", value);
        unchanged.get().failed(4, "not_modified");
    }
}
