package io.kvorum.cluster;

/**
 * What another node says about itself in a call or a response. Whatever it leaves out is null.
 *
 * @param address where that node can be probed
 * @param clusterId null before the node has one
 * @param digest the digest of its member list
 * @param knows the incarnation that it remembers of this node
 */
public record PeerIdentity(
        String node, String address, String clusterId, String digest, String incarnation, String knows) {

    /**
     * Whether the other node may belong to another cluster, so that nothing may be taken from it before a check. A
     * process that this node has heard before has passed that check.
     */
    public boolean needsCheck(Topology own, Incarnations incarnations) {
        if (node == null
                || address == null
                || digest == null
                || digest.equals(own.digest())
                || Incarnation.isSameStart(incarnation, incarnations.knownText(node))) {
            return false;
        }
        // A node without an id checks no caller, so its memory proves nothing.
        return clusterId == null
                ? ClusterId.of(own).isPresent() || ClusterId.isNewlyFounded(own)
                : ClusterId.mayDiffer(own, clusterId) && !incarnations.isOwn(knows);
    }

    /**
     * For a node that {@link #needsCheck}: whether it remembers another directory in this node's place, and this node has
     * heard of one in its place too. Nodes that have started over have never heard their survivor.
     */
    public boolean hasMetNamesakes(Incarnations incarnations) {
        String known = incarnations.knownText(node);
        return knows != null
                && !incarnations.isOwn(knows)
                && known != null
                && !Incarnation.isSameStart(incarnation, known);
    }
}
