package io.kvorum.vertx.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.recipe.Stopwatch;
import io.kvorum.vertx.cluster.Segment.Subscription;
import io.vertx.core.Future;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Writes this member's own keys: its segments and its heartbeat. A write that fails is repeated with the next heartbeat. */
final class Publisher {
    private static final long RENEWAL_MILLIS = SharedStore.TTL.toMillis() / 5;

    private final String id;
    private final SharedStore store;
    private final LoopTimers scheduler;
    private final Coalescer writes = new Coalescer(this::write);
    private final List<OwnSegment> segments = new ArrayList<>();
    private final Deque<OwnSegment> withRoom = new ArrayDeque<>();
    private final Map<Subscription, OwnSegment> places = new HashMap<>();
    private final long timeoutMillis;
    private final HeartbeatLease lease;
    private List<String> closing = List.of();
    private NodeInfo info;
    /** Always of the same length, because a full store takes only values that do not grow. */
    private long sequence = 1_000_000_000_000L;

    /** The revisions in the last heartbeat that the store has acknowledged. */
    private List<Long> announced = List.of();

    private long renewedMillis;
    private boolean isWithdrawn;

    Publisher(String id, long timeoutMillis, SharedStore store, LoopTimers scheduler) {
        this.id = id;
        this.store = store;
        this.scheduler = scheduler;
        this.timeoutMillis = timeoutMillis;
        this.lease = new HeartbeatLease(scheduler, timeoutMillis);
    }

    HeartbeatLease lease() {
        return lease;
    }

    /** Null until the event bus listens. */
    NodeInfo info() {
        return info;
    }

    boolean hasSubscriptions() {
        return !places.isEmpty();
    }

    /** Sets {@link Heartbeat#closing}, and publishes it at once if it names somebody new. */
    void closing(List<String> members) {
        boolean isNews = !closing.containsAll(members);
        closing = members;
        if (isNews) {
            publish();
        }
    }

    /** Succeeds when any member that reads the store would find the subscription. */
    Future<Void> add(Subscription subscription) {
        String address = subscription.address();
        if (address.length() > Segment.MAX_ADDRESS_LENGTH || !UTF_8.newEncoder().canEncode(address)) {
            return Future.failedFuture(
                    new IllegalArgumentException("A clustered event bus address must be valid Unicode"
                            + " of at most " + Segment.MAX_ADDRESS_LENGTH + " characters, got one of "
                            + address.length()
                            + ". Use another address, or a local consumer"));
        }
        if (withRoom.isEmpty()) {
            OwnSegment added = new OwnSegment(segments.size());
            segments.add(added);
            withRoom.push(added);
        }
        OwnSegment segment = withRoom.peek();
        places.put(subscription, segment);
        segment.subscriptions.add(subscription);
        if (segment.isFull()) {
            withRoom.pop();
        }
        return publishChange(segment);
    }

    Future<Void> remove(Subscription subscription) {
        OwnSegment segment = places.remove(subscription);
        if (segment == null) {
            return Future.succeededFuture();
        }
        if (segment.isFull()) {
            withRoom.push(segment);
        }
        segment.subscriptions.remove(subscription);
        return publishChange(segment);
    }

    private Future<Void> publishChange(OwnSegment segment) {
        long revision = ++segment.revision;
        segment.isDirty = true;
        return publish()
                .compose(written -> isAnnounced(segment, revision)
                        ? Future.succeededFuture()
                        : Future.failedFuture(segment.failure));
    }

    private boolean isAnnounced(OwnSegment segment, long revision) {
        return segment.number < announced.size() && announced.get(segment.number) >= revision;
    }

    Future<Void> publish(NodeInfo eventBus) {
        info = eventBus;
        return publish();
    }

    /** Writes the changed segments and a heartbeat. Only the heartbeat must succeed: a refused segment does not make a member dead. */
    Future<Void> publish() {
        return writes.run();
    }

    /** Makes the next heartbeat rewrite all segments. */
    void renew() {
        renewedMillis = scheduler.wallMillis();
        segments.forEach(segment -> segment.isDirty = true);
    }

    /** Deletes the keys, and writes none again. */
    Future<Void> withdraw() {
        isWithdrawn = true;
        return writes.run();
    }

    private Future<Void> write() {
        if (isWithdrawn) {
            return Future.join(Stream.concat(
                                    segments.stream().map(segment -> segment.key), Stream.of(Heartbeat.PREFIX + id))
                            .map(store::delete)
                            .toList())
                    .mapEmpty();
        }
        // By the wall clock, because keys also expire while this machine is suspended.
        if (Math.abs(scheduler.wallMillis() - renewedMillis) > RENEWAL_MILLIS) {
            renew();
        }
        return Future.join(segments.stream()
                        .filter(segment -> segment.isDirty)
                        .map(OwnSegment::write)
                        .toList())
                .transform(written -> announce());
    }

    /** If the store refuses the new revisions, as it does when it is full, the old ones still show that this member lives. */
    private Future<Void> announce() {
        List<Long> revisions = segments.stream().map(segment -> segment.stored).toList();
        return heartbeat(revisions, closing).recover(cause -> {
            segments.forEach(segment -> segment.failure = cause);
            return revisions.equals(announced) && closing.isEmpty()
                    ? Future.failedFuture(cause)
                    : heartbeat(announced, List.of());
        });
    }

    private Future<Void> heartbeat(List<Long> revisions, List<String> closingMembers) {
        Stopwatch sent = scheduler.startStopwatch();
        Heartbeat heartbeat = new Heartbeat(++sequence, info, revisions, timeoutMillis, closingMembers);
        return store.put(Heartbeat.PREFIX + id, heartbeat.toJson()).andThen(put -> {
            if (put.succeeded()) {
                announced = revisions;
                lease.renew(sent);
            }
        });
    }

    private final class OwnSegment {
        private final int number;
        private final String key;
        private final Set<Subscription> subscriptions = new HashSet<>();
        private long revision;
        /** The last revision that the store has acknowledged. */
        private long stored;

        private boolean isDirty;
        private Throwable failure;

        OwnSegment(int number) {
            this.number = number;
            this.key = Segment.key(id, number);
        }

        boolean isFull() {
            return subscriptions.size() == Segment.MAX_SUBSCRIPTIONS;
        }

        Future<Void> write() {
            long written = revision;
            isDirty = false;
            return store.put(key, new Segment(written, subscriptions).toJson()).andThen(put -> {
                if (put.succeeded()) {
                    stored = written;
                } else {
                    isDirty = true;
                    failure = put.cause();
                }
            });
        }
    }
}
