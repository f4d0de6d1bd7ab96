package io.kvorum.storage.wal;

import io.kvorum.port.Disk;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.Damage;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Reads one segment in pieces, hands on its good records, and finds out what any damage means: a tear, when nothing in
 * the file was written after the damaged batch had its fsync, else corruption. Background only.
 *
 * <p>Up to the first damage it hands on every record; after it none, but reads on for proof. In a salvage it hands
 * on every good record of the file.
 */
public final class SegmentScanner implements AutoCloseable {
    private final String name;
    private final long segment;
    private final StorageSettings settings;
    private final Consumer<RecordLine> sink;
    private final SkipLog skips;
    private final LineReader lines;
    private final RecordLine record = new RecordLine();

    private boolean headerRead;
    private int level = 1;
    private long firstCommit;
    private long lastCommit;
    private Damage damage;
    /** The batch that the damage is in; what is valid and later proves that it was on disk. */
    private long damagedCommit;

    private boolean damagedCommitSeen;

    private long goodEnd;
    /** Where the empty lines begin that stand before the next line, -1 without any. */
    private long emptyFrom = -1;

    private long batchStart;
    private long lastBatchStart;
    private long unprovenStart;
    private long syncedCommit;
    private long batchRecords;
    private CRC32C batchCrc = new CRC32C();

    /**
     * Opens the segment.
     *
     * @param expectedCommit the number that its first batch should have, 0 when that is not known
     */
    public SegmentScanner(
            Disk disk,
            long segment,
            long expectedCommit,
            StorageSettings settings,
            Consumer<RecordLine> sink,
            SkipLog skips)
            throws IOException {
        this.name = WalFormat.segmentName(segment);
        this.segment = segment;
        this.firstCommit = expectedCommit;
        this.lastCommit = Math.max(0, expectedCommit - 1);
        this.settings = settings;
        this.sink = sink;
        this.skips = skips;
        this.lines = new LineReader(disk.read(name), WalFormat.MAX_LINE);
    }

    /** Reads about so many bytes; true when there is nothing more to read. */
    public boolean step(long budgetBytes) throws IOException {
        long stop = lines.end() + budgetBytes;
        while (lines.end() < stop) {
            if (!lines.next()) {
                endOfFile();
                return true;
            }
            if (lines.offset() > 0 && lines.whole() && lines.length() == 0) {
                emptyLine();
            } else {
                afterEmptyLines();
                accept();
            }
        }
        return false;
    }

    private void emptyLine() {
        emptyFrom = emptyFrom < 0 ? lines.offset() : emptyFrom;
        if (!headerRead) {
            corrupt("the header had already been fsynced");
        }
    }

    /** Lines follow each other, so a block of the disk is missing that was written over the empty ones. */
    private void afterEmptyLines() {
        if (emptyFrom >= 0 && damage == null) {
            damaged(emptyFrom, "data is missing up to byte " + lines.offset());
            skips.place(damage.toString());
        }
        emptyFrom = -1;
    }

    private void accept() {
        try {
            if (!lines.whole()) {
                throw MalformedRecordException.content("a line is truncated or too long");
            }
            if (lines.offset() == 0) {
                header(WalFormat.Header.parse(lines.line()));
            } else if (WalFormat.looksLikeCommit(lines)) {
                commit(WalFormat.Commit.parse(lines.line()));
            } else {
                record.read(lines);
                record();
            }
        } catch (MalformedRecordException e) {
            damaged(lines.offset(), e.getMessage());
            skips.line(name, lines, sink);
        }
    }

    private void header(WalFormat.Header header) throws MalformedRecordException {
        Identity.checkOwner(name, header.format(), header.node(), header.cluster(), settings);
        if (header.segment() != segment) {
            throw MalformedRecordException.content(
                    "expected segment number " + segment + " in the header, got " + header.segment());
        }
        headerRead = true;
        level = (int) header.format();
        firstCommit = header.firstCommit();
        lastCommit = firstCommit - 1;
        syncedCommit = lastCommit;
        goodEnd = lines.end();
        beginBatch();
    }

    private void beginBatch() {
        batchStart = lines.end();
        batchRecords = 0;
        batchCrc = new CRC32C();
    }

    private void record() {
        if (damage == null) {
            goodEnd = lines.end();
            batchRecords++;
            batchCrc.update(lines.bytes(), lines.from(), lines.length());
            batchCrc.update('\n');
        } else if (!headerRead) {
            corrupt("the header had already been fsynced");
        } else if (damagedCommitSeen) {
            corrupt("the data had been fsynced before a later record was written at byte " + lines.offset());
        }
        if (damage == null || skips.isSalvaging()) {
            sink.accept(record);
        }
    }

    private void commit(WalFormat.Commit commit) {
        if (damage != null) {
            commitAfterDamage(commit);
            return;
        }
        long expected = lastCommit + 1;
        boolean fits = commit.records() == batchRecords
                && commit.bytes() == lines.offset() - batchStart
                && commit.crc().equals(WalFormat.crc(batchCrc));
        if (commit.number() == expected && fits) {
            lastCommit = expected;
            goodEnd = lines.end();
            lastBatchStart = batchStart;
            if (commit.strict() || commit.synced() > syncedCommit) {
                unprovenStart = lastBatchStart;
                syncedCommit = commit.synced();
            }
            beginBatch();
            return;
        }
        damaged(
                batchStart,
                commit.number() == expected
                        ? "batch " + expected + " does not match its commit marker"
                        : "expected commit " + expected + ", got commit " + commit.number());
        skips.place(damage.toString());
        commitAfterDamage(commit);
    }

    private void commitAfterDamage(WalFormat.Commit commit) {
        String at = " at byte " + lines.offset();
        if (!headerRead) {
            corrupt("the header had already been fsynced");
        } else if (commit.number() < damagedCommit) {
            corrupt("the commit" + at + " is out of order, which a crash cannot cause");
        } else if (commit.number() > damagedCommit && commit.synced() >= damagedCommit) {
            corrupt("a later commit shows that commit " + damagedCommit + " had been synced to disk");
        } else if (commit.number() == damagedCommit && commit.strict()) {
            damagedCommitSeen = true;
        }
        if (skips.isSalvaging()) {
            lastCommit = Math.max(lastCommit, commit.number());
        }
    }

    private void damaged(long offset, String reason) {
        if (damage == null) {
            damage = new Damage(name, offset, reason, null);
            damagedCommit = lastCommit + 1;
        }
    }

    private void corrupt(String proof) {
        damage = damage.provenBy(proof);
    }

    private void endOfFile() {
        if (lines.end() == 0) {
            endsTooSoon("the file is empty");
        } else if (damage == null && batchRecords > 0) {
            endsTooSoon("the last batch has no commit marker");
        }
    }

    private void endsTooSoon(String reason) {
        damaged(emptyFrom < 0 ? lines.end() : emptyFrom, reason);
        skips.place(damage.toString());
    }

    /** Counts all damage as corruption, because of this proof from outside the file. */
    public void prove(String proof) {
        if (damage != null) {
            corrupt(proof);
        }
    }

    public String name() {
        return name;
    }

    public long segment() {
        return segment;
    }

    /** The first damage, null when all is well. */
    public Damage damage() {
        return damage;
    }

    /** Whether there is a segment at all: a crash right after its creation leaves less than its header. */
    public boolean headerRead() {
        return headerRead;
    }

    /** Whose forms its lines may have. */
    public int level() {
        return level;
    }

    /** The number of its first batch. */
    public long firstCommit() {
        return firstCommit;
    }

    /** The last good commit; the one before the segment when it has none. */
    public long lastCommit() {
        return lastCommit;
    }

    boolean hasBatches() {
        return lastCommit >= firstCommit;
    }

    /** Where the good part ends: after the last commit, or the last good record that leads a torn batch. */
    public long goodEnd() {
        return goodEnd;
    }

    /** Where the part begins that was perhaps never fsynced; the start of the file when that is the first batch. */
    long unprovenStart() {
        return syncedCommit < firstCommit ? 0 : unprovenStart;
    }

    /** The commit line that makes the leading records of a torn batch a whole one; null when there are none. */
    WalFormat.Commit closingCommit() {
        if (batchRecords == 0) {
            return null;
        }
        return new WalFormat.Commit(
                lastCommit + 1, batchRecords, goodEnd - batchStart, WalFormat.crc(batchCrc), lastCommit, true);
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
