package io.kvorum.cluster;

import io.kvorum.text.NodeNames;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells the seeds of a starting node's cluster from those of another cluster with the same name. A node that has a
 * cluster goes by its stored member list. A node that is looking for one goes by its configured seeds, which must agree.
 */
final class SeedClusters {
    private final BootstrapDecision node;
    private final Collection<ProbeResult> seen;
    private final boolean hasCluster;

    /** The configured seeds that have a member list. */
    private final List<ProbeResult> seeds;

    SeedClusters(BootstrapDecision node, Collection<ProbeResult> seen) {
        this.node = node;
        this.seen = seen;
        this.hasCluster = node.stored() != null
                && (node.join() == null
                        || !node.stored().hasAlwaysHadOnly(node.self().id()));
        this.seeds = seen.stream()
                .filter(one -> one.topology() != null && isConfigured(one.address()))
                .toList();
    }

    private boolean isConfigured(String address) {
        return address.equals(node.join())
                || node.peers().stream().anyMatch(peer -> peer.address().equals(address));
    }

    /** The results without those of other clusters. */
    List<ProbeResult> own() {
        return seen.stream().filter(one -> !isForeign(one)).toList();
    }

    private boolean isForeign(ProbeResult one) {
        if (one.topology() == null) {
            return false;
        }
        return hasCluster
                ? ClusterId.mayDiffer(node.stored(), one.topology())
                        && (isRival(one) || !(isExpected(one) && leadsHere(one.topology())))
                : seeds.stream().anyMatch(seed -> ClusterId.mayDiffer(seed.topology(), one.topology()));
    }

    private boolean isRival(ProbeResult one) {
        return new Lineage(node.self().id(), node.stored()).excludes(new Lineage(one.node(), one.topology()));
    }

    /**
     * A seed whose cluster has had another directory under the id of this node, which is alone in its own list. One peer
     * is not enough, because that peer may be the one on the wrong disk.
     */
    Optional<ProbeResult> claimant(boolean isEmpty) {
        String self = node.self().id();
        if (node.stored() == null || !node.stored().hasOnly(self)) {
            return Optional.empty();
        }
        Lineage own = new Lineage(self, node.stored());
        List<ProbeResult> claimants = seeds.stream()
                .filter(seed -> new Lineage(seed.node(), seed.topology()).hasNamesakeOf(own)
                        && leadsHere(seed.topology())
                        && (!isEmpty || isRival(seed)))
                .toList();
        return claimants.stream()
                .filter(seed -> claimants.size() > 1 || seed.address().equals(node.join()))
                .findFirst();
    }

    /**
     * A seed of the cluster that this node would enter, if it has always run alone. A peer that is alone too offers no
     * cluster, and a rival may be the one on the wrong disk. A copy from before the node's own cluster grew has the same id.
     */
    Optional<ProbeResult> hostOfLoneNode() {
        if (node.stored() == null || !node.stored().hasAlwaysHadOnly(node.self().id())) {
            return Optional.empty();
        }
        return seeds.stream()
                .filter(seed -> ClusterId.mayDiffer(node.stored(), seed.topology()))
                .filter(seed -> seed.address().equals(node.join())
                        || (isExpected(seed)
                                && !isRival(seed)
                                && !seed.topology().hasAlwaysHadOnly(seed.node())))
                .findFirst();
    }

    /** A seed, if this node has lost its member list, and its settled list comes from the cluster of none of the seeds. */
    Optional<ProbeResult> stranger(Topology settled, boolean isEmpty) {
        Lineage own = new Lineage(node.self().id(), settled);
        boolean isForeign = node.stored() == null
                && seeds.stream()
                        .allMatch(seed -> own.isStrangerTo(new Lineage(seed.node(), seed.topology()), isEmpty));
        return isForeign ? seeds.stream().findFirst() : Optional.empty();
    }

    /** Whether this node probed the address for that very id. A join address names no id, and so proves nothing. */
    private boolean isExpected(ProbeResult one) {
        return Stream.concat(node.stored().nodes().stream(), node.peers().stream())
                .anyMatch(known ->
                        known.id().equals(one.node()) && known.address().equals(one.address()));
    }

    /** Whether the list's address for this node's id has reached this very process. An undone join does not count. */
    private boolean leadsHere(Topology list) {
        String address = list.lastKnown(node.self().id()).map(Member::address).orElse(null);
        return list.isNode(node.self().id())
                && seen.stream().anyMatch(one -> one.address().equals(address) && one.hasReached(node.incarnation()));
    }

    /** Why a node without a cluster cannot choose one yet; null if it can. Founders disagree only for a moment. */
    String disagreement() {
        if (hasCluster || seeds.stream().noneMatch(this::isForeign)) {
            return null;
        }
        Map<String, List<String>> addressesById = seeds.stream()
                .collect(Collectors.groupingBy(
                        seed -> ClusterId.of(seed.topology()).orElse("no id yet"),
                        TreeMap::new,
                        Collectors.mapping(ProbeResult::address, Collectors.toList())));
        return "The configured nodes belong to different clusters ("
                + addressesById.entrySet().stream()
                        .map(cluster -> NodeNames.join(cluster.getValue()) + ": " + cluster.getKey())
                        .collect(Collectors.joining("; "))
                + "). If this persists, correct cluster.peers or cluster.join";
    }

    /** Why a node that is not a member may not take its files to the cluster at its join address; null if it may. */
    String refusal() {
        ProbeResult seed = seeds.stream()
                .filter(one -> one.address().equals(node.join()))
                .findAny()
                .orElse(null);
        if (seed == null || !hasCluster || !isForeign(seed)) {
            return null;
        }
        return "The data directory belongs to a different cluster than the node at " + seed.address()
                + ". Correct cluster.join, or start the node with an empty --data-dir." + LoneNode.MIGRATION;
    }
}
