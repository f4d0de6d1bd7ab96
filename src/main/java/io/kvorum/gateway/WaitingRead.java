package io.kvorum.gateway;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.ETags;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WatchEvent;
import io.kvorum.request.WatchEvents;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Supplier;

/**
 * A long poll: a read that waits while the key's value matches {@code ifNoneMatch} or, without that option, while the
 * key has no value. Used on one event loop.
 *
 * <ol>
 *   <li>It reads the key, and responds if there is nothing to wait for.
 *   <li>It watches the key, starting with the current state, so it also sees a change between the read and the watch.
 *   <li>When the watch shows a change or the wait times out, it reads again. The response always comes from a read, so
 *       {@code r} holds.
 * </ol>
 */
public final class WaitingRead {
    private static final long FIRST_RETRY_MILLIS = 2;
    private static final long LONGEST_RETRY_MILLIS = 1_000;

    /** The ETags that the client already has; null to wait for any value. */
    private final ETags known;

    private final long waitMillis;
    private final Scheduler scheduler;
    private final Supplier<Future<ReadAnswer>> reader;
    private final Supplier<ServedWatch> follower;
    private final Promise<ReadAnswer> answer = Promise.promise();

    /** The watch on the key; null until the first read has completed. */
    private ServedWatch watch;

    private Scheduler.Cancellable deadline = () -> {};
    private Scheduler.Cancellable retry = () -> {};
    private long retryMillis = FIRST_RETRY_MILLIS;
    private boolean reading;
    private boolean timeIsOver;
    /** Whether the watch has reported the key since its last {@code resync}. */
    private boolean named;
    /** Whether the key, as the watch last showed it, ends the wait. */
    private boolean changed;

    WaitingRead(
            RequestOptions options,
            Scheduler scheduler,
            Supplier<Future<ReadAnswer>> reader,
            Supplier<ServedWatch> follower) {
        this.known = options.get(RequestFields.IF_NONE_MATCH);
        this.waitMillis = options.get(RequestFields.WAIT);
        this.scheduler = scheduler;
        this.reader = reader;
        this.follower = follower;
    }

    /** The result of the final read. Fails if a read fails, or if the key cannot be watched. */
    public Future<ReadAnswer> answer() {
        return answer.future();
    }

    /** Stops waiting because the client has gone. A read in progress may still complete the result. */
    public void cancel() {
        timeIsOver = true;
        if (!reading) {
            answer.tryFail(
                    new KvorumException(FailureCode.DEADLINE_EXPIRED, "The client stopped waiting for the response"));
        }
    }

    void start() {
        timeIsOver = waitMillis == 0;
        answer.future().onComplete(done -> release());
        deadline = scheduler.after(waitMillis, () -> {
            timeIsOver = true;
            read();
        });
        read();
    }

    private void release() {
        deadline.cancel();
        retry.cancel();
        if (watch != null) {
            watch.close();
        }
    }

    private void read() {
        if (reading || answer.future().isComplete()) {
            return;
        }
        reading = true;
        retry.cancel();
        Future.<Void>succeededFuture().compose(now -> reader.get()).onComplete(this::judge, answer::tryFail);
    }

    private void judge(ReadAnswer read) {
        reading = false;
        if (timeIsOver || endsWait(known, AnswerJson.isFound(read), AnswerJson.etagOrNull(read.versioned()))) {
            answer.tryComplete(read);
        } else if (watch == null) {
            follow();
        } else if (changed && !answer.future().isComplete()) {
            // The read began before the change, or reached a lagging replica. Retry, because no further event may come.
            retry = scheduler.after(retryMillis, this::readIfChanged);
            retryMillis = Math.min(2 * retryMillis, LONGEST_RETRY_MILLIS);
        }
    }

    /** @param etag null for siblings, which only {@code *} matches */
    static boolean endsWait(ETags known, boolean hasValue, String etag) {
        if (known == null) {
            return hasValue;
        }
        return !hasValue
                || !(known.equals(ETags.ANY) || (etag != null && known.tags().contains(etag)));
    }

    private void follow() {
        try {
            watch = follower.get();
        } catch (KvorumException refused) {
            answer.tryFail(refused);
            return;
        }
        watch.next().onSuccess(this::hear);
    }

    private void hear(WatchEvents events) {
        KvorumException failure = ServedWatch.failureOrNull(events);
        if (events.last()) {
            answer.tryFail(
                    failure != null
                            ? failure
                            : new KvorumException(FailureCode.NOT_READY, "The long poll was interrupted; try again"));
            return;
        }
        events.events().forEach(this::apply);
        // A stale watch may miss a change that a read still shows.
        if (changed || failure != null) {
            read();
        }
        watch.next().onSuccess(this::hear);
    }

    private void apply(WatchEvent event) {
        if (event instanceof WatchEvent.Resync) {
            named = false;
        } else if (event instanceof WatchEvent.Put put) {
            show(true, put.etag());
        } else if (event instanceof WatchEvent.Delete
                || event instanceof WatchEvent.Expire
                || (event instanceof WatchEvent.Synced && !named)) {
            show(false, null);
        }
    }

    private void show(boolean hasValue, String etag) {
        named = true;
        changed = endsWait(known, hasValue, etag);
        retryMillis = FIRST_RETRY_MILLIS;
    }

    private void readIfChanged() {
        if (changed) {
            read();
        }
    }
}
