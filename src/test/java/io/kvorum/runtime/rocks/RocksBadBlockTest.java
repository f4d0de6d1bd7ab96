package io.kvorum.runtime.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import io.kvorum.storage.disk.DiskStore;
import io.kvorum.storage.table.Selection;
import io.kvorum.storage.table.Walk;
import io.kvorum.testing.InlineBackground;
import io.kvorum.testing.Versions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Env;
import org.rocksdb.OptionsUtil;

/** Flips bits in the files of a real table. */
class RocksBadBlockTest {
    private static final List<String> KEYS =
            IntStream.range(0, 2_000).mapToObj(i -> "k" + i).toList();
    private static final int MAX_KEYS_OF_BLOCK = 40;
    private static final int FLUSHES_UNTIL_BEHIND = 20;

    @TempDir
    Path directory;

    private RocksTables tables;
    private Path file;

    @BeforeEach
    void fill() throws IOException {
        tables = new RocksTables(directory, 16 << 20);
        DiskStore store = DiskStore.create(1, tables.create(1), "a", new InlineBackground());
        Random random = new Random(1);
        byte[] value = new byte[100];
        for (String key : KEYS) {
            random.nextBytes(value);
            store.put(Versions.first(key, "a", 1, HexFormat.of().formatHex(value)));
        }
        store.table().flush();
        file = ((RocksFile) tables.files(1).get(0)).file();
    }

    @AfterEach
    void close() {
        tables.close();
    }

    private DiskStore restart() throws IOException {
        tables.close();
        return DiskStore.open(1, tables.open(1), "a", new InlineBackground(), 0);
    }

    private void flip(long offset) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(offset);
            int flipped = open.read() ^ 4;
            open.seek(offset);
            open.write(flipped);
        }
    }

    @Test
    void a_scan_seeks_past_each_bad_block_and_names_exactly_its_keys() throws IOException {
        flip(Files.size(file) / 3);
        flip(Files.size(file) / 2);
        Walk walk = restart().walk(Selection.ALL).skippingDamage();
        List<String> seen = new ArrayList<>();

        while (walk.next(0, record -> seen.add(record.key()))) {
            walk = walk.copy();
        }

        assertThat(seen).as("no record needed a lookup in ring order").isSorted();
        assertThat(seen).hasSizeBetween(KEYS.size() - 2 * MAX_KEYS_OF_BLOCK, KEYS.size() - 2);
        KEYS.stream().filter(walk.unreadable()::contains).forEach(seen::add);
        assertThat(seen.stream().sorted().toList())
                .isEqualTo(KEYS.stream().sorted().toList());
    }

    /** The end of a file holds its filter, index and properties. */
    @Test
    void the_scrub_finds_a_flipped_bit_in_the_blocks_that_a_start_reads() throws IOException {
        Table table = restart().table();
        for (long fromEnd = 100; fromEnd < 12_000; fromEnd += 251) {
            flip(Files.size(file) - fromEnd);

            assertThatThrownBy(() -> table.verifyFile(file.getFileName().toString()), "%d from the end", fromEnd)
                    .isInstanceOfSatisfying(DamagedTableException.class, damage -> assertThat(damage.isIoError())
                            .isFalse());

            flip(Files.size(file) - fromEnd);
        }
    }

    private DiskStore afterFailedCompaction() throws IOException {
        flip(Files.size(file) / 2);
        DiskStore store = restart();
        store.put(Versions.first("before", "a", 1, "v"));
        assertThatThrownBy(store.table()::compact).isInstanceOf(DamagedTableException.class);
        return store;
    }

    @Test
    void writes_and_flushes_go_on_after_a_compaction_has_met_a_bad_block() throws Exception {
        DiskStore store = afterFailedCompaction();

        for (int i = 0; i < FLUSHES_UNTIL_BEHIND; i++) {
            store.put(Versions.first("after" + i, "a", 1, "v"));
            store.table().flush();
        }

        assertThat(store.table().compactionDamage()).isPresent();
        assertThat(store.table().isBehind()).isTrue();
        // Level 0 also fills up if a compaction is merely late, so only the options show that none will come.
        String options = OptionsUtil.getLatestOptionsFileName(file.getParent().toString(), Env.getDefault());
        assertThat(file.resolveSibling(options)).content().contains("disable_auto_compactions=true");
        assertThat(restart().size()).isEqualTo(KEYS.size() + 1 + FLUSHES_UNTIL_BEHIND);
    }

    @Test
    void reads_go_on_if_the_table_could_not_be_opened_again() throws IOException {
        DiskStore store = afterFailedCompaction();
        flip(Files.size(file) - 1);

        store.put(Versions.first("after", "a", 1, "v"));

        assertThat(store.retry()).isFalse();
        assertThat(store.get("k0")).isNotNull();
        assertThat(store.get("after")).isNotNull();
        assertThatThrownBy(() -> store.markCheckpoint(2)).isInstanceOf(DamagedTableException.class);
    }
}
