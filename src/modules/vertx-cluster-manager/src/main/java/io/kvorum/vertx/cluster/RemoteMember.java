package io.kvorum.vertx.cluster;

import io.kvorum.vertx.cluster.Segment.Subscription;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The local view of another member. It mirrors that member's event bus subscriptions into the index.
 *
 * <p>A member stores its subscriptions in numbered segments, and its heartbeat lists the revision of each. Only the
 * segments whose revision has advanced are fetched.
 */
final class RemoteMember {
    /**
     * The limit on concurrent fetches from one member. A new member fetches from all others at once, and without a
     * limit its requests would time out in the queue.
     */
    private static final int MAX_CONCURRENT_FETCHES = 16;

    private final String id;
    private final SharedStore store;
    private final SubscriptionIndex index;
    private final Consumer<Heartbeat> listener;
    private final Coalescer fetches = new Coalescer(this::fetchChanged);

    /** The last fetched revision of each segment, by number. The index holds exactly their subscriptions. */
    private final Map<Integer, Segment> segments = new HashMap<>();

    /** The heartbeat with the highest sequence number seen so far. */
    private Heartbeat heartbeat = Heartbeat.NONE;

    /** Whether the last read of the heartbeat succeeded; true before the first. */
    private boolean isReadable = true;

    /** Once true, late heartbeats and segments are ignored, so that they cannot restore any subscription. */
    private boolean hasLeft;

    /**
     * Creates the view without reading anything.
     *
     * @param listener receives each new heartbeat, before its subscriptions reach the index
     */
    RemoteMember(String id, SharedStore store, SubscriptionIndex index, Consumer<Heartbeat> listener) {
        this.id = id;
        this.store = store;
        this.index = index;
        this.listener = listener;
    }

    Heartbeat heartbeat() {
        return heartbeat;
    }

    /** Whether the last read of the heartbeat succeeded. If not, the member probably cannot write it either. */
    boolean isReadable() {
        return isReadable;
    }

    /** Reads the member's heartbeat from the store, passes it to {@link #onHeartbeat}, and yields that method's result. */
    Future<Boolean> readHeartbeat() {
        return store.get(Heartbeat.PREFIX + id)
                .andThen(read -> isReadable = read.succeeded())
                .map(read -> onHeartbeat(Heartbeat.fromJson(read.value())));
    }

    /**
     * Records a heartbeat if it is new, and starts to fetch the segments that have changed.
     *
     * @return whether the heartbeat has advanced. The first one seen does not count, because a dead member may have
     *     left it behind
     */
    boolean onHeartbeat(Heartbeat seen) {
        Heartbeat before = heartbeat;
        if (seen.sequence() > before.sequence() && !hasLeft) {
            heartbeat = seen;
            listener.accept(seen);
        }
        fetch();
        return before.sequence() > 0 && seen.sequence() > before.sequence();
    }

    Future<Void> fetch() {
        return fetches.run();
    }

    /** Takes the member's subscriptions out of the index. */
    void markLeft() {
        List.copyOf(segments.keySet()).forEach(number -> replace(number, Segment.EMPTY));
        hasLeft = true;
    }

    private Segment segment(int number) {
        return segments.getOrDefault(number, Segment.EMPTY);
    }

    private Future<Void> fetchChanged() {
        List<Long> revisions = heartbeat.revisions();
        return fetchAll(IntStream.range(0, revisions.size())
                .filter(number -> segment(number).revision() < revisions.get(number))
                .boxed()
                .toList());
    }

    private Future<Void> fetchAll(List<Integer> numbers) {
        if (numbers.isEmpty() || hasLeft) {
            return Future.succeededFuture();
        }
        int batchSize = Math.min(MAX_CONCURRENT_FETCHES, numbers.size());
        // A segment that cannot be read is retried at the next heartbeat, and must not block those after it.
        return Future.join(numbers.subList(0, batchSize).stream()
                        .map(this::fetchSegment)
                        .toList())
                .transform(fetched -> fetchAll(numbers.subList(batchSize, numbers.size())));
    }

    private Future<?> fetchSegment(int number) {
        return store.get(Segment.key(id, number))
                .map(read -> Segment.fromJson(read.value()))
                .onSuccess(read -> {
                    if (!hasLeft && read.revision() > segment(number).revision()) {
                        replace(number, read);
                    }
                });
    }

    private void replace(int number, Segment after) {
        Segment before = segment(number);
        segments.put(number, after);
        for (Subscription subscription : before.subscriptions()) {
            if (!after.subscriptions().contains(subscription)) {
                index.remove(subscription.address(), new RegistrationInfo(id, subscription.seq(), false));
            }
        }
        for (Subscription subscription : after.subscriptions()) {
            if (!before.subscriptions().contains(subscription)) {
                index.add(subscription.address(), new RegistrationInfo(id, subscription.seq(), false));
            }
        }
    }
}
