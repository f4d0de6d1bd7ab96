package io.kvorum.replication.watch;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.WatchEvent;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/** Runs the barriers of one view, one at a time, and keeps the latest result. */
final class SyncBarriers {
    private static final long RETRY_MILLIS = 400;
    /**
     * After this many consecutive failures the streams end, so that clients try another node, which may reach more
     * members.
     */
    private static final int FAILURES_UNTIL_END = 3;

    private final View view;
    private final WatchContext context;
    private SyncBarrier running;
    private boolean isScheduled;
    private boolean isWanted;
    /** Completes after the next barrier that is announced to all followers; null while no such barrier is requested. */
    private Promise<Void> wantedForAll;

    private SyncBarrier.Result last;
    /** The {@link View#step} at which the last barrier for all followers began. */
    private long lastForAll;

    private KvorumException failure;
    private int failures;
    private WatchId id;
    private WatchEvent.Synced synced;
    private long idAtChange;
    private boolean hasSucceeded;

    SyncBarriers(View view, WatchContext context) {
        this.view = view;
        this.context = context;
    }

    /** The running barrier; null if there is none. */
    SyncBarrier running() {
        return running;
    }

    /** Whether any barrier has succeeded. Until then the view is loading, and serves no follower. */
    boolean hasSucceeded() {
        return hasSucceeded;
    }

    /** Why the last barrier failed; null if it succeeded. */
    KvorumException failure() {
        return failure;
    }

    /** The result of the most recently started barrier, if it has succeeded; otherwise null. */
    SyncBarrier.Result latestIfSucceeded() {
        return running == null ? last : null;
    }

    /** The result of the last barrier, if it succeeded recently enough to call a follower current; otherwise null. */
    SyncBarrier.Result fresh() {
        return last != null && context.clock().nanoTime() - last.succeededNanos() < Follower.SILENCE_NANOS
                ? last
                : null;
    }

    /**
     * Whether the last barrier should be announced to a follower. Barriers made for new followers are not announced to the
     * others, or ten thousand connecting clients would cost a hundred million events.
     *
     * @param syncedWith the step at which the follower's last announced barrier began; 0 if the follower is waiting for
     *     one
     */
    boolean isNewsFor(long syncedWith) {
        return syncedWith < Math.max(1, lastForAll);
    }

    /** The id of the last barrier. The same object is returned until the view changes. */
    WatchId id() {
        if (id == null || idAtChange != view.keys().changes()) {
            idAtChange = view.keys().changes();
            // The view may still show a value that had expired when the barrier began: the clock was set back, or the
            // Paxos round that expires a reserved key uses a slower clock.
            long endsMillis = Math.min(last.beganMillis(), view.firstEndMillis() - 1);
            id = new WatchId(last.positions(), endsMillis, context.clock().wallMillis());
            synced = new WatchEvent.Synced(id.encode(view.filter()));
        }
        return id;
    }

    /** The {@code synced} event with the id of the last barrier. */
    WatchEvent.Synced synced() {
        id();
        return synced;
    }

    /** Requests a barrier that begins after this call, for followers that have just arrived. */
    void request() {
        isWanted = true;
        beginAfter(0);
    }

    /** Requests a barrier that is announced to all followers, and completes when that barrier succeeds. */
    Future<Void> requestForAll() {
        if (wantedForAll == null) {
            wantedForAll = Promise.promise();
        }
        Future<Void> succeeded = wantedForAll.future();
        request();
        return succeeded;
    }

    /** Cancels the running barrier, because the ring has changed or the view has closed. */
    void cancel() {
        if (running != null) {
            running.cancel();
        }
    }

    private void beginAfter(long millis) {
        if (!isWanted || isScheduled || running != null) {
            return;
        }
        isScheduled = true;
        context.scheduler().after(millis, () -> context.cluster().requireTime().onComplete((known, unknown) -> {
            isScheduled = false;
            if (!view.isOpen()) {
                return;
            }
            if (unknown == null) {
                begin();
            } else {
                failed(unknown);
            }
        }));
    }

    private void begin() {
        Promise<Void> forAll = wantedForAll;
        wantedForAll = null;
        isWanted = false;
        running = new SyncBarrier(view, context);
        running.start().onComplete((result, cause) -> {
            running = null;
            if (cause == null) {
                succeeded(result, forAll);
            } else if (view.isOpen()) {
                isWanted = true;
                failed(cause);
                if (forAll != null) {
                    requestForAll().onComplete(forAll);
                }
            }
        });
    }

    private void succeeded(SyncBarrier.Result result, Promise<Void> forAllOrNull) {
        boolean isForAll = forAllOrNull != null || failure != null;
        last = result;
        hasSucceeded = true;
        id = null;
        failure = null;
        failures = 0;
        if (isForAll) {
            lastForAll = result.began();
            view.followers().wake();
        }
        view.followers().barrierSucceeded(result);
        if (forAllOrNull != null) {
            context.scheduler().soon(forAllOrNull::complete);
        }
        beginAfter(0);
    }

    private void failed(Throwable cause) {
        last = null;
        failure = cause instanceof KvorumException known
                ? known
                : new KvorumException(FailureCode.INTERNAL, String.valueOf(cause));
        boolean isTransient = failure.code() == FailureCode.OVERLOADED || failure.code() == FailureCode.NOT_READY;
        failures = isTransient ? 0 : failures + 1;
        if (failures == FAILURES_UNTIL_END) {
            view.close(new WatchEvent.Stale(failure));
        } else {
            beginAfter(isTransient ? 0 : RETRY_MILLIS);
        }
    }
}
