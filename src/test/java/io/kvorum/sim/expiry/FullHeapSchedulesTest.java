package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Heap;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.WriteId;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three embedded nodes whose applications have filled their heaps. */
@Tag("medium")
class FullHeapSchedulesTest {
    private static final String VALUE = "x".repeat(500);

    private Heap.Pressure pressure = Heap.Pressure.HIGH;

    @Test
    void full_heap_refuses_new_data_but_allows_membership_writes_and_lock_renewals() {
        MemorySettings memory = new MemorySettings(1 << 20, 1 << 20, 0, 0, 2_048).sharing(grown -> pressure);
        PurgeScript script = new PurgeScript(EngineType.MEMORY, memory, "{}");
        script.write("lock:job", "held", PurgeScript.IF_ABSENT);
        for (int i = 0; i < 240; i++) {
            script.tryWrite(script.a, "k" + i, VALUE, RequestOptions.NONE);
        }
        assertThat(assertFailed(script.tryWrite(script.a, "new", VALUE, RequestOptions.NONE)))
                .hasMessageContaining("heap");

        script.write("vertx/shop/members", "anna", PurgeScript.IF_ABSENT);
        script.write("lock:job", "held", PurgeScript.ttl(PurgeScript.IF_PRESENT, 30));
        script.delete("unknown");
        script.write("k0", null, PurgeScript.IF_PRESENT);

        pressure = Heap.Pressure.LOW;
        script.advanceSeconds(1);
        for (int i = 0; i < 240; i++) {
            script.put("k" + i, VALUE);
        }
    }

    @Test
    void full_node_serves_large_takes_and_keeps_their_values_while_it_has_room() {
        MemorySettings memory = new MemorySettings(1_000_000, 1 << 20, 0, 0, 2_048);
        PurgeScript script = new PurgeScript(EngineType.MEMORY, memory, "{}");
        String large = "x".repeat(40_000);
        int keys = 0;
        while (keys < 100
                && script.tryWrite(script.a, "k" + keys, large, RequestOptions.NONE)
                        .succeeded()) {
            keys++;
        }
        HybridTimestamp birth =
                HybridTimestamp.ofMillis(script.a.process().clock().fastestMillis());
        RequestOptions take =
                RequestOptions.NONE.with(RequestFields.TAKE, true).with(RequestFields.ID, new WriteId(birth, "shop"));

        // The first key is taken twice, as by a retry.
        for (int i = -1; i < keys; i++) {
            WriteAnswer taken = assertSucceeded(script.tryWrite(script.a, "k" + Math.max(i, 0), null, take));
            assertThat(taken.versioned().last().value().asText()).isEqualTo(large);
        }

        assertThat(keys).isBetween(20, 30);
        assertThat(IntStream.range(0, keys)
                        .map(i -> script.a.storedRecord("k" + i).line().length)
                        .sum())
                .isLessThan((int) (memory.recordBytes() + memory.excessBytes()));
    }
}
