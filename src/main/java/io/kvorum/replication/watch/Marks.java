package io.kvorum.replication.watch;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.WatchEvent;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/** Runs the marks of one view, one at a time, and keeps the latest result. */
final class Marks {
    private static final long RETRY_MILLIS = 400;
    /**
     * After this many consecutive failures the streams end, so that clients try another node, which may reach more
     * members.
     */
    private static final int FAILURES_UNTIL_END = 3;

    private final View view;
    private final WatchContext context;
    private Mark running;
    private boolean isScheduled;
    private boolean isWanted;
    /** Completes after the next mark that is announced to all followers; null while no such mark is requested. */
    private Promise<Void> wantedForAll;

    private Mark.Result last;
    /** The {@link View#step} at which the last mark for all followers began. */
    private long lastForAll;

    private KvorumException failure;
    private int failures;
    private WatchId id;
    private WatchEvent.Synced synced;
    private long idAtChange;

    Marks(View view, WatchContext context) {
        this.view = view;
        this.context = context;
    }

    /** The running mark; null if there is none. */
    Mark running() {
        return running;
    }

    /** Why the last mark failed; null if it succeeded. */
    KvorumException failure() {
        return failure;
    }

    /** The result of the most recently started mark, if it has succeeded; otherwise null. */
    Mark.Result standing() {
        return running == null ? last : null;
    }

    /** The result of the last mark, if it succeeded recently enough to call a follower current; otherwise null. */
    Mark.Result fresh() {
        return last != null && context.clock().nanoTime() - last.stoodNanos() < Follower.SILENCE_NANOS ? last : null;
    }

    /**
     * Whether the last mark should be announced to a follower. Marks made for new followers are not announced to the
     * others, or ten thousand connecting clients would cost a hundred million events.
     *
     * @param syncedWith the step at which the follower's last announced mark began; 0 if the follower is waiting for
     *     one
     */
    boolean isNewsFor(long syncedWith) {
        return syncedWith < Math.max(1, lastForAll);
    }

    /** The id of the last mark. The same object is returned until the view changes. */
    WatchId id() {
        if (id == null || idAtChange != view.keys().changes()) {
            idAtChange = view.keys().changes();
            // The view may still show a value that had expired when the mark began: the clock was set back, or the
            // Paxos round that expires a reserved key uses a slower clock.
            long endsMillis = Math.min(last.beganMillis(), view.firstEndMillis() - 1);
            id = new WatchId(last.positions(), endsMillis, context.clock().wallMillis());
            synced = new WatchEvent.Synced(id.encode(view.filter()));
        }
        return id;
    }

    /** The {@code synced} event with the id of the last mark. */
    WatchEvent.Synced synced() {
        id();
        return synced;
    }

    /** Requests a mark that begins after this call, for followers that have just arrived. */
    void request() {
        isWanted = true;
        beginAfter(0);
    }

    /** Requests a mark that is announced to all followers, and completes when that mark succeeds. */
    Future<Void> requestForAll() {
        if (wantedForAll == null) {
            wantedForAll = Promise.promise();
        }
        Future<Void> stood = wantedForAll.future();
        request();
        return stood;
    }

    /** Cancels the running mark, because the ring has changed or the view has closed. */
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
        running = new Mark(view, context);
        running.start().onComplete((result, cause) -> {
            running = null;
            if (cause == null) {
                stood(result, forAll);
            } else if (view.isOpen()) {
                isWanted = true;
                failed(cause);
                if (forAll != null) {
                    requestForAll().onComplete(forAll);
                }
            }
        });
    }

    private void stood(Mark.Result result, Promise<Void> forAllOrNull) {
        boolean isForAll = forAllOrNull != null || failure != null;
        last = result;
        id = null;
        failure = null;
        failures = 0;
        if (isForAll) {
            lastForAll = result.began();
            view.followers().wake();
        }
        view.followers().marked(result);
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
