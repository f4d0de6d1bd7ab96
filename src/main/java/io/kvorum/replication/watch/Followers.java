package io.kvorum.replication.watch;

import io.kvorum.replication.watch.JournalMessages.Position;
import io.kvorum.replication.watch.Resumption.Missed;
import io.kvorum.request.WatchEvent;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/**
 * The followers of one view. This class starts each follower after its first barrier, and wakes the followers when the
 * view changes.
 */
final class Followers {
    /** The maximum number of followers woken in one turn of the event loop, so that requests can run in between. */
    private static final int WOKEN_AT_ONCE = 512;

    private static final int MAX_RESUME_TRIES = 3;

    private final View view;
    private final WatchContext context;
    private final Set<Follower> all = new LinkedHashSet<>();
    /** The followers that are waiting for their first barrier. */
    private final Map<Follower, Arrival> arriving = new LinkedHashMap<>();

    private final Queue<Follower> toWake = new ArrayDeque<>();
    private boolean isWaking;
    private boolean hasNews;
    private int wantingValues;
    private int wantingEarlierValues;

    /** A follower's wait for a barrier, with the {@link View#step} at which the wait began. */
    private record Arrival(long at, int tries) {}

    /** The part of an id that determines the journals' replay. Followers with equal values share one replay. */
    private record Since(List<Position> positions, long endsMillis) {}

    Followers(View view, WatchContext context) {
        this.view = view;
        this.context = context;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    boolean wantValues() {
        return wantingValues > 0;
    }

    boolean wantEarlierValues() {
        return wantingEarlierValues > 0;
    }

    boolean areArriving() {
        return !arriving.isEmpty();
    }

    /** The last position in the order of changes up to which no follower needs the keys that lost their value. */
    long needGoneAfter() {
        return all.stream().mapToLong(Follower::needsGoneAfter).min().orElse(Long.MAX_VALUE);
    }

    void add(Follower follower) {
        all.add(follower);
        count(follower, 1);
        // A value that the previous node reported as expired must have expired here too, or it would come back.
        long behindMillis = follower.since() == null
                ? 0
                : follower.since().clockMillis() - context.clock().wallMillis();
        if (behindMillis > 0) {
            long waitMillis =
                    Math.min(behindMillis, context.settings().retention().maxSkewMillis());
            context.scheduler().after(waitMillis + 1, () -> arrive(follower, 0));
        } else {
            arrive(follower, 0);
        }
    }

    private void count(Follower follower, int change) {
        wantingValues += follower.wantsValues() ? change : 0;
        wantingEarlierValues += follower.wantsEarlierValues() ? change : 0;
    }

    private void arrive(Follower follower, int tries) {
        if (all.contains(follower)) {
            arriving.put(follower, new Arrival(view.step(), tries));
            view.barriers().request();
        }
    }

    void remove(Follower follower) {
        if (all.remove(follower)) {
            count(follower, -1);
            arriving.remove(follower);
        }
    }

    /** Ends all streams with the given event. */
    void endAll(WatchEvent last) {
        for (Follower follower : List.copyOf(all)) {
            remove(follower);
            follower.end(last);
        }
    }

    /** Starts the followers that arrived before the given barrier began. */
    void barrierSucceeded(SyncBarrier.Result barrier) {
        Map<Since, Future<Optional<List<Missed>>>> asked = new HashMap<>();
        for (Follower follower : List.copyOf(arriving.keySet())) {
            Arrival arrival = arriving.get(follower);
            if (arrival == null || arrival.at() > barrier.began()) {
                continue;
            }
            arriving.remove(follower);
            WatchId id = follower.since();
            if (id == null || id.positions().isEmpty()) {
                follower.begin(barrier);
            } else {
                asked.computeIfAbsent(
                                new Since(id.positions(), id.endsMillis()),
                                first -> Resumption.find(view, context, id, barrier))
                        .onSuccess(missed -> resume(follower, barrier, missed, arrival.tries() + 1));
            }
        }
    }

    private void resume(Follower follower, SyncBarrier.Result barrier, Optional<List<Missed>> missed, int tries) {
        if (!all.contains(follower)) {
            return;
        }
        if (missed.isPresent()) {
            follower.resume(barrier, missed.get());
        } else if (tries < MAX_RESUME_TRIES && view.hearsMoreThan(barrier)) {
            arrive(follower, tries);
        } else {
            follower.begin(barrier);
        }
    }

    /** Wakes the followers if any of them has waited too long for {@code synced}. */
    void wakeOverdue(long nowNanos) {
        for (Follower follower : all) {
            if (follower.isOverdue(nowNanos)) {
                wake();
                return;
            }
        }
    }

    /** Wakes all followers, after the other reads that end in this turn of the event loop. */
    void wake() {
        hasNews = true;
        if (!isWaking) {
            isWaking = true;
            context.scheduler().soon(this::wakeSome);
        }
    }

    private void wakeSome() {
        if (toWake.isEmpty()) {
            hasNews = false;
            toWake.addAll(all);
        }
        for (int i = 0; i < WOKEN_AT_ONCE && !toWake.isEmpty(); i++) {
            toWake.remove().wake();
        }
        isWaking = hasNews || !toWake.isEmpty();
        if (isWaking) {
            context.scheduler().after(1, this::wakeSome);
        }
    }
}
