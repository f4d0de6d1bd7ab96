package io.kvorum.vertx.cluster;

import io.kvorum.vertx.cluster.Segment.Subscription;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.RegistrationInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Another member, as far as this one has read its keys. It keeps that member's subscriptions in the index. */
final class RemoteMember {
    /** A newcomer reads the segments of all members at once, and its calls must not wait in a queue until they time out. */
    private static final int SEGMENTS_AT_ONCE = 16;

    private final String id;
    private final SharedStore store;
    private final SubscriptionIndex index;
    private final Consumer<Heartbeat> listener;
    private final Coalescer fetches = new Coalescer(this::fetchChanged);
    private final Map<Integer, Segment> segments = new HashMap<>();
    private Heartbeat heartbeat = Heartbeat.NONE;
    private boolean isReadable = true;
    private boolean hasLeft;

    /** @param listener hears of each new heartbeat, before its subscriptions reach the index */
    RemoteMember(String id, SharedStore store, SubscriptionIndex index, Consumer<Heartbeat> listener) {
        this.id = id;
        this.store = store;
        this.index = index;
        this.listener = listener;
    }

    Heartbeat heartbeat() {
        return heartbeat;
    }

    /** Whether the store answered the last read of the heartbeat. If not, the member probably cannot write it either. */
    boolean isReadable() {
        return isReadable;
    }

    /** Yields the same as {@link #accept}. */
    Future<Boolean> read() {
        return store.get(Heartbeat.PREFIX + id)
                .andThen(read -> isReadable = read.succeeded())
                .map(read -> accept(Heartbeat.fromJson(read.value())));
    }

    /** Starts to fetch the segments that have changed, and returns whether the heartbeat follows an earlier one. */
    boolean accept(Heartbeat seen) {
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
    void left() {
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
        int now = Math.min(SEGMENTS_AT_ONCE, numbers.size());
        // A segment that cannot be read is tried again at the next heartbeat, and must not hide those after it.
        return Future.join(
                        numbers.subList(0, now).stream().map(this::fetchSegment).toList())
                .transform(fetched -> fetchAll(numbers.subList(now, numbers.size())));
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
        for (Subscription one : before.subscriptions()) {
            if (!after.subscriptions().contains(one)) {
                index.remove(one.address(), new RegistrationInfo(id, one.seq(), false));
            }
        }
        for (Subscription one : after.subscriptions()) {
            if (!before.subscriptions().contains(one)) {
                index.add(one.address(), new RegistrationInfo(id, one.seq(), false));
            }
        }
    }
}
