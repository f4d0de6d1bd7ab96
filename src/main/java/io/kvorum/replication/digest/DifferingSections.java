package io.kvorum.replication.digest;

import io.kvorum.replication.Scope;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.BitSet;

/**
 * A search for the sections of the ring in which another replica's records may differ from this node's. It compares only
 * the part of each section that both nodes replicate, so equal replicas have no differing section.
 */
final class DifferingSections {
    /** How many times in a row a section must differ. A write in progress makes a section differ for a moment. */
    private static final int ROUNDS = 3;

    private static final long BETWEEN_ROUNDS_MILLIS = 500;
    /**
     * The pause between requests for digests that are not ready. Each request makes the node compute for a few
     * milliseconds, and in the pause the node serves its clients.
     */
    static final long COUNTING_MILLIS = 5;

    private final String self;
    private final String other;
    private final DigestSource nodes;
    private final Scope scope;
    private final Buckets shared;
    private final Differences.Side side;
    /** The buckets that have differed in every round. */
    private final BitSet differing = new BitSet();

    private final Promise<KeyRanges> found = Promise.promise();
    private int rounds;

    /** Prepares a search of the ranges that both nodes replicate. */
    DifferingSections(Scope scope, Differences.Ports ports, String other, KeyRanges ranges, Differences.Side side) {
        this.self = ports.self();
        this.other = other;
        this.nodes = ports.sections();
        this.scope = scope;
        this.side = side;
        this.shared = Sections.within(ranges);
        differing.set(0, shared.count());
    }

    /** Yields the shared parts of the differing sections. Fails if either node does not respond. */
    Future<KeyRanges> find() {
        ask();
        return scope.guard(found.future());
    }

    private void ask() {
        if (rounds == ROUNDS || differing.isEmpty()) {
            found.complete(differingRanges());
            return;
        }
        Future<long[]> own = nodes.digests(self, shared);
        Future<long[]> others = nodes.digests(other, shared);
        Future.join(own, others).onComplete(answered -> compare(own.result(), others.result()), found::fail);
    }

    private KeyRanges differingRanges() {
        KeyRanges.Builder ranges = new KeyRanges.Builder();
        shared.forEach((bucket, start, end) -> {
            if (differing.get(bucket)) {
                ranges.add(start, end);
            }
        });
        return ranges.build();
    }

    private void compare(long[] own, long[] others) {
        if (own == null || others == null) {
            // Poll only a node that is not ready. A node that is ready would send all its digests again with each
            // response.
            scope.after(
                    COUNTING_MILLIS,
                    own == null && others == null ? this::ask : () -> await(own == null ? self : other));
            return;
        }
        for (int bucket = differing.nextSetBit(0); bucket >= 0; bucket = differing.nextSetBit(bucket + 1)) {
            if (own[bucket] == others[bucket] || (side == Differences.Side.OTHER && others[bucket] == 0)) {
                differing.clear(bucket);
            }
        }
        if (side == Differences.Side.OTHER) {
            // A node that fetches the other's records serves no reads meanwhile, so it does not wait for writes to end.
            found.complete(differingRanges());
            return;
        }
        rounds++;
        scope.after(BETWEEN_ROUNDS_MILLIS, this::ask);
    }

    private void await(String node) {
        nodes.digests(node, shared)
                .onComplete(
                        digests -> scope.after(COUNTING_MILLIS, digests == null ? () -> await(node) : this::ask),
                        found::fail);
    }
}
