package io.kvorum.vertx.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.recipe.LockHeldException;
import io.kvorum.recipe.LockOptions;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeoutException;

/** The locks that one member holds or waits for. Confined to the member's event loop. */
final class Locks {
    static final long MAX_POLL_MILLIS = 500;

    /** However many locks the member waits for, it polls about once in this time. */
    private static final long MILLIS_BETWEEN_POLLS = 4;

    private static final long WATCH_LINGER_MILLIS = 10_000;
    private static final int CLOSED_AT_ONCE = 128;

    private final EventBusMember member;
    private final SharedStore store;
    private final LoopTimers scheduler;
    private final String clusterName;
    private final LockTerms terms;
    private final Throttle attempts;
    private final Random jitter;

    /** By the lock's owner key. */
    private final Map<String, LockWaiters> queues = new HashMap<>();

    private long acquisitions;
    private int polling;
    private long lastPollMillis;
    private boolean isWatching;
    private boolean isClosed;

    Locks(EventBusMember member, SharedStore store, LoopTimers scheduler, String clusterName, LockTerms terms) {
        this.member = member;
        this.store = store;
        this.scheduler = scheduler;
        this.clusterName = clusterName;
        this.terms = terms;
        this.attempts = new Throttle(scheduler, store::isTransient);
        this.jitter = new Random(member.membership().id().hashCode());
    }

    Future<HeldLock> acquire(String name, long waitMillis) {
        if (isClosed) {
            return Future.failedFuture(closed());
        }
        String key = LockOwner.key(name);
        if (queues.containsKey(key)) {
            return queues.get(key).add(waitMillis);
        }
        LockWaiters queue = new LockWaiters(this, scheduler, name);
        queues.put(key, queue);
        queue.drained().onSuccess(unused -> queues.remove(key));
        Future<HeldLock> lock = queue.add(waitMillis);
        queue.serve();
        return lock;
    }

    /** Ends all waits, and releases all locks. Yields false if it has given up waiting for the store. */
    Future<Boolean> close() {
        isClosed = true;
        Throwable reason = closed();
        List<LockWaiters> all = List.copyOf(queues.values());
        Future<Boolean> released = Future.succeededFuture(true);
        // Each group has its own deadline, because a healthy store also takes long for thousands of locks.
        for (int from = 0; from < all.size(); from += CLOSED_AT_ONCE) {
            List<LockWaiters> group = all.subList(from, Math.min(all.size(), from + CLOSED_AT_ONCE));
            released = released.compose(previous -> member.whileClosing(
                    Future.join(group.stream().map(queue -> queue.close(reason)).toList())));
        }
        return released;
    }

    private static Throwable closed() {
        return new IllegalStateException("This member has left the cluster");
    }

    OwnerAcquisition newAcquisition(String name) {
        String own = member.membership().id();
        String id = UUID.nameUUIDFromBytes((own + "/" + acquisitions++).getBytes(UTF_8))
                .toString();
        LockOwner owner = new LockOwner(own, id, member.publisher().lease().silenceMillis());
        LockKeys keys = new LockKeys(store, scheduler, name, owner);
        return new OwnerAcquisition(
                clusterName + "/" + name, keys, terms, member.membership(), member.publisher(), scheduler);
    }

    Future<HeldLock> attempt(OwnerAcquisition acquisition) {
        return attempts.run(acquisition::attempt);
    }

    Throwable heldHere(String name) {
        return new LockHeldException(clusterName + "/" + name, LockOptions.DEFAULT.holder());
    }

    boolean mayPass(Throwable failure) {
        return failure instanceof LockHeldException
                || failure instanceof TimeoutException
                || store.isTransient(failure);
    }

    /** Returns the pause after a failed attempt, and sees to it that another member's release ends the pause. */
    long pollMillis(int attempt) {
        lastPollMillis = scheduler.monotonicMillis();
        if (!isWatching) {
            isWatching = true;
            stopWhenIdle(store.watch(LockOwner.PREFIX, this::changed));
        }
        long most = Math.max(Math.min(MAX_POLL_MILLIS, 40L * attempt), MILLIS_BETWEEN_POLLS * ++polling);
        long millis = jitter.nextLong(most / 2, most);
        scheduler.after(millis).onSuccess(due -> polling--);
        return millis;
    }

    private void changed(String key, JsonObject owner) {
        if (owner == null && queues.containsKey(key)) {
            queues.get(key).wake();
        }
    }

    private void stopWhenIdle(Runnable stopWatch) {
        scheduler.after(WATCH_LINGER_MILLIS).onSuccess(due -> {
            isWatching = scheduler.monotonicMillis() - lastPollMillis < WATCH_LINGER_MILLIS;
            if (isWatching) {
                stopWhenIdle(stopWatch);
            } else {
                stopWatch.run();
            }
        });
    }
}
