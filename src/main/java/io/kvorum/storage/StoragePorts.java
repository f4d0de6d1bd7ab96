package io.kvorum.storage;

import io.kvorum.port.Background;
import io.kvorum.port.Clock;
import io.kvorum.port.Disk;
import io.kvorum.port.Entropy;
import io.kvorum.port.Scheduler;
import io.kvorum.port.Tables;

/**
 * The ports through which a store reaches the outside world.
 *
 * @param background runs all disk work; no other thread may use the disk's log and snapshot files
 * @param tables the disk engine's tables, which are in the same directory as the disk's files
 * @param readers prefetch from a table, flush it, and write {@code synced.json} and the promise horizon; unlike
 *     {@code background}, they may finish their work in any order
 */
public record StoragePorts(
        Disk disk,
        Background background,
        Clock clock,
        Scheduler scheduler,
        Entropy entropy,
        Tables tables,
        Background readers) {

    /** Creates the ports for a store that always keeps its records in memory. */
    public StoragePorts(Disk disk, Background background, Clock clock, Scheduler scheduler, Entropy entropy) {
        this(disk, background, clock, scheduler, entropy, Tables.NONE, background);
    }
}
