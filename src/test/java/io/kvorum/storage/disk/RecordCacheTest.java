package io.kvorum.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Background;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Walk;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.InlineBackground;
import io.kvorum.testing.SimTable;
import io.kvorum.testing.SimTables;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordCacheTest {
    private static final int KEYS = 30;

    /** Of reads that have been made, but of which the store has not heard yet. */
    private final List<Runnable> callbacks = new ArrayList<>();

    private SimTable table;
    private DiskStore store;

    @BeforeEach
    void create() throws IOException {
        table = new SimTables(new FaultyDisk(), new Random(1)).create(1);
        store = open();
    }

    private DiskStore open() {
        return DiskStore.create(1, table, "a", new Background() {
            @Override
            public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
                new InlineBackground().run(work, result -> callbacks.add(() -> succeeded.accept(result)), failed);
            }
        });
    }

    private void endReads() {
        List<Runnable> ended = List.copyOf(callbacks);
        callbacks.clear();
        ended.forEach(Runnable::run);
    }

    @Test
    void a_prefetched_write_reads_the_table_once() {
        for (int i = 0; i < 2 * KEYS; i++) {
            String key = "k" + i % KEYS;
            store.prefetcher().keys(List.of(key), () -> {
                store.get(key);
                store.put(Versions.first(key, "a", 5, "v"));
            });
            endReads();
        }

        assertThat(table.rowsRead()).isEqualTo(2 * KEYS);
    }

    @Test
    void a_prefetch_does_not_undo_a_change_that_overtook_it() {
        int overtaken = 0;
        for (int i = 0; i < KEYS; i++) {
            Record written = Versions.first("k" + i, "a", 5, "v");
            store.prefetcher().keys(List.of(written.key()), () -> {});
            store.put(written);
            overtaken += callbacks.size();
            endReads();

            assertThat(store.get(written.key())).isEqualTo(written);
        }
        assertThat(overtaken).isPositive();
    }

    @Test
    void after_many_cold_keys_the_cache_of_the_table_is_tried_rarely_until_it_has_one_again() {
        table.cacheIf(() -> false);
        assertThat(readsQueuedFor("cold")).isEqualTo(KEYS);

        table.cacheIf(() -> true);

        assertThat(readsQueuedFor("warm")).isBetween(1, 7);
    }

    private int readsQueuedFor(String prefix) {
        endReads();
        for (int i = 0; i < KEYS; i++) {
            store.prefetcher().keys(List.of(prefix + i), () -> {});
        }
        return callbacks.size();
    }

    private static List<String> keys(int count, int step) {
        return IntStream.range(0, count)
                .mapToObj(i -> "k" + (10_000 + i * step))
                .toList();
    }

    private void putAll(List<String> keys) {
        store.putAll(keys.stream().map(key -> Versions.first(key, "a", 5, "v")).toList());
    }

    @Test
    void new_keys_in_order_cost_one_scan_and_a_write_that_overtakes_it_stays() {
        table.setHeapCacheBytes(1 << 20);
        store = open();
        List<String> page = keys(300, 1);
        AtomicBoolean isWarm = new AtomicBoolean();

        store.prefetcher().keys(page, () -> isWarm.set(true));
        assertThat(callbacks).hasSize(1);
        putAll(page.subList(0, 299));
        endReads();
        assertThat(store.get(page.get(299))).isNull();
        while (!isWarm.get()) {
            endReads();
        }

        assertThat(page.subList(0, 299)).allMatch(key -> store.get(key) != null);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 50})
    void ascending_keys_get_their_own_records_however_far_apart_they_are(int step) {
        table.setHeapCacheBytes(1 << 20);
        store = open();
        List<String> held = keys(1_000, 2);
        putAll(held);
        List<String> asked = keys(60, step);

        store.prefetcher().keys(asked, () -> {});
        endReads();
        endReads();
        long read = table.rowsRead() - held.size();

        assertThat(asked).allMatch(key -> held.contains(key) == (store.get(key) != null));
        assertThat(table.rowsRead() - held.size())
                .as("nothing is left to the store")
                .isEqualTo(read);
        assertThat(read).isLessThan(100);
    }

    private List<String> sliceAfter(Runnable change) {
        Walk walk = store.walk(Selection.ALL);
        List<String> seen = new ArrayList<>();
        walk.prefetch(() -> walk.next(9, record -> seen.add(record.key())));
        change.run();
        endReads();
        return seen;
    }

    @Test
    void a_prefetched_slice_is_read_once_and_goes_on_where_its_visitor_stopped() {
        putAll(List.of("a", "b", "c"));
        long before = table.rowsRead();
        Walk walk = store.walk(Selection.ALL);
        List<String> seen = new ArrayList<>();

        walk.prefetch(() -> walk.next(9, record -> seen.add(record.key()) && seen.size() < 2));
        endReads();

        assertThat(table.rowsRead() - before).isEqualTo(3);
        assertThat(walk.next(9, record -> seen.add(record.key()))).isFalse();
        assertThat(seen).containsExactly("a", "b", "c");
    }

    @Test
    void a_prefetched_slice_shows_the_changes_that_overtook_it() {
        putAll(List.of("a", "c"));

        assertThat(sliceAfter(() -> putAll(List.of("b")))).containsExactly("a", "b", "c");
        assertThat(sliceAfter(() -> store.remove("c", store.find("c").digest())))
                .containsExactly("a", "b");

        putAll(keys(Slice.MAX_ROWS, 1));
        assertThat(sliceAfter(() -> putAll(List.of("z", "c")))).contains("c");
    }

    @Test
    void a_record_too_large_to_be_cached_does_not_leave_the_former_one_there() {
        Record large = Versions.first("k", "b", 6, "v".repeat(Record.SMALL_BYTES));
        store.put(Versions.first("k", "a", 5, "v"));

        store.put(large);

        assertThat(store.get("k")).isEqualTo(large);
    }
}
