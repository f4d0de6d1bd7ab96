package io.kvorum.peer;

import java.util.Collection;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The memory of the items that one event loop has queued for all its peers, or sent to them without a response yet.
 *
 * <p>Admission control limits the requests in progress, but a request ends once its quorum has responded. What it sent
 * to a frozen replica stays until the call times out, so each frozen peer would fill queues of its own. Above the limit,
 * new items for such peers are refused: the other replicas still make the quorum, and a refused write becomes a hint.
 */
final class CallBacklog {
    /** An estimate of the heap for an item's objects and for the callbacks that await its result. */
    private static final int OBJECT_BYTES = 512;

    /** At this multiple of the limit no queue grows any more, even if its peer responds. */
    private static final int HARD_LIMIT_FACTOR = 4;

    /**
     * A peer that holds less than this part of the limit is not the cause of the backlog, and is not refused for being
     * sick or suspected. A quorum may need it: a node whose memory is full still serves reads and deletes.
     */
    private static final int ALLOWANCE_DIVISOR = 32;

    /** At this multiple of the limit the allowances end, so that many frozen peers leave room for those that respond. */
    private static final int ALLOWANCE_LIMIT_FACTOR = 2;

    private final LongSupplier limit;
    private final BooleanSupplier isAnyPeerResponsive;
    private final PipelinePermits permits = PipelinePermits.ofLoop();

    /** The estimated memory of all peers' items. It can exceed the limit, at which refusals only begin. */
    private long bytes;

    /**
     * Creates an empty backlog.
     *
     * @param isAnyPeerResponsive whether any peer responds. If none does, this node itself has probably paused
     */
    CallBacklog(LongSupplier limit, BooleanSupplier isAnyPeerResponsive) {
        this.limit = limit;
        this.isAnyPeerResponsive = isAnyPeerResponsive;
    }

    /** Creates the backlog of a loop, given a live view of that loop's links. */
    static CallBacklog ofLinks(PeerSettings settings, Collection<PeerLink> links) {
        return new CallBacklog(settings.backlogBytes(), () -> links.stream()
                .anyMatch(link -> link.peer().isResponsive()));
    }

    /** Returns one peer's share of the loop's permits. */
    PipelinePermits newPermits() {
        return permits.forPeer();
    }

    /** Returns one peer's share of this backlog, which all batchers for that peer use. */
    PeerBatcher.Memory of(BooleanSupplier isResponsive) {
        return new PeerBatcher.Memory() {
            private long peerBytes;

            @Override
            public boolean tryTake(int itemBytes, boolean mustQueue) {
                if (isFull(mustQueue)) {
                    return false;
                }
                add(itemBytes + OBJECT_BYTES);
                return true;
            }

            private boolean isFull(boolean mustQueue) {
                long max = limit.getAsLong();
                if (bytes <= max) {
                    return false;
                }
                if (mustQueue && bytes > HARD_LIMIT_FACTOR * max) {
                    return true;
                }
                boolean exceedsAllowance = peerBytes > max / ALLOWANCE_DIVISOR || bytes > ALLOWANCE_LIMIT_FACTOR * max;
                return exceedsAllowance && !isResponsive.getAsBoolean() && isAnyPeerResponsive.getAsBoolean();
            }

            @Override
            public void release(int itemBytes) {
                add(-(itemBytes + OBJECT_BYTES));
            }

            private void add(long change) {
                bytes += change;
                peerBytes += change;
            }
        };
    }
}
