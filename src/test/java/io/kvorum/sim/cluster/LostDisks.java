package io.kvorum.sim.cluster;

import java.util.HashSet;
import java.util.Set;

/**
 * Tracks disk losses, and relaxes the history's check against resurrected values when the store cannot prevent them. That is the case while
 * two nodes lack data at once and old files are reachable, because a purged value then looks like one that both have lost. Old files are
 * those on a restored disk or a departed node.
 */
final class LostDisks {
    private static final long EVERY_NANOS = 500_000_000L;

    private final SimCluster cluster;
    /** The nodes whose disk was lost or rolled back, and that do not yet serve all their keys again. */
    private final Set<SimNode> lacking = new HashSet<>();

    /** Whether a disk has been rolled back since all nodes were last recovered. */
    private boolean hasOldFiles;

    LostDisks(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Records that the loss about to be reported is a rollback to old files. */
    void restored() {
        hasOldFiles = true;
    }

    void lost(SimNode node) {
        if (cluster.settings().keepSeconds() == 0) {
            return;
        }
        boolean isWatching = !lacking.isEmpty();
        lacking.add(node);
        if (lacking.size() > 1 && (hasOldFiles || cluster.hasAskedToGo())) {
            cluster.coverage().count("purged values may return");
            cluster.history().purgedValuesMayReturn();
        }
        if (!isWatching) {
            watch();
        }
    }

    private void watch() {
        cluster.time().after(EVERY_NANOS, () -> {
            lacking.removeIf(LostDisks::hasRecovered);
            hasOldFiles &= !lacking.isEmpty();
            if (!lacking.isEmpty()) {
                watch();
            }
        });
    }

    private static boolean hasRecovered(SimNode node) {
        return node.isUp()
                && !node.process().isReceiving()
                && node.process().coordinator() != null
                && node.process().coordinator().members().incarnationMonitor().hasHeardAll();
    }
}
