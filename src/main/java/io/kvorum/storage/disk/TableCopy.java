package io.kvorum.storage.disk;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Table;
import io.kvorum.port.Tables;
import io.kvorum.ring.Sections;
import io.kvorum.version.Record;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Copies all records out of a possibly damaged table, slice by slice. A scan cannot get past a damaged block, so the
 * records after it are looked up one by one. Their keys come from the hash rows, which are in other blocks.
 */
public final class TableCopy {
    private final Table table;
    private final Consumer<Record> sink;
    private final Consumer<String> damage;
    /** The scan has read all records before this row. */
    private byte[] scanned = Rows.RECORDS;
    /** The next section whose records are looked up one by one, or -1 while the scan still works. */
    private int section = -1;

    private boolean lostKeys;

    /**
     * Prepares a copy.
     *
     * @param damage receives a description of anything unreadable, and may throw to end the copy
     */
    public TableCopy(Table table, Consumer<Record> sink, Consumer<String> damage) {
        this.table = table;
        this.sink = sink;
        this.damage = damage;
    }

    /** Reads a slice, and returns whether it was the last. */
    public boolean step() throws IOException {
        if (section >= 0) {
            lookUpSection();
            return ++section == Sections.COUNT;
        }
        try {
            return new Slice(table).rows(scanned, Rows.end(Rows.RECORDS), this::take) == null;
        } catch (DamagedTableException e) {
            damage.accept(e.getMessage());
            section = 0;
            return false;
        }
    }

    /** Whether hash rows were damaged too, so that intact records may have been missed. */
    public boolean lostKeys() {
        return lostKeys;
    }

    /** Reads the records of a single file. They may be outdated, so the sink must merge them. */
    public static void read(Tables.TableFile file, Consumer<Record> sink, Consumer<String> damage) throws IOException {
        try {
            file.read(row -> {
                try {
                    if (Rows.isRecord(row.key())) {
                        sink.accept(Rows.decode(Rows.keyOf(row.key()), row.value()));
                    }
                } catch (DamagedTableException e) {
                    damage.accept(e.getMessage());
                }
            });
        } catch (DamagedTableException e) {
            damage.accept(e.getMessage());
        }
    }

    private boolean take(byte[] row, byte[] line) throws IOException {
        sink.accept(Rows.decode(Rows.keyOf(row), line));
        scanned = Table.after(row);
        return true;
    }

    private void lookUpSection() throws IOException {
        try {
            table.scan(Rows.section(section), Rows.section(section + 1), (row, hash) -> {
                lookUp(Rows.keyOf(row));
                return true;
            });
        } catch (DamagedTableException e) {
            lostKeys = true;
            damage.accept("some keys are unreadable");
        }
    }

    private void lookUp(String key) throws IOException {
        byte[] row = Rows.record(key);
        try {
            byte[] line = Arrays.compareUnsigned(row, scanned) < 0 ? null : table.get(row);
            if (line != null) {
                sink.accept(Rows.decode(key, line));
            }
        } catch (DamagedTableException e) {
            damage.accept(
                    "key \"" + String.valueOf(JsonStringEncoder.getInstance().quoteAsString(key)) + "\" is unreadable");
        }
    }
}
