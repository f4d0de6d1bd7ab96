package io.kvorum.storage.engine;

/**
 * Whether a store gets its writes to the disk, at one moment.
 *
 * @param pending whether any write waits for the disk
 * @param settled changes with each group commit
 */
public record WriteProgress(boolean pending, long settled, boolean diskFull, boolean memoryFull) {
    public static final WriteProgress IDLE = new WriteProgress(false, 0, false, false);
}
