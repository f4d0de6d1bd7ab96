package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.OneNode;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Timeouts above the node's {@code quorum.maxTimeoutMs}. */
class GenerousTimeoutTest {
    @TempDir
    private static Path directory;

    @RegisterExtension
    static final OneNode NODE = new OneNode(() -> directory);

    private final List<KvClient> clients = new ArrayList<>();

    enum Transport {
        HTTP,
        BATCHING,
        EVENT_BUS
    }

    static Stream<Arguments> cases() {
        return Stream.of(Transport.values())
                .flatMap(transport -> Stream.of(Duration.ofMinutes(1), ChronoUnit.FOREVER.getDuration())
                        .map(timeout -> Arguments.of(transport, timeout)));
    }

    @AfterEach
    void closeClients() {
        clients.forEach(client -> await(client.close()));
    }

    /** Each call gets a client that has not yet learned the limit. */
    private KvClient client(Transport transport) {
        KvClient client = transport == Transport.EVENT_BUS
                ? KvClient.eventBus(NODE.vertx(), "node1", NODE.options().timeout())
                : KvClient.http(NODE.vertx(), NODE.options().batching(transport == Transport.BATCHING));
        clients.add(client);
        return client;
    }

    @ParameterizedTest
    @MethodSource("cases")
    void single_calls_succeed_and_apply_once(Transport transport, Duration timeout) {
        String key = "single/" + transport + timeout;
        GetOptions read = GetOptions.DEFAULT.timeout(timeout);
        await(client(transport).put(key, Value.text("0"), PutOptions.DEFAULT.timeout(timeout)));
        KvClient shared = client(transport);
        await(Future.all(Stream.generate(() -> shared.add(key, 1, AddOptions.DEFAULT.timeout(timeout)))
                .limit(10)
                .toList()));

        assertThat(await(client(transport).get(key, read)).text()).isEqualTo("10");
        assertThat(await(client(transport).get(key, read.waitForValue(Duration.ofSeconds(1))))
                        .text())
                .isEqualTo("10");
        assertThat(await(client(transport).list(ListOptions.of(key).timeout(timeout)))
                        .entries())
                .hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void a_batch_succeeds_and_keeps_the_order_of_a_key(Transport transport, Duration timeout) {
        String key = "batch/" + transport + timeout;
        List<BatchOutcome> outcomes = await(client(transport)
                .batch(List.of(
                        BatchRequest.put(key, Value.json("10"), PutOptions.DEFAULT.timeout(timeout)),
                        BatchRequest.add(key, 1, AddOptions.DEFAULT),
                        BatchRequest.add(key, 2, AddOptions.DEFAULT.timeout(timeout)),
                        BatchRequest.get(key, GetOptions.DEFAULT.timeout(timeout)),
                        BatchRequest.put(key + "/inherits", "v"))));

        assertThat(outcomes).extracting(BatchOutcome::failure).containsOnlyNulls();
        assertThat(outcomes.get(3).result(GetResult.class).text()).isEqualTo("13");
    }

    @ParameterizedTest
    @EnumSource
    void an_optional_mirror_does_not_wait_out_its_timeout_if_the_node_is_up(Transport transport) {
        KvClient client = client(transport);
        await(client.put("flags/gifts", "on"));
        WatchOptions flags = WatchOptions.ofPrefix("flags/").values(true).timeout(ChronoUnit.FOREVER.getDuration());

        assertThat(await(client.optionalMirror(flags).ready()).text("flags/gifts"))
                .isEqualTo("on");
    }
}
