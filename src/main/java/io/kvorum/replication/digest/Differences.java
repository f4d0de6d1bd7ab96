package io.kvorum.replication.digest;

import io.kvorum.replication.Scope;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;
import io.vertx.core.Future;
import java.util.Arrays;

/**
 * A search for the key ranges in which one of two nodes holds records that the other lacks, or holds in another
 * version. It compares digests, first of sections ({@link DifferingSections}) and then of ever smaller buckets
 * ({@link DifferingBuckets}), and returns its findings in parts. It reads no values, and scans only where the nodes
 * differ. A search that is repeated after an interruption therefore skips what has been repaired.
 *
 * <p>A record outside all returned ranges was on both nodes at some time during the search, or was written after the
 * search began. Records are the same if their dots and key attributes are.
 */
public final class Differences {
    private final Scope scope;
    private final Ports ports;
    private final String other;
    private final KeyRanges ranges;
    private final Side side;
    private final DifferingSections sections;
    /** Null until the differing sections are known, and if they are not narrowed. */
    private DifferingBuckets buckets;

    private boolean knowsSections;

    /** The node whose records are sought. */
    public enum Side {
        /** This node's records that the other node may lack. */
        OWN,
        /** The same, where the other node may hold many more records, as after this node has removed some of its own. */
        OWN_SUBSET,
        /** The other node's records that this node may lack. */
        OTHER
    }

    /**
     * The digests of all nodes.
     *
     * @param minSections this node's records are narrowed down only if it has some in this many sections
     */
    public record Ports(String self, DigestSource sections, BucketDigests.Source buckets, int minSections) {
        /**
         * These ports, which also report each response that says that a node is still computing digests. In a large store,
         * one step of a search can take longer than a task may go without progress. The reports end with the scope.
         */
        public Ports reportingPolls(Scope scope, Runnable advanced) {
            DigestSource polledSections =
                    (node, asked) -> scope.guard(sections.digests(node, asked)).onSuccess(digests -> {
                        if (digests == null) {
                            advanced.run();
                        }
                    });
            BucketDigests.Source polledBuckets =
                    (node, request) -> scope.guard(buckets.ask(node, request)).onSuccess(scan -> {
                        // A search that keeps failing begins scans too, but does not continue them.
                        if (request.buckets() == null && scan.digests() == null) {
                            advanced.run();
                        }
                    });
            return new Ports(self, polledSections, polledBuckets, minSections);
        }
    }

    /** Prepares a search without sending anything. */
    public Differences(Scope scope, Ports ports, String other, KeyRanges ranges, Side side) {
        this.scope = scope;
        this.ports = ports;
        this.other = other;
        this.ranges = ranges;
        this.side = side;
        this.sections = new DifferingSections(scope, ports, other, ranges, side);
    }

    public boolean hasNext() {
        return !knowsSections || (buckets != null && buckets.hasNext());
    }

    /**
     * Yields the next differing ranges, which may be none. Fails if either node does not respond, which ends the
     * search.
     */
    public Future<KeyRanges> next() {
        return knowsSections ? buckets.next() : sections.find().compose(this::narrow);
    }

    /** The part of the ranges in which {@link #next} will return nothing more. It grows in ring order. */
    public KeyRanges searched() {
        return hasNext() ? ranges.before(knowsSections ? buckets.position() : 0) : ranges;
    }

    /** An estimate of the sought records in the ranges that {@link #next} has yielded last; 0 if they were not counted. */
    public double foundRecords() {
        return buckets == null ? 0 : buckets.foundRecords();
    }

    private Future<KeyRanges> narrow(KeyRanges differing) {
        return (differing.isEmpty() ? Future.succeededFuture(false) : scope.guard(paysToNarrow())).compose(pays -> {
            knowsSections = true;
            if (!pays) {
                return Future.succeededFuture(differing);
            }
            buckets = new DifferingBuckets(scope, ports, other, side, differing);
            return buckets.next();
        });
    }

    /** Narrowing does not pay for the records of a small store. Digests that are still being computed indicate a large one. */
    private Future<Boolean> paysToNarrow() {
        return side == Side.OTHER
                ? Future.succeededFuture(true)
                : ports.sections()
                        .digests(ports.self(), Sections.within(KeyRanges.ALL))
                        .map(own -> own == null
                                || Arrays.stream(own)
                                                .filter(digest -> digest != 0)
                                                .count()
                                        >= ports.minSections());
    }
}
