package io.kvorum.replication.members;

import io.kvorum.cluster.Topology;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The nodes that knew this node before its start, and found nothing wrong with its files. A member that was down during
 * a purge would say the same of files from before that purge. So the vouchers must form a majority with this node, and
 * a purge does without fewer members than that ({@link KeyHolders#canDoWithout}).
 */
final class Vouchers {
    private final Set<String> vouchers = new HashSet<>();

    /** The digest of each node's member list, as last heard. */
    private final Map<String, String> lists = new HashMap<>();

    /**
     * The nodes whose member list this node has caught up with. The list in old files may be much shorter than the
     * cluster's, so only these nodes count.
     */
    private final Set<String> caughtUpWith = new HashSet<>();

    /** The number of other members that form a majority with this node. */
    static int needed(int members) {
        return members / 2;
    }

    void add(String node) {
        vouchers.add(node);
    }

    boolean contains(String node) {
        return vouchers.contains(node);
    }

    boolean isEmpty() {
        return vouchers.isEmpty();
    }

    void hearList(String node, String digest) {
        lists.put(node, digest);
    }

    /** The number of members whose word counts, given this node's current member list. */
    long count(Topology topology) {
        lists.forEach((node, digest) -> {
            if (topology.digest().equals(digest)) {
                caughtUpWith.add(node);
            }
        });
        return vouchers.stream()
                .filter(node -> topology.isMember(node) && caughtUpWith.contains(node))
                .count();
    }
}
