package io.kvorum.replication.transfer;

import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.ring.RingMembers;
import java.util.function.BiFunction;

/**
 * A request for the records of the keys that a node replicates on the ring of {@code members}, but not on the ring of
 * {@code held}. It names nodes rather than ranges, because every node computes the same rings from them.
 *
 * @param node the requesting node
 * @param members the current members
 * @param held the nodes whose ring describes what the requesting node already holds; empty if it holds nothing
 * @param since the epoch up to which a source must have settled to count, at least 0. The node does not ask nodes that
 *     had left by then
 * @param keys the ranges themselves if the cluster has had a move, because the wire format does not carry the rings'
 *     zones, or if only a part is requested; otherwise null
 */
public record TransferRequest(
        String node, RingMembers members, RingMembers held, long since, KeyRanges keys, TransferScan scan) {
    public TransferRequest(String node, RingMembers members, RingMembers held, long since, KeyRanges keys) {
        this(node, members, held, since, keys, TransferScan.ALL);
    }

    /** Creates the request for a cluster that has never had a move. */
    public TransferRequest(String node, RingMembers members, RingMembers held, long since) {
        this(node, members, held, since, null);
    }

    public TransferRequest with(TransferScan other) {
        return of(keys, other);
    }

    /** The request for a part of the ranges. */
    TransferRequest of(KeyRanges part, TransferScan how) {
        return new TransferRequest(node, members, held, since, part, how);
    }

    /**
     * The requested key ranges.
     *
     * @param rangesOf equivalent to {@link Placement#rangesOf}
     */
    public KeyRanges ranges(BiFunction<String, RingMembers, KeyRanges> rangesOf) {
        return keys != null ? keys : rangesOf.apply(node, members).minus(rangesOf.apply(node, held));
    }
}
