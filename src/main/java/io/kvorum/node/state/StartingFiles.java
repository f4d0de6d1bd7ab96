package io.kvorum.node.state;

import io.kvorum.cluster.BootstrapDecision;
import io.kvorum.cluster.DataLossCheck;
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

/** Brings the state files in line with the cluster that a starting node has found. */
public final class StartingFiles {
    private static final Logger LOG = LoggerFactory.getLogger(StartingFiles.class);

    private StartingFiles() {}

    /**
     * Adds to what the disk says what the others have told. Blocks.
     *
     * @throws StorageException when a list on disk is damaged, or the keys were spread by other settings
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
        DataLossCheck check = new DataLossCheck(
                id, start, stored.incarnations(), stored.isEmpty(), directory.exists(StateFile.TOPOLOGY));
        if (settled == null) {
            settled = check.assumedSettled(!directory.setAside().isEmpty());
            directory.write(StateFile.SETTLED, settled);
        }
        Placement before = directory.read(StateFile.PLACEMENT).orElse(null);
        boolean mayChange = check.holdsAllOrNothing(settled);
        QuorumSpec quorum = config.quorum().spec().withN(n(config, start, before, mayChange));
        Placement placement = new Placement(quorum.n(), config.cluster().vnodes());
        keepPlacement(directory, placement, mayChange);
        // ClusterMoves reports the values that a move has set.
        if (start.topology().layout().quorum() == null && overridesGiven(quorum, config.quorum())) {
            LOG.warn(
                    "The configured quorum settings ({}) do not fit the cluster's current N, so this node uses {}."
                            + " To change N, run \"kvorum cluster set\"",
                    config.quorum().spec().text(),
                    quorum.text());
        }
        return new StartingState(
                start.topology(),
                settled,
                quorum,
                stored.incarnations(),
                stored.levels(),
                start.foundingLevel(),
                voterUnder(id, placement, leavesOwnCluster ? null : stored.voter(), directory),
                stored.lostRecords(),
                check.wasAlwaysAlone(settled),
                check.forgotStarts(),
                List.copyOf(directory.setAside()));
    }

    /** A W or R that is the majority of the configured N counts as the default, and follows the cluster's N. */
    private static boolean overridesGiven(QuorumSpec used, QuorumConfig own) {
        int majority = own.spec().majority();
        return (own.isNGiven() && used.n() != own.n())
                || (own.w() != majority && used.w() != own.w())
                || (own.r() != majority && used.r() != own.r());
    }

    /** A joining node drops all its records, and its own voter lists would be rivals of the cluster's. */
    private static void forgetOwnCluster(StoredState stored, String id) throws IOException {
        if (!stored.isEmpty()) {
            throw new StorageException(
                    StorageException.Kind.WRONG_CLUSTER,
                    "Cannot join a cluster because the data directory of " + id + " already contains keys."
                            + " Save them with \"kvorum export\", join with an empty --data-dir,"
                            + " then run \"kvorum import\"");
        }
        stored.directory().deleteDurably(StateFile.VOTER);
    }

    /** The N that the node goes by until a move changes it. */
    private static int n(
            KvorumConfig config, BootstrapDecision.Start start, Placement beforeOrNull, boolean mayChange) {
        Topology topology = start.topology();
        if (topology.layout().quorum() != null) {
            // It is of no use any more, but for the voter lists on disk.
            return beforeOrNull == null ? topology.layout().quorum().n() : beforeOrNull.n();
        }
        // The member that took a joining node in has checked its configuration.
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
     * Remembers by which settings the keys are spread over the cluster. Nodes receive keys when the members change, not when the
     * settings do: with other settings they would answer "never heard of it" for keys that others hold.
     *
     * @throws StorageException WRONG_PLACEMENT when the keys were spread by other settings, and these may not change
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
            // What is there is not true any more, and would be held against the next start.
            directory.delete(StateFile.PLACEMENT);
        }
    }

    /** What the last start was told and this one was not, each flag behind a space. */
    private static String flags(Placement before, Placement configured) {
        return (before.n() == configured.n() ? "" : " --n " + before.n())
                + (before.vnodes() == configured.vnodes() ? "" : " --set cluster.vnodes=" + before.vnodes());
    }

    /**
     * What is left of the stored voter under these settings: nothing when its lists gave the keys to voters by others. To be called
     * once the node may start with them.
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
}
