package io.kvorum.port;

/**
 * A {@link Table}'s disk and memory usage, in bytes.
 *
 * @param bytes its rows, in files and in write buffers
 * @param workingBytes the temporary disk space that flushes and compactions may need
 * @param workingBytesInUse the part of that space currently in use
 * @param pendingCompactionBytes what compaction has yet to rewrite
 * @param memoryBytes its cache and write buffers
 */
public record TableUsage(
        long bytes, long workingBytes, long workingBytesInUse, long pendingCompactionBytes, long memoryBytes) {

    /** The usage when there is no table. */
    public static final TableUsage NONE = new TableUsage(0, 0, 0, 0, 0);

    /** The free space that writes must leave to the table now. */
    public long reserveBytes() {
        return Math.max(0, workingBytes - workingBytesInUse);
    }
}
