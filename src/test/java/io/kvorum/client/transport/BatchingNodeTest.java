package io.kvorum.client.transport;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.AddOptions;
import io.kvorum.client.AddResult;
import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.DeleteResult;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvRateLimitOptions;
import io.kvorum.client.OneEventLoop;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.client.RejectedException;
import io.kvorum.testing.OneNode;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** At a real node, a call in a batch does what it does alone. */
@ExtendWith(VertxExtension.class)
class BatchingNodeTest {
    private static final List<Value> VALUES = List.of(
            Value.text("ü \"}\n"),
            Value.text(""),
            Value.json("{\n  \"price\": 19.90,\r\n  \"n\": [1E3, \"}\"]\n}"),
            Value.json("null"),
            new Value(new byte[] {0, -1}, "image/png"),
            new Value("{ }".getBytes(StandardCharsets.UTF_8), "application/json"),
            Value.text("x".repeat(100_000)));

    @TempDir
    private static Path directory;

    @RegisterExtension
    private static final OneNode NODE = new OneNode(() -> directory);

    private Vertx vertx;
    private Context loop;

    /** With one connection, all calls but the first have to wait. */
    private KvClient client;

    @BeforeEach
    void start(@ProvidedBy(OneEventLoop.class) Vertx provided) {
        vertx = provided;
        loop = vertx.getOrCreateContext();
        client = KvClient.http(
                vertx, NODE.options().batching(true).connections(1).waitQueue(5000));
    }

    /** The ids of requests tell which calls shared one. */
    private static String requestId(Future<?> refused) {
        return awaitFailure(refused, KvClientException.class).requestId().orElseThrow();
    }

    /** Makes the calls in one turn of the client's event loop, so that all but the first wait together. */
    private <T> T together(Supplier<T> calls) {
        Promise<T> made = Promise.promise();
        loop.runOnContext(now -> {
            client.delete("first");
            made.complete(calls.get());
        });
        return await(made.future());
    }

    @Test
    void values_are_written_and_read_as_they_are() {
        List<PutResult> written = await(Future.all(together(() -> IntStream.range(0, VALUES.size())
                        .mapToObj(i -> client.put("../ü" + i, VALUES.get(i), PutOptions.DEFAULT))
                        .toList())))
                .list();
        List<GetResult> read = await(Future.all(together(
                        () -> written.stream().map(put -> client.get(put.key())).toList())))
                .list();

        assertThat(read).extracting(GetResult::value).isEqualTo(VALUES);
        for (int i = 0; i < read.size(); i++) {
            GetResult alone = await(NODE.client().get(written.get(i).key()));
            assertThat(read.get(i)).isEqualTo(alone);
            assertThat(written.get(i).etag()).isNotNull().isEqualTo(alone.etag());
        }
    }

    @Test
    void every_kind_of_call_keeps_its_options_and_its_failure() {
        List.of("taken", "expiring", "present", "deleted").forEach(key -> await(client.put(key, "v")));
        GetResult replaced = await(client.put("replaced", "v").compose(put -> client.get("replaced")));
        PutOptions unchanged = PutOptions.DEFAULT.ifMatch(replaced.etag()).timeout(Duration.ofSeconds(30));
        List<Future<?>> calls = together(() -> List.of(
                client.take("taken", DeleteOptions.DEFAULT).map(GetResult::text),
                client.expire("expiring", Duration.ofHours(1)).map(put -> put.expires() != null),
                client.add("sum", -7, AddOptions.DEFAULT.min(-10)).map(AddResult::value),
                client.delete("deleted", DeleteOptions.DEFAULT.w(1)).map(DeleteResult::key),
                client.put("replaced", Value.text("w"), unchanged.keepTtl().returnBody(true))
                        .map(put -> put.siblings().get(0).value()),
                client.get("absent", GetOptions.DEFAULT.linearizable()).map(GetResult::found),
                client.putIfAbsent("present", "w"),
                client.put("many", Value.text("v"), PutOptions.DEFAULT.w(9))));

        assertThat(await(Future.all(calls.subList(0, 6))).list())
                .containsExactly("v", true, -7L, "deleted", Value.text("w"), false);
        assertThat(awaitFailure(calls.get(6), ConditionFailedException.class).etag())
                .isNotNull();
        awaitFailure(calls.get(7), RejectedException.class);
        assertThat(requestId(calls.get(6))).isEqualTo(requestId(calls.get(7)));
    }

    @Test
    void adds_and_rate_limits_of_one_key_each_have_their_own_result() {
        client = KvClient.http(
                vertx, NODE.options().batching(true).routeByKey(true).discover(true));
        // The first bursts teach the client the key ranges, and that the node takes batches.
        for (int burst = 0; burst < 3; burst++) {
            String key = "hot" + burst;
            List<Future<Long>> sums = together(() -> IntStream.range(0, 40)
                    .mapToObj(i -> client.add(key, 1).map(AddResult::value))
                    .toList());
            List<Future<Boolean>> decisions = together(() -> IntStream.range(0, 40)
                    .mapToObj(i -> client.rateLimit(key + "/rate", 25, Duration.ofDays(1), KvRateLimitOptions.DEFAULT)
                            .map(decision -> decision.allowed()))
                    .toList());

            assertThat(await(Future.all(sums)).<Long>list())
                    .containsExactlyInAnyOrderElementsOf(
                            LongStream.rangeClosed(1, 40).boxed().toList());
            assertThat(await(Future.all(decisions)).<Boolean>list())
                    .filteredOn(allowed -> allowed)
                    .hasSize(25);
        }
    }

    @Test
    void five_thousand_calls_at_once_all_succeed() {
        List<Future<GetResult>> reads = together(() ->
                IntStream.range(0, 5000).mapToObj(i -> client.get("none/" + i)).toList());
        assertThat(await(Future.all(reads)).<GetResult>list()).noneMatch(GetResult::found);
    }
}
