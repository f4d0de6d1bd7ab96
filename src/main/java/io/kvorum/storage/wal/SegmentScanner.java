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
 * An incremental reader of one log segment, which passes on the intact records and classifies any damage. Damage is a
 * torn write if nothing in the file was written after the damaged batch's fsync. Otherwise it is corruption. Background
 * thread only.
 *
 * <p>The scanner passes on every record up to the first damage. After that it reads on only to look for proof of
 * corruption. During a salvage it passes on every intact record of the file.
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
    /** The number of the damaged batch. Valid later data can prove that this batch had been synced. */
    private long damagedCommit;

    private boolean damagedCommitSeen;

    private long goodEnd;
    /** The offset of the run of empty lines before the next line, or -1 if there is none. */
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
     * @param expectedCommit the expected number of the segment's first batch, or 0 if unknown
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

    /** Reads about {@code budgetBytes}, and returns true at the end of the file. */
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

    /**
     * Checks for a hole. Lines are written without gaps, so data after empty lines means that a disk block written over
     * them was lost.
     */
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

    /** Classifies any damage as corruption, given proof from outside the file. */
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

    /** Returns the first damage, or null if there is none. */
    public Damage damage() {
        return damage;
    }

    /** Whether the segment has a valid header. A crash right after its creation leaves less than that. */
    public boolean headerRead() {
        return headerRead;
    }

    /** Returns the format level from the header. */
    public int level() {
        return level;
    }

    /** Returns the number of the segment's first batch. */
    public long firstCommit() {
        return firstCommit;
    }

    /** Returns the last intact commit, or the last commit before the segment if the segment has none. */
    public long lastCommit() {
        return lastCommit;
    }

    boolean hasBatches() {
        return lastCommit >= firstCommit;
    }

    /**
     * Returns the offset at which the intact part ends: after the last commit, or after the leading intact records of a
     * torn batch.
     */
    public long goodEnd() {
        return goodEnd;
    }

    /**
     * Returns the offset from which the data may never have been fsynced. This is 0 if that includes the first batch.
     */
    long unprovenStart() {
        return syncedCommit < firstCommit ? 0 : unprovenStart;
    }

    /**
     * Returns a commit line that makes a complete batch of a torn batch's leading records, or null if there are no such
     * records.
     */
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
