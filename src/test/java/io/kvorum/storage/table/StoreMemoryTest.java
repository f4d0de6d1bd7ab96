package io.kvorum.storage.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.kvorum.storage.StorageRig;
import io.kvorum.storage.snapshot.SnapshotWriter;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.FastLineBuffer;
import io.kvorum.version.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records that replace one another leave gaps, and other records move into them. */
@Tag("medium")
class StoreMemoryTest {
    private static final int KEYS = 3_000;
    /** What the gaps of a small store may take, the slab that takes records, and the one that they move from. */
    private static final long SPARE = 4L << 20;

    private static final long NOW = 1_800_000_000_000L;

    private final MemoryStore store = new MemoryStore(1, StorageRig.settings().memory());
    private final Map<String, Record> model = new HashMap<>();

    /** Mostly small, some beyond what shares its memory with others. */
    private Record putAny(Random random) {
        int length = random.nextInt(100) == 0 ? random.nextInt(100_000) : random.nextInt(1_500);
        String value = String.valueOf((char) ('a' + random.nextInt(26))).repeat(length);
        return put("k" + random.nextInt(KEYS), random.nextInt(1_000_000), value);
    }

    private Record put(String key, long millis, String value) {
        Record record = Versions.first(key, "node1@a", millis, value);
        store.put(record);
        model.put(key, record);
        return record;
    }

    private long lineBytes() {
        return model.values().stream().mapToLong(record -> record.line().length).sum();
    }

    @Test
    void what_is_held_is_what_was_put_last_wherever_it_was_moved() {
        Random random = new Random(Seeds.seed());
        for (int i = 0; i < 40_000; i++) {
            putAny(random);
        }
        assertThat(store.size()).isEqualTo(model.size());
        model.forEach((key, record) -> assertThat(store.get(key)).isEqualTo(record));
    }

    @Test
    @Tag("long")
    void a_heap_of_any_regions_holds_what_was_put_last() {
        Seeds.forEach(5, (random, i) -> {
            int region = (1 << 20) << i;
            MemoryStore some = new MemoryStore(random.nextLong() >>> 1, new MemorySettings(Long.MAX_VALUE, 0, region));
            Map<String, Record> last = new HashMap<>();
            for (int put = 0; put < 30_000; put++) {
                String value = "v".repeat(random.nextInt(2_000));
                Record record = Versions.first("k" + random.nextInt(20_000), "node1@a", put, value);
                some.put(record);
                last.put(record.key(), record);
            }
            last.forEach((key, record) -> assertThat(some.get(key)).isEqualTo(record));
        });
    }

    /** A record takes less than its line. */
    @Test
    @Tag("long")
    void however_often_records_are_replaced_the_gaps_stay_a_quarter_of_the_memory() {
        Random random = new Random(Seeds.seed());
        for (int i = 0; i < 60_000; i++) {
            putAny(random);
            if (i % 1_000 == 0) {
                assertThat(store.memory()).isLessThan(lineBytes() * 4 / 3 + SPARE);
            }
        }
    }

    private void putFirst(String key, long millis) {
        store.put(Versions.first(key, "node1@a", millis, "v".repeat(1_000)));
    }

    private void delete(String key, long millis) {
        store.put(Versions.first(key, "node1@a", millis, null));
    }

    /** What a delete leaves takes a small part of what it frees. */
    @Test
    @Tag("long")
    void however_many_records_are_deleted_the_gaps_stay_a_quarter_of_the_memory() {
        Random random = new Random(Seeds.seed());
        List<String> held = new ArrayList<>();
        for (int i = 0; i < 60_000; i++) {
            held.add("k" + i);
            putFirst("k" + i, i);
            if (i >= 10_000) {
                int any = random.nextInt(held.size());
                delete(held.set(any, held.get(held.size() - 1)), i);
                held.remove(held.size() - 1);
            }
            assertThat(store.memory()).isLessThan(store.claimedMemory() + SPARE);
        }
    }

    @Test
    void what_was_deleted_makes_room_for_what_comes() {
        for (int i = 0; i < 30_000; i++) {
            putFirst("k" + i, i);
        }
        for (int i = 0; i < 30_000; i++) {
            if (i % 10 != 0) {
                delete("k" + i, 30_000 + i);
            }
            assertThat(store.memory()).isLessThan(store.claimedMemory() + SPARE);
        }
    }

    @Test
    void what_was_removed_takes_no_memory() {
        Random random = new Random(Seeds.seed());
        for (int i = 0; i < 20_000; i++) {
            putAny(random);
        }
        for (String key : Set.copyOf(model.keySet())) {
            store.remove(key, store.find(key).digest());
            model.remove(key);
            assertThat(store.memory()).isLessThan(store.claimedMemory() + SPARE);
            if (model.size() % 500 == 0) {
                model.forEach((left, record) -> assertThat(store.get(left)).isEqualTo(record));
            }
        }
        assertThat(store.size()).isZero();
        assertThat(store.memory()).isLessThan(SPARE);
    }

    @Test
    void a_store_that_only_grows_has_no_gaps() {
        for (int i = 0; i < 20_000; i++) {
            put("key" + i, i, "v".repeat(200));
        }
        assertThat(store.memory()).isLessThan(lineBytes());
    }

    @Test
    void the_memory_of_a_large_record_goes_when_it_is_replaced() {
        put("k", 1, "v".repeat(1 << 20));
        long before = store.memory();
        put("k", 2, "v");
        assertThat(before).isGreaterThan(1 << 20);
        assertThat(store.memory()).isLessThan(1_000);
    }

    /** What takes more than half of a region has whole ones, and a value of the usual limit is a little more than one. */
    @Test
    void a_large_record_counts_with_what_the_heap_gives_to_it() {
        long region = 1 << 20;
        Map<Integer, Long> taken = Map.of(1 << 20, 2 * region, 600_000, region, 500_000, region / 2);
        taken.forEach((length, bytes) -> {
            MemoryStore some = new MemoryStore(1, new MemorySettings(Long.MAX_VALUE, 0, (int) region));
            some.put(Versions.first("k", "node1@a", 1, "v".repeat(length)));
            assertThat(some.memory()).isEqualTo(bytes);
            some.put(Versions.first("k", "node1@a", 2, "v"));
            assertThat(some.memory()).isLessThan(1_000);
        });
    }

    @Test
    void no_gaps_are_reckoned_with_beside_large_records() {
        put("k", 1, "v".repeat(1 << 20));
        assertThat(store.claimedMemory()).isBetween(1L << 20, (1L << 20) + 1_000);
    }

    @Test
    void a_record_of_the_same_size_takes_no_memory_beside_the_one_that_it_replaces() {
        for (int i = 0; i < KEYS; i++) {
            put("k" + i, NOW + i, "v".repeat(1_000));
        }
        long before = store.memory();
        for (int i = 0; i < 20 * KEYS; i++) {
            put("k" + i % KEYS, NOW + i, "w".repeat(1_000));
        }
        assertThat(store.memory()).isEqualTo(before);
        model.forEach((key, record) -> assertThat(store.get(key)).isEqualTo(record));
    }

    @Test
    void a_record_that_was_found_is_not_read_after_another_one_may_have_taken_its_place() {
        Record first = put("k", 1, "v");
        StoredRecord found = store.find("k");
        assertThat(found.record()).isEqualTo(first);
        put("k", 2, "w");
        assertThat(found.key()).isEqualTo("k");
        assertThatIllegalStateException().isThrownBy(found::record);
        assertThatIllegalStateException().isThrownBy(found::line);
        assertThatIllegalStateException().isThrownBy(found::length);
        assertThatIllegalStateException().isThrownBy(found::digest);
    }

    /** A snapshot puts it into words on another thread, and takes no copy of what is large. */
    @Test
    void a_large_record_that_a_walk_has_shown_stays_what_it_was() {
        String before = new String(put("k", NOW, "v".repeat(100_000)).line(), UTF_8);
        List<Packed> shown = SnapshotWriter.slice(store.packed());
        put("k", NOW + 1, "w".repeat(100_000));
        FastLineBuffer lines = new FastLineBuffer();
        store.lines(shown, lines);
        assertThat(UTF_8.decode(lines.lines()).toString().strip()).isEqualTo(before);
    }

    @Test
    void a_walk_shows_every_key_once_with_a_record_that_it_had_while_others_move() {
        Random random = new Random(Seeds.seed());
        for (int i = 0; i < 20_000; i++) {
            putAny(random);
        }
        Map<String, List<Record>> had = new HashMap<>();
        model.forEach((key, record) -> had.put(key, new ArrayList<>(List.of(record))));
        Set<String> before = Set.copyOf(model.keySet());
        Iterator<StoredRecord> walk = store.records();
        Set<String> seen = new HashSet<>();
        while (walk.hasNext()) {
            for (int i = 0; i < 10; i++) {
                Record put = putAny(random);
                had.computeIfAbsent(put.key(), any -> new ArrayList<>()).add(put);
            }
            Record next = walk.next().record();
            assertThat(seen.add(next.key())).isTrue();
            assertThat(had.get(next.key())).contains(next);
        }
        assertThat(seen).containsAll(before);
    }
}
