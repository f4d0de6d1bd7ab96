package io.kvorum.storage.engine;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Heap;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.testing.FaultyDisk;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A store inside an application: its limit follows the heap or a setting, and its reserve lets the application start. */
class SharedMemoryTest {
    private static final MemorySettings MEMORY = new MemorySettings(2_000_000, 0, 0);
    private static final String VALUE = "x".repeat(1_000);

    private final FaultyDisk disk = new FaultyDisk();
    private Heap.Pressure pressure = Heap.Pressure.LOW;
    private int heapChecks;
    private StorageRig rig = StorageRig.start(disk, StorageRig.with(MEMORY.sharing(this::checkHeap)), new Journal())
            .assertOpened();

    private Heap.Pressure checkHeap(long grownBytes) {
        heapChecks++;
        return pressure;
    }

    /** Returns how many keys fitted in, up to 300. */
    private int fill(String prefix) {
        int keys = 0;
        while (keys < 300 && rig.put(prefix + keys, VALUE).succeeded()) {
            keys++;
        }
        return keys;
    }

    private void fillHeap() {
        assertThat(fill("old")).isEqualTo(300);
        pressure = Heap.Pressure.HIGH;
        assertThat(fill("late")).isLessThan(20);
    }

    @Test
    void growth_is_refused_only_while_the_heap_is_full() {
        fillHeap();

        assertThat(assertFailed(rig.put("new", VALUE)))
                .hasMessageContainingAll("heap that it shares", "storage.memoryBytes");
        assertThat(rig.engine.capacity().writeProgress().memoryFull()).isTrue();
        assertThat(rig.engine.capacity().freeRecordMemory()).isNotPositive();

        pressure = Heap.Pressure.LOW;
        rig.clock.advanceMillis(MemoryLimit.POLL_MILLIS);
        rig.runUntilIdle();

        assertThat(rig.engine.capacity().writeProgress().memoryFull()).isFalse();
        assertThat(fill("new")).isEqualTo(300);
    }

    @Test
    void a_full_heap_refuses_no_renewal_heartbeat_or_delete() {
        rig.put("vertx/shop/members/a", "9");
        fillHeap();

        assertSucceeded(rig.put("old0", VALUE));
        assertSucceeded(rig.put("vertx/shop/members/a", "10"));
        assertSucceeded(rig.put("unknown", null));
        IntStream.range(0, 100).forEach(i -> assertSucceeded(rig.put("old" + i, null)));
        assertThat(fill("new")).as("in the room that the deletes made").isBetween(50, 100);
    }

    @Test
    void neither_a_small_store_nor_a_suspicion_refuses_anything() {
        pressure = Heap.Pressure.HIGH;
        IntStream.range(0, 90).forEach(i -> assertSucceeded(rig.put("k" + i, VALUE)));
        assertThat(heapChecks).as("checks, which may force a collection").isZero();

        pressure = Heap.Pressure.SUSPECTED;
        assertThat(fill("new")).isEqualTo(300);
    }

    @Test
    void the_reserve_is_bounded_and_keeps_its_last_part_for_members() {
        fillHeap();

        int locks = fill("lock:shop/");
        int subscriptions = fill("vertx/shop/subscriptions/a/");
        int members = fill("vertx/shop/members/");

        assertThat(IntStream.of(locks, subscriptions, members)).allMatch(keys -> keys > 10);
        assertThat(locks + subscriptions + members).isLessThan(125);
    }

    @Test
    void purged_keys_return_their_part_of_the_reserve() {
        fillHeap();
        fill("vertx/shop/subscriptions/a/");
        int members = fill("vertx/shop/members/a");

        rig.engine.removeAll(IntStream.range(0, members)
                .mapToObj(i -> rig.storedRecord("vertx/shop/members/a" + i))
                .toList());

        assertThat(fill("vertx/shop/members/b")).isBetween(members - 1, members);
    }

    @Test
    void a_store_far_beyond_a_new_limit_recovers_and_lets_a_member_join() {
        fill("old");

        rig = StorageRig.start(disk.afterKill(), StorageRig.with(MEMORY.limitedTo(100_000)), rig.journal)
                .assertOpened();

        assertThat(rig.engine.store().liveKeys()).isEqualTo(300);
        assertThat(assertFailed(rig.put("new", "v"))).hasMessageContaining("storage.memoryBytes");
        assertSucceeded(rig.put("old0", VALUE), "a renewal by a new actor");
        assertSucceeded(rig.put("vertx/shop/members", VALUE));
    }
}
