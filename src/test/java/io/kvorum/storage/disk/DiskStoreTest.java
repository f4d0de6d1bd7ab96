package io.kvorum.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.port.DiskFullException;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RangeKeys;
import io.kvorum.ring.Ring;
import io.kvorum.ring.Sections;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.storage.table.Prefetcher;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.table.Walk;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualBackground;
import io.kvorum.testing.Rings;
import io.kvorum.testing.SimTable;
import io.kvorum.testing.SimTables;
import io.kvorum.testing.Versions;
import io.kvorum.testing.WholeSections;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.StoredLevels;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskStoreTest {
    private static final int MANY = 2 * Slice.MAX_ROWS;

    private final FaultyDisk disk = new FaultyDisk();
    private final SimTables tables = new SimTables(disk, new Random(1));
    private final ManualBackground readers = new ManualBackground();
    private SimTable table;
    private DiskStore store;

    @BeforeEach
    void create() throws IOException {
        table = tables.create(1);
        store = DiskStore.create(1, table, "a", readers);
    }

    private static List<Record> records(int count, String actor, String text) {
        return IntStream.range(0, count)
                .mapToObj(i -> Versions.first("k" + i, actor, 5, text))
                .toList();
    }

    private List<String> adjacent(long maxBytes, String... keys) throws IOException {
        return new KeyRun(List.of(keys), maxBytes)
                .records(table).stream().map(Record::key).toList();
    }

    @Test
    void ascending_records_are_merged_with_one_that_is_stored_among_them() {
        List<Record> ascending = records(200, "a", "old").subList(100, 200);
        Record newer = Versions.first("k199", "b", 9, "new");
        store.put(newer);
        assertThat(store.get("k100")).isNull();

        store.mergeAll(ascending.subList(0, 50), ConflictPolicy.LWW);
        store.mergeAll(ascending.subList(50, 100), ConflictPolicy.LWW);

        assertThat(store.size()).isEqualTo(100);
        assertThat(store.get("k100")).isEqualTo(ascending.get(0));
        assertThat(store.get("k199").versioned().values())
                .isEqualTo(newer.versioned().values());
    }

    @Test
    void adjacent_records_are_read_without_passing_many_others_or_their_limit() throws IOException {
        store.putAll(records(1_000, "a", "v"));
        assertThat(adjacent(Long.MAX_VALUE, "j", "k0", "k0x", "k10", "k100x")).containsExactly("k0", "k10");
        assertThat(adjacent(1, "k0", "k1")).containsExactly("k0");

        long before = table.rowsRead();
        assertThat(adjacent(Long.MAX_VALUE, "k0", "k5", "k5x", "k999")).containsExactly("k0", "k5", "k999");
        assertThat(table.rowsRead() - before).isLessThan(100);
    }

    @Test
    void adjacent_records_end_before_the_one_that_exceeds_their_limit() throws IOException {
        store.putAll(records(1_000, "a", "v"));
        int two = store.find("k0").length() + store.find("k1").length();

        assertThat(adjacent(two)).isEmpty();
        assertThat(adjacent(two, "k0", "k1", "k10", "k100")).containsExactly("k0", "k1");
        assertThat(adjacent(two, "k0", "k1", "k5", "k9")).containsExactly("k0", "k1");
        assertThat(adjacent(two - 1, "j", "k0", "k1")).containsExactly("k0");
    }

    @Test
    void small_records_are_read_without_the_large_ones_between_them() throws IOException {
        String large = "v".repeat(100_000);
        List<String> keys = IntStream.range(100, 100 + Prefetcher.MIN_SCANNED_KEYS)
                .mapToObj(i -> "k" + i)
                .toList();
        store.putAll(keys.stream()
                .flatMap(key -> Stream.of(Versions.first(key, "a", 5, "v"), Versions.first(key + "/", "a", 5, large)))
                .toList());

        long before = table.bytesRead();
        assertThat(adjacent(Long.MAX_VALUE, keys.toArray(String[]::new))).isEqualTo(keys);
        assertThat(table.bytesRead() - before).as("a list").isLessThan(2L * large.length());

        before = table.bytesRead();
        new KeyRun(keys, Long.MAX_VALUE).read(table);
        assertThat(table.bytesRead() - before).as("a prefetch").isLessThan(2L * large.length());
    }

    private long rowsReadBy(Runnable reads) {
        long before = table.rowsRead();
        reads.run();
        return table.rowsRead() - before;
    }

    @Test
    void answers_as_the_memory_store_does_also_while_the_disk_is_full() throws IOException {
        StoreContract contract = new StoreContract(store, new Random(1));
        for (int round = 0; round < 20; round++) {
            contract.changeAndCompare();
            disk.setCapacity(0);
            assertThatThrownBy(table::flush).isInstanceOf(DiskFullException.class);
            contract.changeAndCompare();
            assertThatThrownBy(() -> store.markCheckpoint(2)).isInstanceOf(DiskFullException.class);
            disk.setCapacity(Long.MAX_VALUE);
            assertThat(store.retry()).isTrue();
            if (round == 8) {
                contract.upgrade();
            }
        }
    }

    @Test
    void digests_take_in_what_changes_while_they_are_read() {
        Store memory = new MemoryStore(1, StorageRig.settings().memory());
        store.putAll(records(MANY, "a", "v"));
        assertThat(store.digests(WholeSections.ALL)).isNull();

        store.putAll(records(MANY, "b", "w"));
        memory.putAll(records(MANY, "b", "w"));

        assertThat(StoreContract.digests(store)).isEqualTo(StoreContract.digests(memory));
    }

    @Test
    void both_engines_divide_their_digests_at_the_borders_of_each_new_ring() {
        Store memory = new MemoryStore(1, StorageRig.settings().memory());
        List<String> nodes = List.of("node1", "node2", "node3", "node4", "node5", "node6");
        for (int members = 5; members <= 6; members++) {
            Ring ring = Rings.of(1, nodes.subList(0, members), 2_000);
            Buckets shared = Sections.within(ring.rangesOf("node1").within(ring.rangesOf("node2")));
            for (Store engine : List.of(store, memory)) {
                engine.putAll(records(MANY, "a" + members, "v"));
                engine.divideDigestsAt(Sections.borders(ring, "node1"));
                assertThat(engine.digests(shared)).isNull();
                engine.putAll(records(MANY, "b" + members, "w"));
                StoreContract.digests(engine);

                engine.divideDigestsAt(Sections.borders(ring, "node1"));

                assertThat(engine.digests(shared)).isEqualTo(scanned(engine, shared));
            }
        }
    }

    private static long[] scanned(Store engine, Buckets buckets) {
        long[] digests = new long[buckets.count()];
        Walk walk = engine.walk(new Selection(new RangeKeys(buckets.ranges(), key -> true), false, 0));
        boolean hasMore = true;
        while (hasMore) {
            hasMore = walk.nextHashes((position, hash) -> digests[buckets.at(position)] ^= hash);
        }
        return digests;
    }

    @Test
    void indexes_spare_walks_and_lists_the_records_that_they_do_not_want() {
        store.putAll(records(1_000, "a", null));
        store.put(Versions.first("live", "a", 5, "v"));
        BitSet section = new BitSet();
        section.set(Sections.of("live"));

        long read = rowsReadBy(() -> {
            assertThat(store.list("", null, null, 10, 100, 9).get().keys()).hasSize(1);
            assertThat(StoreContract.walked(
                            store, new Selection(new RangeKeys(Sections.ranges(section), "live"::equals), false, 0), 9))
                    .containsExactly("live");
            assertThat(StoreContract.walked(store, new Selection(key -> true, true, 0), 9))
                    .isEmpty();
            assertThat(StoreContract.walked(store, new Selection(key -> true, false, 5), 9))
                    .isEmpty();
        });

        assertThat(read).isLessThan(10);
    }

    @Test
    void hashes_of_ranges_cost_one_row_each_over_many_slices() {
        List<Record> records = records(3 * MANY, "a", "v");
        store.putAll(records);
        KeyRanges ranges = KeyRanges.parse("7-1000000000,2000000000-4294967296");
        long inRanges =
                records.stream().filter(record -> ranges.contains(record.key())).count();

        assertThat(rowsReadBy(
                        () -> assertThat(StoreContract.hashes(store, ranges)).hasSize((int) inRanges)))
                .isEqualTo(inRanges);
    }

    @Test
    void a_slice_is_bounded_by_rows_and_bytes_although_it_shows_nothing() {
        Selection nothing = new Selection(key -> false, false, 0);
        store.putAll(records(MANY, "a", "v"));
        assertThat(rowsReadBy(() -> store.walk(nothing).next(0, record -> true)))
                .isBetween(1L, (long) Slice.MAX_ROWS);

        store.putAll(records(2, "a", "v".repeat(Slice.MAX_BYTES / 2)));
        assertThat(rowsReadBy(() -> store.walk(nothing).next(0, record -> true)))
                .isEqualTo(2);
    }

    @Test
    void a_reader_makes_the_reads_of_a_slice_first_and_the_slice_shows_what_changed_since() {
        store.putAll(records(10, "a", "old"));
        Walk walk = store.walk(Selection.ALL);
        List<Record> shown = new ArrayList<>();

        assertThat(rowsReadBy(() -> walk.prefetch(() -> {}))).isZero();
        assertThat(rowsReadBy(readers::runOne)).isEqualTo(10);
        store.putAll(records(10, "b", "new"));
        walk.next(0, record -> shown.add(record.record()));

        assertThat(shown).isEqualTo(records(10, "b", "new"));
    }

    @Test
    void a_start_knows_the_totals_from_four_rows() throws IOException {
        store.putAll(records(10, "a", "v"));
        store.putAll(records(3, "b", null));
        store.markCheckpoint(7);
        table.flush();

        DiskStore again = DiskStore.open(1, tables.open(1), "a", readers, 7);

        assertThat(tables.latest().rowsRead()).isEqualTo(4);
        assertThat(again)
                .extracting(
                        Store::size, Store::liveKeys, Store::bytes, DiskStore::actorCounter, DiskStore::maxTimestamp)
                .containsExactly(10, 7, store.bytes(), 1L, HybridTimestamp.ofMillis(5));
        assertThat(DiskStore.open(1, tables.open(1), "c", readers, 7).actorCounter())
                .isZero();
    }

    @Test
    void an_upgrade_resumes_after_a_restart_and_then_lists_and_purges_read_no_values() throws IOException {
        store.putAll(IntStream.range(0, 1_000)
                .mapToObj(i -> Versions.expiring("k" + i, "a", 5, "v", 9_000))
                .toList());
        ListedPage listed = store.list("", null, null, 1_000, 100_000, 9).get();
        store.useLevel(StoredLevels.PURGE_HORIZON - 1);
        assertThat(store.isUpgrading()).isFalse();
        store.useLevel(StoredLevels.PURGE_HORIZON);
        store.upgradeSlice();
        table.flush();

        table = tables.open(1);
        store = DiskStore.open(1, table, "a", readers, 0);
        assertThat(store.isUpgrading()).isTrue();
        assertThat(store.list("", null, null, 1_000, 100_000, 9).get()).isEqualTo(listed);
        while (store.isUpgrading()) {
            store.upgradeSlice();
        }

        table.damage(Rows::isRecord);
        assertThat(store.list("", null, null, 1_000, 100_000, 9).get()).isEqualTo(listed);
        assertThat(rowsReadBy(() -> StoreContract.walked(store, new Selection(key -> true, false, 8), 9)))
                .isZero();
    }
}
