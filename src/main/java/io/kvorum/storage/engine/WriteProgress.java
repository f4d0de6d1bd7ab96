package io.kvorum.storage.engine;

/**
 * A sample that shows whether a store's writes are reaching the disk.
 *
 * @param pending whether any write is waiting for the disk
 * @param resolvedSequence a number that changes with each group commit
 */
public record WriteProgress(
        boolean pending, long resolvedSequence, boolean diskFull, boolean memoryFull, boolean directoryReplaced) {
    public static final WriteProgress IDLE = new WriteProgress(false, 0, false, false, false);
}
