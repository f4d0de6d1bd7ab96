package io.kvorum.sim.cluster;

import java.util.HashSet;
import java.util.Set;

/**
 * Tracks disk losses, and relaxes the history's check against resurrected values when the store cannot prevent them. That is the case while
 * two nodes lack data at once and old files are reachable, because a purged value then looks like one that both have lost. Old files are
 * those on a restored disk or a departed node.
 */
final class LostDisks {
    private static final long POLL_INTERVAL_NANOS = 500_000_000L;

    private final SimCluster cluster;
    /** The nodes whose disk was lost or rolled back, and that do not yet serve all their keys again. */
    private final Set<SimNode> recovering = new HashSet<>();

    /** Whether a disk has been rolled back since all nodes were last recovered. */
    private boolean hasOldFiles;

    LostDisks(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Records that the loss about to be reported is a rollback to old files. */
    void recordRestore() {
        hasOldFiles = true;
    }

    void recordLoss(SimNode node) {
        if (cluster.settings().keepSeconds() == 0) {
            return;
        }
        boolean isPolling = !recovering.isEmpty();
        recovering.add(node);
        if (recovering.size() > 1 && (hasOldFiles || cluster.wasLeaveRequested())) {
            cluster.coverage().count("purged values may return");
            cluster.history().purgedValuesMayReturn();
        }
        if (!isPolling) {
            poll();
        }
    }

    private void poll() {
        cluster.time().schedule(POLL_INTERVAL_NANOS, () -> {
            recovering.removeIf(LostDisks::hasRecovered);
            hasOldFiles &= !recovering.isEmpty();
            if (!recovering.isEmpty()) {
                poll();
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
