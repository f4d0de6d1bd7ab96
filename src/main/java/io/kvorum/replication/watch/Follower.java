package io.kvorum.replication.watch;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.watch.Resumption.Missed;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchEvents;
import io.kvorum.request.WatchRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One client's stream of events, represented as a position in its view's order of changes. A follower that does not
 * request events costs no more than that position.
 */
final class Follower {
    /**
     * The time after which a stream is due a signal. It is checked twice a second, so no stream is silent for more than
     * 5 seconds.
     */
    static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(4_500);

    /** The minimum time between two reports of a load's progress. It is well below the timeouts that clients use. */
    private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final int BATCH_BYTES = 64 * 1024;
    /** The overhead of an event in transit, in addition to its key and values. */
    private static final int EVENT_BYTES = 128;

    /** The values of the next batch are read together, and at least this many. */
    private static final int VALUES_READ_AHEAD = 32;

    private final View view;
    private final WatchRequest request;
    private final WatchContext context;
    /** The id with which the client would resume; null until it has one. */
    private WatchId id;

    private boolean hasBegun;
    private long position;
    /** Keys that lost their value up to this position are not sent, because a resync has already omitted them. */
    private long stateFrom;
    /** The keys to send first after a resume. */
    private List<Missed> missed = List.of();

    private boolean needsResync;
    /**
     * The first event of a follower that did not request the state, until it is sent. A client that disconnected after
     * any earlier event would have no id.
     */
    private WatchEvent.Synced start;
    /**
     * The {@link View#step} at which the barrier of the last {@code synced} began; 0 if the next {@code synced} is due
     * immediately.
     */
    private long syncedWith;

    private long signalledNanos;
    /** The {@link InitialLoad#progress} when the follower was last woken. */
    private long progress;
    /** When the follower was last told of progress, or else arrived. */
    private long progressNanos;

    private Promise<WatchEvents> waiting;
    /** The final event, once the stream is ending. */
    private WatchEvent end;

    Follower(View view, WatchRequest request, WatchId sinceOrNull, WatchContext context) {
        this.view = view;
        this.request = request;
        this.id = sinceOrNull;
        this.context = context;
        this.signalledNanos = context.clock().nanoTime();
        this.progress = view.load().progress();
        this.progressNanos = signalledNanos;
    }

    View view() {
        return view;
    }

    boolean wantsValues() {
        return request.values();
    }

    /** Whether the follower may be sent the values that the keys had before it arrived. */
    boolean wantsEarlierValues() {
        return request.values() && (request.state() || request.since() != null);
    }

    /** The id from which the follower resumes; null if it does not resume. */
    WatchId since() {
        return id;
    }

    /** The follower needs no key that lost its value at or before the returned position. */
    long needsGoneAfter() {
        return hasBegun ? Math.max(position, stateFrom) : 0;
    }

    /**
     * Starts the stream after a barrier. All keys are sent first if the client requested them, or if its id cannot be
     * resumed.
     */
    void begin(SyncBarrier.Result barrier) {
        needsResync = request.state() || id != null;
        if (!needsResync) {
            id = view.barriers().id();
            start = view.barriers().synced();
            syncedWith = barrier.began();
        }
        resume(barrier, List.of());
    }

    /** Starts the stream after a barrier, sending the given keys first. */
    void resume(SyncBarrier.Result barrier, List<Missed> keys) {
        hasBegun = true;
        position = barrier.changes();
        missed = keys;
        wake();
    }

    /** Ends the stream with the given event, or without an event if that is null. */
    void end(WatchEvent lastOrNull) {
        end = lastOrNull;
        if (waiting != null) {
            answer(new WatchEvents(lastOrNull == null ? List.of() : List.of(lastOrNull), true));
        }
    }

    /**
     * Yields the next events; see {@link io.kvorum.request.WatchEvents}. An earlier request that is still waiting has
     * been abandoned by its caller.
     */
    Future<WatchEvents> next() {
        if (waiting != null) {
            answer(new WatchEvents(List.of(), false));
        }
        Promise<WatchEvents> events = Promise.promise();
        waiting = events;
        if (end != null) {
            end(end);
        } else {
            wake();
        }
        return events.future();
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - signalledNanos >= SILENCE_NANOS;
    }

    /** Responds to the waiting request, if there is anything to send. */
    void wake() {
        if (waiting == null) {
            return;
        }
        Batch batch = new Batch();
        if (start != null) {
            batch.signal(start);
            start = null;
        }
        if (hasBegun && addChanges(batch)) {
            addSynced(batch);
        }
        if (!hasBegun) {
            addProgress(batch);
        }
        if (isOverdue(context.clock().nanoTime())) {
            batch.signal(new WatchEvent.Stale(whyStale()));
            syncedWith = 0;
        }
        if (!batch.events.isEmpty()) {
            answer(new WatchEvents(batch.events, false));
        }
    }

    private void answer(WatchEvents events) {
        Promise<WatchEvents> answered = waiting;
        waiting = null;
        answered.complete(events);
    }

    private KvorumException whyStale() {
        if (view.barriers().failure() != null) {
            return view.barriers().failure();
        }
        return new KvorumException(
                FailureCode.OVERLOADED,
                hasBegun && view.barriers().fresh() != null
                        ? "The client is reading events more slowly than they arrive"
                        : "The node is still fetching the latest state of the watched keys from their replicas");
    }

    /** Adds pending changes to the batch, and returns whether the follower has then caught up. */
    private boolean addChanges(Batch batch) {
        ViewKeys keys = view.keys();
        if (needsResync || needsGoneAfter() < keys.floor()) {
            resync(batch);
        }
        while (!missed.isEmpty()) {
            Missed next = missed.get(0);
            if (idCoversEndOf(keys.get(next.key()))) {
                resync(batch);
                break;
            }
            if (!batch.add(next.key(), keys.get(next.key()), next.expired())) {
                readAhead(missed.stream().map(key -> keys.get(key.key())).iterator());
                return false;
            }
            missed = missed.subList(1, missed.size());
        }
        for (ViewKey key : keys.changedAfter(position)) {
            if (idCoversEndOf(key)) {
                resync(batch);
                return addChanges(batch);
            }
            if ((key.hasValue() || key.changedAt > stateFrom) && !batch.add(key.key, key, false)) {
                readAhead(keys.changedAfter(position).iterator());
                return false;
            }
            position = key.changedAt;
        }
        position = keys.changes();
        return true;
    }

    /**
     * Whether the follower's id already covers the expiry of a value that the view shows, as after the clock was set
     * back. A {@code put} carries no id, so a follower that resumed right after that event would keep the value
     * forever.
     */
    private boolean idCoversEndOf(ViewKey keyOrNull) {
        return keyOrNull != null && !id.positions().isEmpty() && keyOrNull.expiresMillis <= id.endsMillis();
    }

    private void resync(Batch batch) {
        needsResync = false;
        position = 0;
        stateFrom = view.keys().changes();
        missed = List.of();
        syncedWith = 0;
        // The id has no positions, because a follower that disconnects before the next synced has only some of the
        // keys.
        id = new WatchId(List.of(), 0, context.clock().wallMillis());
        batch.events.add(new WatchEvent.Resync(id.encode(view.filter())));
    }

    /** Requests reads of the values that the next events need and that the view has not cached. */
    private void readAhead(Iterator<ViewKey> next) {
        long bytes = 0;
        for (int keys = 0;
                wantsValues() && next.hasNext() && (keys < VALUES_READ_AHEAD || bytes < BATCH_BYTES);
                keys++) {
            ViewKey key = next.next();
            bytes += EVENT_BYTES;
            if (key != null && key.hasValue()) {
                bytes += key.key.length() + key.put.entry().valueBytes();
                if (key.lacksValues()) {
                    view.readValues(key);
                }
            }
        }
    }

    /** Progress does not count as a signal, because clients that ignore it still expect {@code stale}. */
    private void addProgress(Batch batch) {
        long now = context.clock().nanoTime();
        boolean hasProgressed = view.load().progress() > progress;
        progress = view.load().progress();
        if (hasProgressed && now - progressNanos >= PROGRESS_NANOS) {
            progressNanos = now;
            batch.events.add(new WatchEvent.Loading(view.keys().size()));
        }
    }

    private void addSynced(Batch batch) {
        SyncBarrier.Result barrier = view.barriers().fresh();
        if (barrier != null && view.barriers().isNewsFor(syncedWith)) {
            syncedWith = barrier.began();
            id = view.barriers().id();
            batch.signal(view.barriers().synced());
        }
    }

    /** The events of one response. */
    private final class Batch {
        private final List<WatchEvent> events = new ArrayList<>(2);
        private long bytes;

        void signal(WatchEvent syncedOrStale) {
            events.add(syncedOrStale);
            signalledNanos = context.clock().nanoTime();
        }

        /** Adds an event with the view's state of a key, and returns whether that was possible. */
        boolean add(String key, ViewKey heldOrNull, boolean expired) {
            boolean hasValue = heldOrNull != null && heldOrNull.hasValue();
            if (bytes >= BATCH_BYTES || (hasValue && wantsValues() && heldOrNull.putWithValues == null)) {
                return false;
            }
            bytes += EVENT_BYTES + key.length();
            if (hasValue) {
                events.add(wantsValues() ? heldOrNull.putWithValues : heldOrNull.put);
                bytes += wantsValues() ? heldOrNull.put.entry().valueBytes() : 0;
            } else if (expired || (heldOrNull != null && heldOrNull.expired)) {
                id = id.at(context.clock().wallMillis());
                events.add(new WatchEvent.Expire(key, id.encode(view.filter())));
            } else {
                events.add(new WatchEvent.Delete(key));
            }
            return true;
        }
    }
}
