package io.kvorum.node.state;

import io.kvorum.cluster.BootstrapDecision;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.ClusterConfig;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.KvorumException;
import io.kvorum.storage.StorageException;
import io.kvorum.text.NodeNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the member list from disk, and applies the addresses from the configuration. It never adds a configured peer to
 * the list, because members may have joined and left since the configuration was written. A new node asks to join by
 * itself (see {@link BootstrapDecision}).
 */
final class StartingTopology {
    private static final Logger LOG = LoggerFactory.getLogger(StartingTopology.class);

    private StartingTopology() {}

    /**
     * Makes a new node of one that has only ever run alone, and now has seeds. Its cluster of one would otherwise compete with theirs: it
     * would be refused as another cluster, or admit their members anew, who would then doubt their own files. Call this only for a
     * directory without records.
     *
     * @param levels the file with the level that it used alone, which the members would take as proof that all of them support it
     */
    static void forgetClusterOfOne(StateDirectory directory, KvorumConfig config, StateFile<?> levels)
            throws IOException {
        ClusterConfig cluster = config.cluster();
        boolean hasSeeds = cluster.join() != null || !cluster.peers().isEmpty();
        Topology stored = directory.peek(StateFile.TOPOLOGY).orElse(Topology.NONE);
        if (hasSeeds && stored.hasAlwaysHadOnly(config.node().id())) {
            LOG.info("This node has only run alone and holds no keys, so it starts as a new node");
            // The member list goes last, so that a start after a crash comes here again.
            for (StateFile<?> file : List.of(
                    levels,
                    StateFile.VOTER,
                    StateFile.CLEANUP_REPORTS,
                    StateFile.PLACEMENT,
                    StateFile.SETTLED,
                    StateFile.TOPOLOGY)) {
                directory.deleteDurably(file);
            }
        }
    }

    /**
     * Reads the member list.
     *
     * @param address this node's advertised address
     * @return null if the disk has no member list
     * @throws StorageException if the list on disk is damaged
     */
    static Topology read(StateDirectory directory, KvorumConfig config, String address) throws IOException {
        List<Member> configured = configured(config, address);
        Topology topology = directory.read(StateFile.TOPOLOGY).orElse(null);
        if (topology == null) {
            return null;
        }
        Member self = configured.get(0);
        topology = withAddresses(topology, configured, self);
        for (Member member : config.cluster().peers()) {
            if (topology.lastKnown(member.id()).isEmpty()) {
                LOG.info(
                        "Peer {} is listed in cluster.peers but is not a member yet. It will be added when it starts and asks to join",
                        member);
            } else if (!topology.isNode(member.id())) {
                LOG.info("Ignoring the configured peer {} because it has left the cluster", member);
            }
        }
        if (topology.isNode(self.id())) {
            reportStoredMembers(topology, config.cluster(), configured);
        }
        if (!topology.isNode(self.id()) && config.cluster().join() == null) {
            LOG.warn(
                    "This node ({}) has left the cluster, so it holds no replicas and only forwards requests. To rejoin, wait for"
                            + " rebalancing to finish, then restart the node with --join. It will then check its files for"
                            + " keys that were deleted since",
                    self.id());
        }
        return topology;
    }

    /**
     * Returns the peers among which the node looks for its cluster. A member that has lost its list, and has no
     * configured seeds, takes them from the settled list. It would otherwise serve its keys as a cluster of one.
     *
     * @throws StorageException CORRUPT if the node has known other members, and has no address of any
     */
    static List<Member> peers(StateDirectory directory, KvorumConfig config) throws IOException {
        ClusterConfig cluster = config.cluster();
        if (directory.exists(StateFile.TOPOLOGY)
                || cluster.join() != null
                || !cluster.peers().isEmpty()) {
            return cluster.peers();
        }
        Set<String> known = directory
                .peek(StateFile.INCARNATIONS)
                .map(Incarnations::knownNodes)
                .orElse(Set.of());
        Topology settled = directory.peek(StateFile.SETTLED).orElse(Topology.NONE);
        List<Member> others = settled.nodes().stream()
                .filter(node -> !node.id().equals(config.node().id()))
                .toList();
        if (known.isEmpty()
                || (others.isEmpty()
                        && known.stream().allMatch(id -> settled.lastKnown(id).isPresent()))) {
            return List.of();
        }
        if (others.isEmpty()) {
            throw new StorageException(
                    StorageException.Kind.CORRUPT,
                    StateFile.TOPOLOGY.name() + " is missing, but this node has been in a cluster with "
                            + NodeNames.format(known)
                            + ". Start it with --join <member>. If no other member is left, delete "
                            + StateFile.INCARNATIONS.name() + " to run it alone");
        }
        LOG.warn(
                "{} is missing, so this node will get the member list from {}. If their addresses have changed, use --join <member>",
                StateFile.TOPOLOGY.name(),
                NodeNames.format(others.stream().map(Member::id).toList()));
        return others;
    }

    /**
     * Logs that the stored list overrides cluster.join or cluster.peers. Only their absence gets a warning, because a
     * node needs those settings again after losing its disk.
     */
    private static void reportStoredMembers(Topology topology, ClusterConfig cluster, List<Member> configured) {
        List<String> unlisted = topology.memberIds().stream()
                .filter(id ->
                        configured.stream().noneMatch(member -> member.id().equals(id)))
                .toList();
        if (cluster.join() == null && cluster.peers().isEmpty() && !unlisted.isEmpty()) {
            LOG.warn(
                    "This node belongs to a cluster, but has neither cluster.join nor cluster.peers. If it ever loses its"
                            + " disk, it may start alone and answer that keys do not exist. Add \"--join {}\" to its command line",
                    topology.find(unlisted.get(0)).orElseThrow().address());
        } else if (cluster.join() != null && topology.nodes().size() > 1) {
            LOG.info(
                    "This node already belongs to a cluster (members: {}), so cluster.join cannot move it to another."
                            + " That takes an empty data directory",
                    NodeNames.join(topology.memberIds()));
        } else if (!unlisted.isEmpty()) {
            LOG.info(
                    "The stored member list overrides cluster.peers, which omits {}. To remove a member, run"
                            + " \"kvorum cluster leave\"",
                    NodeNames.format(unlisted));
        }
    }

    private static List<Member> configured(KvorumConfig config, String address) {
        List<Member> members = new ArrayList<>();
        members.add(new Member(config.node().id(), address));
        members.addAll(config.cluster().peers());
        return members;
    }

    /**
     * Moves members to their configured addresses, all at once, because they may have swapped addresses. A member stays
     * put if its new address belongs to a member that does not move. This node always moves, because it knows its own
     * address best.
     */
    private static Topology withAddresses(Topology topology, List<Member> configured, Member self) {
        List<Member> moving = new ArrayList<>(configured);
        moving.removeIf(member -> !topology.isNode(member.id()));
        while (moving.removeIf(member -> !member.equals(self) && isTaken(member, topology, moving))) {
            // Repeat, because a member that stays put may block another member.
        }
        try {
            return topology.move(moving);
        } catch (KvorumException conflict) {
            List<String> addresses = moving.stream().map(Member::toString).toList();
            LOG.warn(
                    "Cannot apply the configured member addresses ({}). {}",
                    String.join(", ", addresses),
                    conflict.getMessage());
            return topology;
        }
    }

    private static boolean isTaken(Member member, Topology topology, List<Member> moving) {
        for (Member other : topology.nodes()) {
            if (other.address().equals(member.address())
                    && moving.stream().noneMatch(moved -> moved.id().equals(other.id()))) {
                LOG.warn("Ignoring the configured peer {}: member {} already uses that address", member, other.id());
                return true;
            }
        }
        return false;
    }
}
