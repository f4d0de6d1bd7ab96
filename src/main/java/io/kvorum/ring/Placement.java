package io.kvorum.ring;

/**
 * What decides, beside the list of members, which nodes hold a key. It must be the same on all nodes of a cluster, and for as
 * long as several hold its keys: with other values they would look for keys where those never were.
 *
 * <p>All rings are made here, so that reads, writes, transfers and voters cannot disagree on the replicas of a key.
 *
 * @param n replicas of a key
 * @param vnodes tokens of a node on the ring
 */
public record Placement(int n, int vnodes) {
    /**
     * The ring of these members, made with every call.
     *
     * @param epoch of the topology that the ring stands for; 0 for none
     */
    public Ring ring(long epoch, RingMembers members) {
        return new Ring(epoch, this, members);
    }

    /** The keys of which the node is a replica among these members. */
    public KeyRanges rangesOf(String node, RingMembers members) {
        return KeyRanges.of(ring(0, members), node, n);
    }

    /** As nodes tell each other, and as people read it: {@code n=3,vnodes=150}. */
    @Override
    public String toString() {
        return "n=" + n + ",vnodes=" + vnodes;
    }
}
