package io.kvorum.storage.snapshot;

/**
 * What a snapshot did.
 *
 * @param skipped true when nothing had changed since the last one, or too little, so none was written
 * @param records records in it
 * @param bytes its length
 * @param commit the last group commit that it surely contains
 */
public record SnapshotResult(boolean skipped, long records, long bytes, long commit) {}
