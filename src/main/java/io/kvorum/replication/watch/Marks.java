package io.kvorum.replication.watch;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.WatchEvent;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/** Runs the marks of one view, one at a time, and keeps the result of the last one. */
final class Marks {
    private static final long RETRY_MILLIS = 400;
    /** Another node may hear more members, so after so many failures in a row the followers are sent there. */
    private static final int FAILURES_UNTIL_END = 3;

    private final View view;
    private final WatchContext context;
    private Mark running;
    private boolean isScheduled;
    private boolean isWanted;
    /** Completes after the next mark that all followers are told of; null while none is wanted. */
    private Promise<Void> wantedForAll;

    private Mark.Result last;
    /** When the last mark for all followers began, see {@link View#step}. */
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

    /** The mark under way; null without one. */
    Mark running() {
        return running;
    }

    /** Why the last mark failed; null when it stood. */
    KvorumException failure() {
        return failure;
    }

    /** The last mark that began, if it has stood; else null. */
    Mark.Result standing() {
        return running == null ? last : null;
    }

    /** The last mark, if it stood and is recent enough to call a follower current; else null. */
    Mark.Result fresh() {
        return last != null && context.clock().nanoTime() - last.stoodNanos() < Follower.SILENCE_NANOS ? last : null;
    }

    /**
     * Whether a follower is to be told of the last mark. The marks of new followers are not told to the others, or ten thousand that
     * connect would cost a hundred million events.
     *
     * @param syncedWith when the mark began that the follower was last told of; 0 when it waits for one
     */
    boolean isNewsFor(long syncedWith) {
        return syncedWith < Math.max(1, lastForAll);
    }

    /** The id of the last mark, the same object until the view changes. */
    WatchId id() {
        if (id == null || idAtChange != view.keys().changes()) {
            idAtChange = view.keys().changes();
            // The view may still show a value that had ended when the mark began: the clock was set back,
            // or the round that ends a reserved key goes by a slower clock.
            long endsMillis = Math.min(last.beganMillis(), view.firstEndMillis() - 1);
            id = new WatchId(last.positions(), endsMillis, context.clock().wallMillis());
            synced = new WatchEvent.Synced(id.encode(view.filter()));
        }
        return id;
    }

    /** The event with that id. */
    WatchEvent.Synced synced() {
        id();
        return synced;
    }

    /** Has a mark begin after now, for followers that have just come. */
    void request() {
        isWanted = true;
        beginAfter(0);
    }

    /** The same for all followers; completes when the mark stands. */
    Future<Void> requestForAll() {
        if (wantedForAll == null) {
            wantedForAll = Promise.promise();
        }
        Future<Void> stood = wantedForAll.future();
        request();
        return stood;
    }

    /** Gives up the mark under way, for the ring has changed or the view is closed. */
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
