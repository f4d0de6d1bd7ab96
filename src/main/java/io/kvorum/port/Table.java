package io.kvorum.port;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * Rows on disk, sorted by the unsigned bytes of their keys. Calls block, so no event loop makes them. One thread at a time applies
 * batches; any thread may do the rest.
 *
 * <p>A crash keeps a prefix of the batches, and at least those before the last {@link #flush}. Damage is reported as a {@link
 * DamagedTableException}, never as a missing row.
 */
public interface Table {
    /** See {@link #getIfCached}. */
    byte[] NOT_CACHED = {};

    /** The row's value, null when there is no such row. */
    byte[] get(byte[] key) throws IOException;

    /** As {@link #get} if that need not read the disk. Otherwise, and in doubt, the very array {@link #NOT_CACHED}. */
    byte[] getIfCached(byte[] key) throws IOException;

    /** How much heap the owner should spend on a cache of rows. */
    long heapCacheBytes();

    /**
     * Shows rows in order, until the visitor has had enough.
     *
     * @param from inclusive
     * @param to exclusive
     * @return where to go on, which is {@link #after} the last row shown; null when the rows ended before the visitor had enough
     */
    byte[] scan(byte[] from, byte[] to, RowVisitor rows) throws IOException;

    /**
     * Changes all these rows in their order, or none.
     *
     * @throws DiskFullException when nothing was changed for lack of room
     * @throws NotOpenedException when nothing was changed for lack of file descriptors
     */
    void apply(List<Row> batch) throws IOException;

    /** Makes all batches so far durable. It may take seconds, and batches may be applied meanwhile. */
    void flush() throws IOException;

    /** Gives back the room of rows that were replaced or removed. It may take hours, and batches may be applied meanwhile. */
    void compact() throws IOException;

    /**
     * Lets more changes pile up before they are compacted, until the table is closed. That writes far less, but versions before 0.5.0
     * would find such a table {@link #isBehind behind}. Called by the thread that applies, and needs no room.
     */
    void deferCompactions();

    /**
     * Tells the table whether a {@link #compact} will follow the present removals, so that it need not compact for their
     * sake meanwhile. Cheap unless that changes. Called by the thread that applies, and needs no room.
     */
    void expectCompaction(boolean isExpected);

    /** Whether further batches would soon have to wait for compaction. Cheap; asked by the thread that applies. */
    boolean isBehind();

    /** Whether compaction is at least halfway to being {@linkplain #isBehind behind}. Asked by the thread that applies. */
    boolean isLagging();

    /** The smallest key behind this one. */
    static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /**
     * A change of one row.
     *
     * @param value null removes the row
     */
    @SuppressWarnings("ArrayRecordComponent") // handed over, and never compared
    record Row(byte[] key, byte[] value) {}

    /** Sees the rows of a scan. It may keep the arrays and read the table, but changes neither. */
    @FunctionalInterface
    interface RowVisitor {
        /** Removed rows leave markers until a compaction, and a scan must pass each of them. */
        int MARKERS_PER_REPORT = 256;

        /** Returns whether it wants more rows. */
        boolean visit(byte[] key, byte[] value) throws IOException;

        /**
         * The scan has passed {@link #MARKERS_PER_REPORT} deletion markers, of which this is the last. Returns whether it should go on;
         * if not, it ends as if it had shown this row.
         */
        default boolean skipped(byte[] key) {
            return true;
        }

        /** False if the rows will not be read again soon, so that they should not push others out of the cache. */
        default boolean fillsCache() {
            return true;
        }
    }
}
