package io.kvorum.storage;

import io.kvorum.port.Background;
import io.kvorum.port.Clock;
import io.kvorum.port.Disk;
import io.kvorum.port.Entropy;
import io.kvorum.port.Scheduler;
import io.kvorum.port.Tables;

/**
 * The world as a store sees it.
 *
 * @param background takes all disk work; nothing else may use the disk's log and snapshot files
 * @param tables in the same directory as the disk's files
 * @param readers prefetch from a table and flush it; unlike the background, they may end their work in any order
 */
public record StoragePorts(
        Disk disk,
        Background background,
        Clock clock,
        Scheduler scheduler,
        Entropy entropy,
        Tables tables,
        Background readers) {

    /** For a directory whose records are always in memory. */
    public StoragePorts(Disk disk, Background background, Clock clock, Scheduler scheduler, Entropy entropy) {
        this(disk, background, clock, scheduler, entropy, Tables.NONE, background);
    }
}
