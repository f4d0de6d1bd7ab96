package io.kvorum.node.state;

import io.kvorum.cluster.BootstrapDecision;
import io.kvorum.cluster.CleanupReports;
import io.kvorum.cluster.CopyPositions;
import io.kvorum.cluster.DataLossCheck;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.LoneNode;
import io.kvorum.cluster.Rejoin;
import io.kvorum.cluster.StartingState;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.VoterState;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.QuorumConfig;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.Placement;
import io.kvorum.storage.StorageException;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles the state files with the cluster that a starting node has found. */
public final class StartingFiles {
    private static final Logger LOG = LoggerFactory.getLogger(StartingFiles.class);

    private StartingFiles() {}

    /**
     * Combines the state on disk with what discovery learned from the other nodes. Blocks.
     *
     * @throws StorageException if a member list on disk is damaged, or the keys were placed with different settings
     */
    public static StartingState read(StoredState stored, BootstrapDecision.Start start, KvorumConfig config)
            throws IOException {
        StateDirectory directory = stored.directory();
        String id = config.node().id();
        boolean leavesOwnCluster = stored.topology() != null
                && stored.topology().hasOnly(id)
                && start.topology().hasApplied(id);
        if (leavesOwnCluster) {
            forgetOwnCluster(stored, id);
        }
        Topology settled = directory.read(StateFile.SETTLED).orElse(null);
        Incarnations incarnations =
                markIfRejoining(stored, stored.topology() == null ? settled : stored.topology(), start, config);
        DataLossCheck check = new DataLossCheck(
                id, start, stored.incarnations(), stored.isEmpty(), directory.exists(StateFile.TOPOLOGY));
        if (settled == null) {
            settled = check.assumedSettled(!directory.setAside().isEmpty());
            directory.write(StateFile.SETTLED, settled);
        }
        if (stored.lostRecords() && !check.wasAlwaysAlone(settled) && mayHoldPurgedValues(stored, config)) {
            // The lost records may have been tombstones that the other replicas have purged since.
            incarnations = incarnations.withQuarantine(true);
            directory.tryWrite(StateFile.INCARNATIONS, incarnations);
        }
        Placement before = formerPlacement(stored);
        boolean mayChange = check.holdsAllOrNothing(settled);
        QuorumSpec quorum = config.quorum().spec().withN(n(config, start, before, mayChange));
        Placement placement = new Placement(quorum.n(), config.cluster().vnodes());
        keepPlacement(directory, placement, mayChange);
        stored.conflicts().save(directory);
        // If a move has set the quorum, ClusterMoves logs the warning instead.
        if (start.topology().layout().quorum() == null && overridesGiven(quorum, config.quorum())) {
            LOG.warn(
                    "The configured quorum settings ({}) do not fit the cluster's current N, so this node uses {}."
                            + " To change N, run \"kvorum cluster set\"",
                    config.quorum().spec().text(),
                    quorum.text());
        }
        return new StartingState(
                stored.conflicts().restate(start.topology()),
                settled,
                quorum,
                incarnations,
                stored.levels(),
                start.foundingLevel(),
                voterUnder(id, placement, leavesOwnCluster ? null : stored.voter(), directory),
                directory.read(StateFile.CLEANUP_REPORTS).orElse(CleanupReports.NONE),
                directory.read(StateFile.COPY_POSITIONS).orElse(CopyPositions.NONE),
                stored.lostRecords(),
                check.wasAlwaysAlone(settled),
                check.forgotStarts(),
                List.copyOf(directory.setAside()));
    }

    private static boolean mayHoldPurgedValues(StoredState stored, KvorumConfig config) {
        return !stored.isEmpty() && config.tombstones().keepSeconds() > 0;
    }

    /** Returns null if unknown. The voter state has a copy, so that one lost file does not replace the cluster's N by a default. */
    private static Placement formerPlacement(StoredState stored) throws IOException {
        return stored.directory()
                .read(StateFile.PLACEMENT)
                .orElse(stored.voter() == null ? null : stored.voter().placement());
    }

    /**
     * Whether the quorum in use overrides an explicit setting. A W or R equal to the majority of the configured N
     * counts as the default, and follows the cluster's N.
     */
    private static boolean overridesGiven(QuorumSpec used, QuorumConfig own) {
        int majority = own.spec().majority();
        return (own.isNGiven() && used.n() != own.n())
                || (own.w() != majority && used.w() != own.w())
                || (own.r() != majority && used.r() != own.r());
    }

    /**
     * Prepares a single node to join another cluster. It must be empty, because a joining node drops all its records.
     * Its own voter lists are deleted, because they would compete with the cluster's.
     */
    private static void forgetOwnCluster(StoredState stored, String id) throws IOException {
        if (!stored.isEmpty()) {
            throw LoneNode.refusal(id, false);
        }
        stored.directory().deleteDurably(StateFile.VOTER);
    }

    /** Returns the N that the node uses until a move changes it. */
    private static int n(
            KvorumConfig config, BootstrapDecision.Start start, Placement beforeOrNull, boolean mayChange) {
        Topology topology = start.topology();
        if (topology.layout().quorum() != null) {
            // The elected layout overrides this N, which now matters only for the voter lists on disk.
            return beforeOrNull == null ? topology.layout().quorum().n() : beforeOrNull.n();
        }
        // The member that admitted a joining node has already checked its configuration.
        boolean hasApplied = topology.hasApplied(config.node().id());
        boolean takesClusters = !config.quorum().isNGiven() || hasApplied;
        if (takesClusters && start.n() > 0) {
            return start.n();
        }
        return takesClusters && beforeOrNull != null && (hasApplied || !mayChange)
                ? beforeOrNull.n()
                : config.quorum().n();
    }

    /**
     * Records the settings with which keys are placed on nodes, and refuses a change to them. Nodes receive keys when
     * the members change, not when the settings do. With different settings they would respond "not found" for keys
     * that other nodes hold.
     *
     * @throws StorageException WRONG_PLACEMENT if the keys were placed with different settings, and these may not
     *     change
     */
    static void keepPlacement(StateDirectory directory, Placement configured, boolean mayChange) throws IOException {
        Placement before = directory.read(StateFile.PLACEMENT).orElse(null);
        if (configured.equals(before)) {
            return;
        }
        if (before != null && !mayChange) {
            throw new StorageException(
                    StorageException.Kind.WRONG_PLACEMENT,
                    "This data directory belongs to a cluster with different settings. To use it, start with"
                            + flags(before, configured) + ". To run a standalone node, use another --data-dir");
        }
        if (!directory.tryWrite(StateFile.PLACEMENT, configured)) {
            // The old file is now wrong, and would make the next start fail.
            directory.delete(StateFile.PLACEMENT);
        }
    }

    /** Returns the flags that restore the previous start's settings, each preceded by a space. */
    private static String flags(Placement before, Placement configured) {
        return (before.n() == configured.n() ? "" : " --n " + before.n())
                + (before.vnodes() == configured.vnodes() ? "" : " --set cluster.vnodes=" + before.vnodes());
    }

    /**
     * Returns the stored voter state if it matches this node id and placement. Otherwise deletes it and returns null,
     * because its lists assigned keys to voters differently. Call this only once the node may start with these
     * settings.
     */
    static VoterState voterUnder(String id, Placement placement, VoterState stored, StateDirectory directory)
            throws IOException {
        if (stored == null
                || (stored.placement().equals(placement) && stored.voter().id().equals(id))) {
            return stored;
        }
        directory.deleteDurably(StateFile.VOTER);
        return null;
    }

    /**
     * Marks the files for the check of old files if the node starts with a list that has taken it back. That list is
     * about to replace the only evidence that the node was away.
     */
    private static Incarnations markIfRejoining(
            StoredState stored, Topology ofFilesOrNull, BootstrapDecision.Start start, KvorumConfig config)
            throws IOException {
        if (ofFilesOrNull == null || !mayHoldPurgedValues(stored, config)) {
            return stored.incarnations();
        }
        Rejoin rejoin = new Rejoin(config.node().id(), ofFilesOrNull, start.topology());
        if (!rejoin.bringsOldFiles()) {
            return stored.incarnations();
        }
        Incarnations marked = rejoin.withCheckDue(
                stored.incarnations(),
                start.n() > 0 ? start.n() : config.quorum().n());
        stored.directory().write(StateFile.INCARNATIONS, marked);
        return marked;
    }
}
