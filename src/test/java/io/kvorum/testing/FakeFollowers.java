package io.kvorum.testing;

import io.kvorum.bus.CoordinatorMessages.Follow;
import io.kvorum.bus.CoordinatorMessages.MarkNow;
import io.kvorum.bus.CoordinatorMessages.NextEvents;
import io.kvorum.bus.CoordinatorMessages.Unfollow;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.ListEntry;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchEvents;
import io.kvorum.request.WatchRequest;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** A fake of the coordinator's side of watches. Each open watch is a follower, which pulls the events that the test emits. Thread-safe. */
public final class FakeFollowers {
    private final List<WatchRequest> requests = new ArrayList<>();

    /** The open followers by id. Ids count up from 1. */
    private final Map<Long, Follower> open = new HashMap<>();

    private int pulls;

    private static final class Follower {
        /** Batches that were emitted while no pull was pending. */
        private final Queue<WatchEvents> ready = new ArrayDeque<>();

        /** The pull that waits for the next batch, or null if there is none. */
        private Promise<WatchEvents> waiting;

        void tell(WatchEvents events) {
            Promise<WatchEvents> pull = waiting;
            waiting = null;
            if (pull == null) {
                ready.add(events);
            } else {
                pull.complete(events);
            }
        }
    }

    public static WatchEvent put(String key, Versioned state) {
        return new WatchEvent.Put(ListEntry.of(key, state, true), AnswerJson.etagOrNull(state));
    }

    /** Handles the bus messages {@link Follow}, {@link NextEvents}, {@link MarkNow} and {@link Unfollow}. */
    public synchronized Future<?> answer(Object question) {
        if (question instanceof Follow follow) {
            requests.add(follow.request());
            open.put((long) requests.size(), new Follower());
            return Future.succeededFuture((long) requests.size());
        }
        if (question instanceof NextEvents next) {
            pulls++;
            Follower follower = open.get(next.follower());
            if (follower == null) {
                return Future.succeededFuture(new WatchEvents(List.of(), true));
            }
            if (!follower.ready.isEmpty()) {
                return Future.succeededFuture(follower.ready.remove());
            }
            follower.waiting = Promise.promise();
            return follower.waiting.future();
        }
        if (question instanceof MarkNow) {
            tell(new WatchEvent.Synced("last"));
        }
        if (question instanceof Unfollow unfollow && open.containsKey(unfollow.follower())) {
            open.remove(unfollow.follower()).tell(new WatchEvents(List.of(), true));
        }
        return Future.succeededFuture();
    }

    /** Sends the events to every open follower as one batch. */
    public void tell(WatchEvent... events) {
        tell(new WatchEvents(List.of(events), false));
    }

    /** Ends the stream of every open follower with the given event. */
    public void end(WatchEvent last) {
        tell(new WatchEvents(List.of(last), true));
    }

    private synchronized void tell(WatchEvents events) {
        List.copyOf(open.values()).forEach(follower -> follower.tell(events));
    }

    /** Returns all watch requests received so far. */
    public synchronized List<WatchRequest> requests() {
        return List.copyOf(requests);
    }

    /** Returns the number of followers that have not unfollowed. */
    public synchronized int open() {
        return open.size();
    }

    /** Returns the number of {@link NextEvents} messages received so far. */
    public synchronized int pulls() {
        return pulls;
    }
}
