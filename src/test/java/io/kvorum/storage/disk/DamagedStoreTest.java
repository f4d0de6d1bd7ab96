package io.kvorum.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.RangeKeys;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Walk;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.InlineBackground;
import io.kvorum.testing.SimTable;
import io.kvorum.testing.SimTables;
import io.kvorum.testing.Versions;
import io.kvorum.testing.WholeSections;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scans a store in which some rows cannot be read. */
class DamagedStoreTest {
    private static final List<String> KEYS =
            IntStream.range(0, 1_500).mapToObj(i -> "k" + i).toList();

    private SimTable table;
    private DiskStore store;

    @BeforeEach
    void fill() throws IOException {
        table = new SimTables(new FaultyDisk(), new Random(1)).create(1);
        store = DiskStore.create(1, table, "a", new InlineBackground());
        store.putAll(KEYS.stream().map(key -> Versions.first(key, "a", 5, "v")).toList());
    }

    private void damage(String kinds, String keyEnding) {
        table.damage(row -> kinds.indexOf(row[0]) >= 0 && Rows.keyOf(row).endsWith(keyEnding));
    }

    @ParameterizedTest
    @CsvSource({
        "r, 777, false, 1",
        "r, 777, true, 1",
        "h, 777, false, 0",
        "h, 777, true, 2",
        "rh, 77, false, 30",
        "r, 7, false, 150",
        "rh, 7, false, 1500",
        "r, '', false, 1500"
    })
    void each_key_is_visited_or_named_unreadable(String kinds, String keyEnding, boolean byIndex, int maxUnreadable) {
        damage(kinds, keyEnding);
        Selection all = byIndex ? new Selection(new RangeKeys(KeyRanges.ALL, key -> true), false, 0) : Selection.ALL;
        Walk walk = store.walk(all).skippingDamage();
        Set<String> missed = new HashSet<>(KEYS);

        while (walk.next(0, record -> missed.remove(record.key()) && missed.size() % 100 != 0)) {
            walk = walk.copy();
        }

        KeyRanges unreadable = walk.unreadable();
        assertThat(missed).allMatch(unreadable::contains);
        assertThat(KEYS.stream().filter(unreadable::contains)).hasSizeLessThanOrEqualTo(maxUnreadable);
    }

    @Test
    void no_hash_counts_twice_when_a_failed_slice_is_read_again() throws IOException {
        long[] expected =
                DiskStore.open(1, table, "a", new InlineBackground(), 0).digests(WholeSections.ALL);
        Walk walk = store.walk(Selection.ALL);
        List<Long> hashes = new ArrayList<>();
        damage("h", "777");
        assertThatThrownBy(() -> store.digests(WholeSections.ALL)).isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> walk.nextHashes((position, hash) -> hashes.add(hash)))
                .isInstanceOf(UncheckedIOException.class);

        table.damage(row -> false);

        assertThat(store.digests(WholeSections.ALL)).isNotNull().isEqualTo(expected);
        assertThat(walk.nextHashes((position, hash) -> hashes.add(hash))).isFalse();
        assertThat(hashes).hasSameSizeAs(KEYS);
    }
}
