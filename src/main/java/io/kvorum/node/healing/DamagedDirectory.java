package io.kvorum.node.healing;

import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.state.StateDirectory;
import io.kvorum.port.Clock;
import io.kvorum.port.Disk;
import io.kvorum.port.Tables;
import io.kvorum.ring.Placement;
import io.kvorum.storage.snapshot.SnapshotWriter;
import io.kvorum.storage.wal.LogFiles;
import java.io.IOException;

/**
 * What a damaged node can still learn from its own data directory.
 *
 * @param members the newest readable member list; {@link Topology#NONE} if there is none
 * @param placement the settings with which the keys were placed
 * @param neededBytes an upper estimate of the space that a salvage takes
 * @param freeBytes the free space beyond {@code limits.diskReserveBytes}
 * @param healedMillis when the node last healed itself; 0 if it never has
 * @param isReplaced whether the directory was moved or swapped under the node, so that a restart would open other files
 */
record DamagedDirectory(
        Topology members,
        Placement placement,
        long neededBytes,
        long freeBytes,
        long healedMillis,
        boolean isReplaced) {
    /** Blocks, and changes no file. */
    static DamagedDirectory read(Disk disk, Tables tables, Clock clock, KvorumConfig config) throws IOException {
        StateDirectory state = new StateDirectory(disk, clock, false);
        long files = LogFiles.bytes(disk) + (disk.exists(SnapshotWriter.FILE) ? disk.size(SnapshotWriter.FILE) : 0);
        return new DamagedDirectory(
                state.peekMembers().orElse(Topology.NONE),
                state.peekPlacement().orElse(config.placement()),
                // All records are written again. A damaged file is also copied, while a damaged table is only renamed.
                tables.bytes() + 2 * files,
                Math.max(0, disk.usableBytes() - config.limits().diskReserveBytes()),
                new HealingMark(disk, tables).healedMillis(),
                disk.isReplaced());
    }
}
