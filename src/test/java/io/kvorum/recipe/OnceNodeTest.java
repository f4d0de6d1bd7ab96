package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.kvorum.client.KvClient;
import io.kvorum.client.RejectedException;
import io.kvorum.testing.OneNode;
import io.kvorum.testing.Program;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@link KvSharedData#once} with a real node, over HTTP and the event bus. */
class OnceNodeTest {
    @TempDir
    private static Path directory;

    @RegisterExtension
    static final OneNode NODE = new OneNode(() -> directory);

    private final KvSharedData http = KvSharedData.create(NODE.vertx(), NODE.client());
    private final KvSharedData bus = KvSharedData.create(
            NODE.vertx(),
            KvClient.eventBus(NODE.vertx(), "node1", NODE.options().timeout()));

    /** An object of an application. */
    public record Receipt(long number, BigDecimal amount) {}

    /** No mapper knows which class to create for this. */
    public interface Priced {}

    public record Price(int cents) implements Priced {}

    private static <T> Future<T> neverRuns() {
        return Future.failedFuture("The function ran again");
    }

    private <T> void assertReplayed(Class<T> type, T result) {
        for (KvSharedData runner : List.of(http, bus)) {
            String key = type.getName() + runner.equals(bus);
            assertThat(await(runner.once(key, type, () -> Future.succeededFuture(result))))
                    .isEqualTo(result);
            assertThat(await(http.once(key, type, OnceNodeTest::neverRuns))).isEqualTo(result);
            assertThat(await(bus.once(key, type, OnceNodeTest::neverRuns))).isEqualTo(result);
        }
    }

    /** A later version of {@link Price}. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record RenamedPrice(int amount) {}

    @Test
    void a_replay_invents_no_zero_for_a_renamed_field() {
        await(http.once("renamed", Price.class, () -> Future.succeededFuture(new Price(1990))));
        assertThat(awaitFailure(
                        http.once("renamed", RenamedPrice.class, OnceNodeTest::neverRuns),
                        KvResultNotStoredException.class))
                .hasMessageContainingAll("cents", "amount");
    }

    @Test
    void every_kind_of_result_is_replayed_on_both_transports() {
        assertReplayed(String.class, "{\"wörld\n🙂");
        assertReplayed(Void.class, null);
        assertReplayed(long.class, Long.MAX_VALUE);
        assertReplayed(Buffer.class, Buffer.buffer(new byte[] {-1, -2, -5}));
        assertReplayed(JsonObject.class, JsonObject.of("value", JsonArray.of(1, null), "result", true));
        assertReplayed(Receipt.class, new Receipt(7, new BigDecimal("12345678901234567890.01")));
    }

    @Test
    void a_burst_of_duplicates_runs_one_function_on_the_context_of_its_caller() {
        Context caller = NODE.vertx().getOrCreateContext();
        List<Context> runs = new CopyOnWriteArrayList<>();
        IntFunction<Future<Integer>> duplicate = i -> (i % 2 == 0 ? http : bus).once("burst", Integer.class, () -> {
            runs.add(Vertx.currentContext());
            return Future.succeededFuture(i);
        });
        Promise<List<Future<Integer>>> made = Promise.promise();
        caller.runOnContext(
                now -> made.complete(IntStream.range(0, 200).mapToObj(duplicate).toList()));
        List<Future<Integer>> calls = await(made.future());

        assertThat(calls.stream().map(call -> await(call)).distinct()).hasSize(1);
        assertThat(runs).containsExactly(caller);
    }

    @Test
    void a_result_that_is_too_large_reaches_only_its_runner() {
        String large = "x".repeat(2 << 20);
        KvResultNotStoredException own = awaitFailure(
                bus.once("large", String.class, () -> Future.succeededFuture(large)), KvResultNotStoredException.class);
        assertThat(own.result()).isSameAs(large);
        assertThat(own).hasCauseInstanceOf(RejectedException.class);

        assertThat(awaitFailure(
                        http.once("large", String.class, OnceNodeTest::neverRuns), KvResultNotStoredException.class))
                .hasMessageContaining("Delete the key");
    }

    @Test
    void a_result_that_cannot_be_read_comes_with_the_failure() {
        KvResultNotStoredException replay = awaitFailure(
                http.once("unreadable", Object.class, () -> Future.succeededFuture(12))
                        .compose(stored -> http.once("unreadable", Receipt.class, OnceNodeTest::neverRuns)),
                KvResultNotStoredException.class);
        assertThat(replay.result()).isNull();
        assertThat(replay).hasMessageContaining("has run");

        Priced priced = new Price(12);
        assertThat(awaitFailure(
                                http.once("abstract", Priced.class, () -> Future.succeededFuture(priced)),
                                KvResultNotStoredException.class)
                        .result())
                .isSameAs(priced);
    }

    @Test
    void closing_the_client_ends_the_storing() {
        KvClient client = KvClient.http(NODE.vertx(), NODE.options());
        Future<String> call = KvSharedData.create(NODE.vertx(), client)
                .once("closed", String.class, () -> client.close().map("paid"));
        assertThat(awaitFailure(call, KvResultNotStoredException.class)).hasMessageContaining("could not be stored");
    }

    @Test
    @Tag("deploy")
    void the_steps_of_the_manual_store_a_result_that_java_replays() throws Exception {
        assumeTrue(
                Stream.of("bash", "curl", "openssl").allMatch(Program::isInstalled),
                "The steps need bash, curl and openssl");
        // This waits until the new node takes conditional writes.
        await(http.once("ready", Void.class, Future::succeededFuture));
        Matcher steps = Pattern.compile("(?s)```bash\n(.*?)```")
                .matcher(Files.readString(Path.of("src/docs/develop/idempotency.md")));
        assertThat(steps.find()).isTrue();
        String script = "export no_proxy='*'\n" + steps.group(1).replace("localhost:8080", NODE.address());

        assertThat(Program.run("bash", "-c", script).status()).isZero();
        assertThat(Program.run("bash", "-c", script.replace("r-17", "r-18")).status())
                .isNotZero();
        assertThat(await(http.once("charge:4f1c", JsonObject.class, OnceNodeTest::neverRuns)))
                .isEqualTo(JsonObject.of("receipt", "r-17"));
    }
}
