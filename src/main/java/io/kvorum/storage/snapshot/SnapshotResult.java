package io.kvorum.storage.snapshot;

/**
 * The outcome of a snapshot request.
 *
 * @param skipped true if no snapshot was written, because nothing or too little had changed since the last one
 * @param records the number of records in the snapshot
 * @param bytes the size of the snapshot
 * @param commit the last group commit that the snapshot is guaranteed to contain
 */
public record SnapshotResult(boolean skipped, long records, long bytes, long commit) {}
