package io.kvorum.sim.cluster;

import java.util.HashSet;
import java.util.Set;

/**
 * Tells the history when purged values may return: while two nodes lack data at once, and old files are within reach, nobody can tell a
 * purged value from one that both have lost. Old files are those that were put back, and those of a node that has left.
 */
final class LostDisks {
    private static final long EVERY_NANOS = 500_000_000L;

    private final SimCluster cluster;
    /** Nodes that have lost their disk or got old files, and do not serve all their keys again yet. */
    private final Set<SimNode> lacking = new HashSet<>();

    private boolean hasOldFiles;

    LostDisks(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** The next loss is one by old files. */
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
