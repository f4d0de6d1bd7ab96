package io.kvorum.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.Directory;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RangeKeys;
import io.kvorum.ring.Sections;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.journal.Journal;
import io.kvorum.storage.journal.KeyFilter;
import io.kvorum.storage.table.Expired;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Store;
import io.kvorum.storage.table.StoredRecord;
import io.kvorum.storage.table.Walk;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.Versions;
import io.kvorum.testing.WholeSections;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Level;
import io.kvorum.version.RandomRecords;
import io.kvorum.version.Record;
import io.kvorum.version.RecordDigest;
import io.kvorum.version.Versioned;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A {@link DiskStore} must answer exactly as a {@link MemoryStore} does, because a cluster may mix them. */
public final class StoreContract {
    private static final int TIMES = 7_000;

    private final Random random;
    private final DiskStore disk;
    private final Store memory = new MemoryStore(1, StorageRig.settings().memory());
    private final Map<Store, Journal> journals = new HashMap<>();
    private final List<String> keys;
    private boolean isUpgraded;

    /** @param disk empty */
    public StoreContract(DiskStore disk, Random random) {
        this.disk = disk;
        this.random = random;
        this.keys = Stream.generate(
                        () -> "k" + random.nextInt(3) + "/".repeat(random.nextInt(2)) + RandomRecords.text(random, 2))
                .limit(80)
                .toList();
        for (Store store : List.of(disk, memory)) {
            Journal journal = new Journal(1 << 24, new ManualClock(), node -> {});
            journal.subscribe("follower", new KeyFilter("k1", false));
            store.keepJournal(journal);
            journals.put(store, journal);
        }
    }

    /** Upgrades the table's indexes while its records change. */
    public void upgrade() throws IOException {
        disk.useLevel(Level.OLDEST.number());
        while (disk.isUpgrading()) {
            IntStream.range(0, 10).forEach(i -> change());
            disk.upgradeSlice();
        }
        isUpgraded = true;
    }

    /** Makes the same random changes in both, and then asks both everything. */
    public void changeAndCompare() {
        for (int i = 0; i < 20; i++) {
            change();
        }
        long now = random.nextInt(TIMES);
        String key = key();
        agree(store -> List.of(store.size(), store.liveKeys(), store.bytes(), store.removedBytes()));
        agree(store -> keys.stream().map(any -> facts(store, any, now)).toList());
        agree(store -> journals.get(store).poll("follower", 0));
        agree(StoreContract::digests);
        for (Expired kind : Expired.values()) {
            List<String> due = keys.stream()
                    .distinct()
                    .filter(any -> memory.get(any) != null
                            && kind.dueMillis(memory.get(any).versioned()) <= now)
                    .sorted()
                    .toList();
            assertThat(expired(memory, kind, now)).isEqualTo(due);
            if (isUpgraded || kind == Expired.RECORDS || kind == Expired.RESERVED_KEYS) {
                assertThat(expired(disk, kind, now)).isEqualTo(due);
            }
        }
        BitSet sections = new BitSet();
        keys.stream().filter(any -> random.nextBoolean()).forEach(any -> sections.set(Sections.of(any)));
        sections.set(Sections.COUNT - 1 - random.nextInt(3_000), Sections.COUNT);
        agree(store -> hashes(store, Sections.ranges(sections)));
        for (Selection selection : List.of(
                Selection.ALL,
                new Selection(any -> true, true, 0),
                new Selection(any -> !any.equals(key), false, 1 + random.nextInt(TIMES)),
                new Selection(new RangeKeys(Sections.ranges(sections), any -> !any.equals(key)), false, 0))) {
            // An upgraded table leaves expired values to the sweep, and shows them as tombstones only afterwards.
            agree(store -> walked(store, selection, isUpgraded ? 0 : now));
        }
        for (int i = 0; i < 8; i++) {
            String prefix = key.substring(0, random.nextInt(3));
            Directory directory = random.nextBoolean() ? new Directory(prefix, "/") : null;
            String after = random.nextBoolean() ? key() : null;
            int maxKeys = 1 + random.nextInt(30);
            int maxBytes = random.nextInt(200);
            agree(store -> finished(store.list(prefix, directory, after, maxKeys, maxBytes, now)));
        }
    }

    private void agree(Function<Store, Object> question) {
        assertThat(question.apply(disk)).isEqualTo(question.apply(memory));
    }

    private String key() {
        return keys.get(random.nextInt(keys.size()));
    }

    private void change() {
        String key = key();
        if (random.nextInt(3) == 0 && memory.get(key) != null && !disk.isFull()) {
            RecordDigest digest = random.nextInt(4) == 0
                    ? new RecordDigest(1, 2)
                    : memory.find(key).digest();
            agree(store -> store.remove(key, digest));
        } else {
            List<Record> batch = List.of(record(key), record(key()), record(key));
            disk.putAll(batch);
            memory.putAll(batch);
        }
    }

    private Record record(String key) {
        int millis = 1 + random.nextInt(TIMES / 2);
        Versioned state =
                switch (random.nextInt(4)) {
                    case 0 ->
                        Versions.expiring(key, "a", millis, "v", 1 + random.nextInt(TIMES / 2))
                                .versioned();
                    case 1 ->
                        Versions.first(key, "b", millis, random.nextBoolean() ? null : "v")
                                .versioned();
                    default -> RandomRecords.versioned(random);
                };
        return Record.of(key, random.nextInt(3) == 0 ? state.promising(HybridTimestamp.ofMillis(millis)) : state);
    }

    private static List<Object> facts(Store store, String key, long now) {
        StoredRecord held = store.find(key);
        return held == null
                ? List.of(store.fingerprint(key, now))
                : List.of(
                        store.fingerprint(key, now),
                        held.record(),
                        held.digest(),
                        held.length(),
                        held.timestamp(),
                        held.hasValueAt(now),
                        held.isReserved());
    }

    static long[] digests(Store store) {
        return finished(() -> store.digests(WholeSections.ALL));
    }

    private static <T> T finished(Supplier<T> steps) {
        return Stream.generate(steps).filter(Objects::nonNull).findFirst().orElseThrow();
    }

    private List<String> expired(Store store, Expired kind, long now) {
        List<String> shown = new ArrayList<>();
        String cursor = null;
        do {
            cursor = store.expired(
                    kind, cursor, now, key -> true, record -> shown.add(record.key()) && random.nextBoolean());
        } while (cursor != null);
        return shown.stream().sorted().toList();
    }

    static List<String> walked(Store store, Selection selection, long now) {
        List<String> shown = new ArrayList<>();
        Walk walk = store.walk(selection);
        boolean hasMore = true;
        while (hasMore) {
            Walk original = walk;
            walk = original.copy();
            original.next(now, record -> false);
            hasMore = walk.next(now, record -> shown.add(record.key()) && shown.size() % 3 != 0);
        }
        return shown.stream().sorted().toList();
    }

    static List<String> hashes(Store store, KeyRanges ranges) {
        List<String> shown = new ArrayList<>();
        Walk walk = store.walk(new Selection(new RangeKeys(ranges, key -> true), false, 0));
        boolean hasMore = true;
        while (hasMore) {
            hasMore = walk.nextHashes((position, hash) -> shown.add(position + " " + hash));
        }
        return shown.stream().sorted().toList();
    }
}
