package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import io.kvorum.port.Tables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The contract tests for {@link Table}. They run against RocksDB and {@link SimTable}, so that the two behave alike. */
public abstract class TableContract {
    /** A small alphabet for keys, whose signed and unsigned orders differ. */
    private static final byte[] KEY_BYTES = {0, 1, 127, -128, -1};

    /** Simulates a process crash, and returns the tables of the same directory as the next process finds them. */
    protected abstract Tables restart() throws IOException;

    private static byte[] randomKey(Random random) {
        byte[] key = new byte[1 + random.nextInt(3)];
        for (int i = 0; i < key.length; i++) {
            key[i] = KEY_BYTES[random.nextInt(KEY_BYTES.length)];
        }
        return key;
    }

    @Test
    void reads_and_resumed_scans_agree_with_a_sorted_map() throws IOException {
        Table table = restart().create(1);
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        Random random = new Random(1);
        for (int round = 1; round <= 300; round++) {
            List<Table.Row> batch = Stream.generate(() -> new Table.Row(
                            randomKey(random), random.nextInt(3) == 0 ? null : new byte[random.nextInt(9)]))
                    .limit(5)
                    .toList();
            table.apply(batch);
            batch.forEach(row -> model.compute(row.key(), (key, old) -> row.value()));
            if (round % 100 == 0) {
                table.flush();
            }
            byte[] from = randomKey(random);
            byte[] to = randomKey(random);
            List<byte[]> seen = new ArrayList<>();
            byte[] cursor = from;
            while (cursor != null) {
                cursor = table.scan(cursor, to, (key, value) -> {
                    assertThat(value).isEqualTo(model.get(key));
                    seen.add(key);
                    return random.nextInt(4) > 0;
                });
            }
            assertThat(table.get(from)).isEqualTo(model.get(from));
            assertThat(seen)
                    .containsExactlyElementsOf(
                            Arrays.compareUnsigned(from, to) < 0
                                    ? model.subMap(from, to).keySet()
                                    : Set.of());
        }
    }

    @Test
    void batches_are_atomic_and_flushed_ones_survive_a_restart() throws IOException {
        Table table = restart().create(1);
        byte[] one = {1};
        byte[] other = {2};
        for (byte batch = 1; batch <= 40; batch++) {
            table.apply(List.of(new Table.Row(one, new byte[] {batch}), new Table.Row(other, new byte[] {batch})));
            if (batch == 20) {
                table.flush();
            }
        }

        Table reopened = restart().open(1);

        assertThat(reopened.get(one)[0]).isGreaterThanOrEqualTo((byte) 20).isEqualTo(reopened.get(other)[0]);
    }

    @Test
    void a_table_that_was_deleted_or_set_aside_is_missing_and_never_opens_empty() throws IOException {
        Tables tables = restart();
        tables.create(10);
        tables.create(9);
        assertThat(tables.list()).containsExactly(9L, 10L);

        tables.delete(9);
        tables.setAside(10, ".damaged-1");

        assertThatThrownBy(() -> tables.open(9)).isInstanceOf(DamagedTableException.class);
        assertThat(tables.list()).isEmpty();
    }
}
