package io.kvorum.port;

/**
 * What a {@link Table} takes of the machine, in bytes.
 *
 * @param bytes its rows, in files and in write buffers
 * @param workingBytes the disk space that flushes and compactions may need for a while
 * @param workingBytesInUse the part of it that they have taken at present
 * @param pendingCompactionBytes what compaction has yet to rewrite
 * @param memoryBytes its cache and write buffers
 */
public record TableUsage(
        long bytes, long workingBytes, long workingBytesInUse, long pendingCompactionBytes, long memoryBytes) {

    /** Without a table. */
    public static final TableUsage NONE = new TableUsage(0, 0, 0, 0, 0);

    /** The free space that writes must leave to the table now. */
    public long reserveBytes() {
        return Math.max(0, workingBytes - workingBytesInUse);
    }
}
