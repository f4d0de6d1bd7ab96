package io.kvorum.storage.snapshot;

import io.kvorum.port.Disk;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.Damage;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.storage.wal.LineReader;
import io.kvorum.storage.wal.RecordLine;
import io.kvorum.storage.wal.SkipLog;
import io.kvorum.storage.wal.WalFormat;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** An incremental reader that also verifies a snapshot file. Background thread only. */
public final class SnapshotReader implements AutoCloseable {
    private final String name;
    private final StorageSettings settings;
    private final Consumer<RecordLine> sink;
    private final SkipLog skips;
    private final LineReader lines;
    private final RecordLine record = new RecordLine();
    private final CRC32C crc = new CRC32C();
    private boolean skims;
    private int level = 1;
    private long firstSegment;
    private long commit;
    private long seed = -1;
    private long table;
    private long records;
    private boolean ended;
    private Damage damage;

    /**
     * Opens the file.
     *
     * @param sink receives every intact record
     * @param skips decides whether to continue past the first damage, and notes what was skipped
     */
    public SnapshotReader(Disk disk, String name, StorageSettings settings, Consumer<RecordLine> sink, SkipLog skips)
            throws IOException {
        this.name = name;
        this.settings = settings;
        this.sink = sink;
        this.skips = skips;
        this.lines = new LineReader(disk.read(name), WalFormat.MAX_LINE);
    }

    /** Opens a file that this node has just written, only to verify it. Its values need not be decoded for that. */
    static SnapshotReader toVerify(Disk disk, String name, StorageSettings settings) throws IOException {
        SnapshotReader reader = new SnapshotReader(disk, name, settings, record -> {}, new SkipLog(false));
        reader.skims = true;
        return reader;
    }

    /** Reads about {@code budgetBytes}, and returns true when there is nothing more to read. */
    public boolean step(long budgetBytes) throws IOException {
        long stop = lines.end() + budgetBytes;
        while (lines.end() < stop) {
            if (!lines.next()) {
                if (!ended) {
                    wrongEnd("the file is truncated");
                }
                return true;
            }
            try {
                accept();
            } catch (MalformedRecordException e) {
                damaged(lines.offset(), e.getMessage());
                skips.line(name, lines, sink);
            }
            if (damage != null && !skips.isSalvaging()) {
                return true;
            }
        }
        return false;
    }

    private void accept() throws MalformedRecordException {
        if (!lines.whole()) {
            throw MalformedRecordException.content("a line is truncated or too long");
        }
        if (ended) {
            throw MalformedRecordException.content("unexpected data follows the snapshot's last line");
        }
        if (lines.offset() == 0) {
            header(lines.line());
        } else if (WalFormat.looksLikeRecord(lines)) {
            acceptRecord();
        } else {
            end(lines.line());
        }
        crc.update(lines.bytes(), lines.from(), lines.length());
        crc.update('\n');
    }

    private void acceptRecord() throws MalformedRecordException {
        if (skims) {
            record.skim(lines);
        } else {
            record.read(lines);
            sink.accept(record);
        }
        records++;
    }

    private void header(byte[] line) throws MalformedRecordException {
        SealedJson json = SealedJson.parse(line);
        table = json.has("table") ? json.number("table") : 0;
        long format = json.number("snapshot") - (table == 0 ? 0 : SnapshotWriter.CHECKPOINT_FORMAT);
        Identity.checkOwner(name, format, json.text("node"), json.text("cluster"), settings);
        level = (int) format;
        firstSegment = json.number("firstSegment");
        commit = json.number("commit");
        // Older snapshots have no seed.
        seed = json.has("seed") ? json.number("seed") : -1;
    }

    private void end(byte[] line) throws MalformedRecordException {
        SealedJson json = SealedJson.parse(line);
        long expected = json.number("records");
        if (!json.text("crc").equals(WalFormat.crc(crc)) || expected != records) {
            wrongEnd(
                    expected == records
                            ? "the checksum does not match"
                            : "the record count is " + records + " instead of " + expected);
        }
        ended = true;
    }

    private void wrongEnd(String reason) {
        damaged(lines.offset(), reason);
        skips.place(name + ": " + reason);
    }

    private void damaged(long offset, String reason) {
        if (damage == null) {
            damage = new Damage(name, offset, reason, "the file was intact when written");
        }
    }

    /** Returns the first damage, or null if there is none. */
    public Damage damage() {
        return damage;
    }

    /** Returns the format level from the header. */
    public int level() {
        return level;
    }

    /** The first segment that the snapshot does not contain; 0 when the header cannot be read. */
    public long firstSegment() {
        return firstSegment;
    }

    /** Returns the last group commit that the snapshot is guaranteed to contain. */
    public long commit() {
        return commit;
    }

    /** Returns the hash seed of the store that wrote the snapshot, or -1 if unknown. */
    public long seed() {
        return seed;
    }

    /** The table that holds the records, 0 unless this is a checkpoint. */
    public long table() {
        return table;
    }

    public long records() {
        return records;
    }

    /** Bytes read so far. */
    public long position() {
        return lines.end();
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
