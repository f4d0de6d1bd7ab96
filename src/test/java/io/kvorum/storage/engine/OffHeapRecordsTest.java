package io.kvorum.storage.engine;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Records that do not fit into their share of the heap lie beside it. */
class OffHeapRecordsTest {
    private static final long HEAP = 8 << 20;
    private static final long OFF_HEAP = 16 << 20;
    private static final MemorySettings MEMORY = new MemorySettings(HEAP, 0, 0, OFF_HEAP);
    /** The gaps that any store may have. */
    private static final long SPARE = 3 << 20;

    private final MemoryStore store = new MemoryStore(1, MEMORY);
    private final Map<String, Record> model = new HashMap<>();
    private long millis;

    private void put(String key, int length) {
        millis++;
        Record record = Versions.first(
                key, "node1@a", millis, String.valueOf(millis % 10).repeat(length));
        store.put(record);
        model.put(key, record);
    }

    private void fill(String prefix, int length) {
        for (int i = 0; i < 30_000 && store.claimedMemory() < HEAP; i++) {
            put(prefix + i, length);
        }
    }

    private void assertHoldsModel() {
        Map<String, Record> held = new HashMap<>();
        store.records().forEachRemaining(record -> held.put(record.key(), record.record()));
        assertThat(held).isEqualTo(model);
        model.forEach((key, record) -> assertThat(store.get(key)).isEqualTo(record));
    }

    @Test
    void records_stay_on_the_heap_while_they_fit() {
        for (int i = 0; i < 6_000; i++) {
            put("k" + i, 1_000);
        }
        assertThat(store.heapMemory()).isEqualTo(store.memory());
        assertThat(store.hasLeftHeap()).isFalse();
    }

    @Test
    @Tag("medium")
    void a_full_store_uses_both_memories_but_for_its_allowance_for_gaps() {
        fill("k", 1_000);

        assertThat(store.memory()).isBetween((HEAP + OFF_HEAP) * 9 / 10, (HEAP + OFF_HEAP) * 15 / 16);
        assertThat(store.heapMemory()).isLessThanOrEqualTo(HEAP);
        assertThat(store.hasLeftHeap()).isTrue();
        assertHoldsModel();
    }

    @Test
    @Tag("medium")
    void however_records_are_replaced_and_removed_they_are_found_and_keep_to_their_share_of_the_heap() {
        Random random = new Random(Seeds.seed());
        fill("k", 1_000);
        int keys = model.size();
        for (int i = 0; i < 40_000; i++) {
            String key = "k" + random.nextInt(keys);
            if (i % 50 == 0 && model.remove(key) != null) {
                store.remove(key, store.find(key).digest());
            } else {
                put(key, random.nextBoolean() ? 1_000 : 950 + random.nextInt(100));
            }
            assertThat(store.heapMemory()).isLessThan(HEAP + SPARE);
        }
        assertHoldsModel();
    }

    @Test
    void small_records_leave_the_heap_to_large_ones_which_cannot() {
        for (int i = 0; i < 6_000; i++) {
            put("small" + i, 1_000);
        }
        fill("large", 100_000);

        assertThat(store.memory()).isGreaterThan(HEAP + (5 << 20));
        assertThat(store.heapMemory()).isLessThan(HEAP + SPARE);
        assertHoldsModel();
    }

    @ParameterizedTest
    @CsvSource({"1000, 0", "0, 100000", "1000, 100000", "30000, 40000"})
    @Tag("medium")
    void the_used_memory_reaches_its_limit_exactly_when_writes_are_refused(int smallLength, int largeLength) {
        for (int i = 0; store.claimedMemory() < HEAP; i++) {
            assertThat(store.usedMemory()).isLessThan(store.memoryLimit());
            put("k" + i, largeLength > 0 && i % 10 == 0 ? largeLength : smallLength);
        }

        assertThat(store.usedMemory()).isBetween(store.memoryLimit(), store.memoryLimit() * 102 / 100);
    }

    @Test
    void the_limit_counts_memory_off_the_heap_as_far_as_records_like_the_present_ones_can_use_it() {
        // Only whole slabs count.
        assertThat(store.memoryLimit()).isBetween(HEAP + OFF_HEAP - MEMORY.slabBytes(), HEAP + OFF_HEAP);
        put("large", 100_000);
        assertThat(store.memoryLimit()).isEqualTo(HEAP);
        for (int i = 0; i < 100; i++) {
            put("small" + i, 1_000);
        }
        assertThat(store.memoryLimit()).isBetween(2 * HEAP, 2 * HEAP + HEAP / 10);
    }

    @Test
    void a_store_far_beyond_its_limit_takes_no_longer_record_for_a_value_of_the_same_length() {
        StorageSettings settings = StorageRig.with(new MemorySettings(100_000, 0, 0, OFF_HEAP));
        StorageRig rig =
                StorageRig.start(new FaultyDisk(), settings, new Journal()).assertOpened();
        assertSucceeded(rig.put("small", "v"));
        assertSucceeded(rig.put("large", "x".repeat(150_000)));
        Record ofAnotherActor =
                Versions.after(rig.storedRecord("small"), "node2@0123456789abcdef", rig.clock.wallMillis() + 1, "w");

        assertThatThrownBy(() -> rig.merge(ofAnotherActor)).hasMessageContaining("Give the node more memory");
        assertSucceeded(rig.put("small", "w"));
        assertSucceeded(rig.put("small", null));
    }
}
