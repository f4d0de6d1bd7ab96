package io.kvorum.replication.transfer;

import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.RingMembers;

/**
 * Which records a node asks for: those of the keys that it is a replica of on the ring of {@code members} and not on the
 * ring of {@code held}. Named by nodes and not by ranges, for every node computes the same rings from them.
 *
 * @param node the node that asks
 * @param members the members in force
 * @param held those whose ring tells what the node holds already; empty when it holds nothing
 * @param since epoch up to which the sources must have settled to count, at least 0: of changes until then the node asks
 *     nobody who left by them
 */
public record TransferRequest(String node, RingMembers members, RingMembers held, long since) {
    /** The keys that are asked for. */
    public KeyRanges ranges(Placement placement) {
        return placement.rangesOf(node, members).minus(placement.rangesOf(node, held));
    }
}
