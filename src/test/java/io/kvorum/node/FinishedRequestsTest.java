package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.BatchRequest;
import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.testing.TestNodes;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A finished request leaves no value on the heap. No limit counts such a value, so it would end a node whose store is
 * nearly empty. The nodes and the clients share the test's heap, so one measurement covers all of them.
 */
@ExtendWith(VertxExtension.class)
class FinishedRequestsTest {
    private static final int VALUE_BYTES = 100_000;
    private static final int KEYS = 20;

    /** Less than one value for each key of one client, so that a table in only one node or client shows too. */
    private static final long ALLOWED_BYTES = KEYS * VALUE_BYTES * 2L / 3;

    /** The values that {@link #useKeys} leaves stored for each of its keys. */
    private static final int STORED_VALUES = 5;

    private static final int NODES = 3;
    private static final PutOptions TO_ALL = PutOptions.DEFAULT.w("all");

    @Test
    void only_the_store_holds_values_after_every_kind_of_call(Vertx vertx, @TempDir Path directory) {
        try (TestNodes nodes = new TestNodes(directory).withLongTimeouts()) {
            nodes.start(NODES);
            Duration timeout = Duration.ofSeconds(20);
            KvClient http = KvClient.http(
                    vertx, KvClientOptions.of(List.of(nodes.address("node1"))).timeout(timeout));
            KvClient bus = KvClient.eventBus(nodes.vertx("node2"), "node2", timeout);
            KvSharedData overHttp = KvSharedData.create(vertx, http);
            KvSharedData overBus = KvSharedData.create(nodes.vertx("node2"), bus);
            // The first calls load classes, and fill the pools of buffers.
            useKeys(http, overHttp, "first-http:", 3);
            useKeys(bus, overBus, "first-bus:", 3);
            long before = liveHeapBytes();

            useKeys(http, overHttp, "http:", KEYS);
            useKeys(bus, overBus, "bus:", KEYS);

            // Only the takes over HTTP have ids. Their receipts hold the values in Base64.
            long receipts = 4L * KEYS * NODES * VALUE_BYTES / 3;
            long stored = 2L * KEYS * STORED_VALUES * NODES * VALUE_BYTES + receipts;
            // The slowest replica may still be working on the last calls.
            Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> assertThat(liveHeapBytes() - before)
                    .isBetween(stored / 2, stored + ALLOWED_BYTES));
            await(http.close());
            await(bus.close());
        }
    }

    /** Each key's last call differs, because a table by key would keep only what that call left. */
    private static void useKeys(KvClient client, KvSharedData shared, String prefix, int count) {
        for (int number = 0; number < count; number++) {
            String key = prefix + number;
            await(client.put(key + ":read", value(), TO_ALL));
            await(client.get(key + ":read", GetOptions.DEFAULT.r("all")));

            await(client.batch(List.of(BatchRequest.put(key + ":listed", value(), TO_ALL))));
            await(client.list(ListOptions.of(key + ":listed").values(true)));

            await(client.putIfAbsent(key + ":refused", value()));
            awaitFailure(client.putIfAbsent(key + ":refused", value()), ConditionFailedException.class);

            await(client.update(key + ":updated", old -> value()));
            await(shared.once(key + ":once", String.class, () -> Future.succeededFuture(text())));

            await(client.putIfAbsent(key + ":taken", value()));
            await(client.take(key + ":taken"));
        }
    }

    private static Value value() {
        return Value.text(text());
    }

    /** A new text each time, so that no two calls share an array. */
    private static String text() {
        return "x".repeat(VALUE_BYTES);
    }

    /** The serial collector compacts the whole heap only in every fourth collection, and counts the gaps until then. */
    private static long liveHeapBytes() {
        return IntStream.range(0, 4)
                .mapToLong(collection -> {
                    ManagementFactory.getMemoryMXBean().gc();
                    return ManagementFactory.getMemoryPoolMXBeans().stream()
                            .filter(pool -> pool.getType() == MemoryType.HEAP)
                            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                            .sum();
                })
                .min()
                .orElseThrow();
    }
}
