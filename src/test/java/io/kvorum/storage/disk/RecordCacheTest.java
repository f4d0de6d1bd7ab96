package io.kvorum.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Background;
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
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecordCacheTest {
    private static final int KEYS = 30;

    /** Of reads that have been made, but of which the store has not heard yet. */
    private final List<Runnable> callbacks = new ArrayList<>();

    private SimTable table;
    private DiskStore store;

    @BeforeEach
    void create() throws IOException {
        table = new SimTables(new FaultyDisk(), new Random(1)).create(1);
        store = DiskStore.create(1, table, "a", new Background() {
            @Override
            public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
                new InlineBackground().run(work, result -> callbacks.add(() -> succeeded.accept(result)), failed);
            }
        });
    }

    private void endReads() {
        callbacks.forEach(Runnable::run);
        callbacks.clear();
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

    @Test
    void a_record_too_large_to_be_cached_does_not_leave_the_former_one_there() {
        Record large = Versions.first("k", "b", 6, "v".repeat(Record.SMALL_BYTES));
        store.put(Versions.first("k", "a", 5, "v"));

        store.put(large);

        assertThat(store.get("k")).isEqualTo(large);
    }
}
