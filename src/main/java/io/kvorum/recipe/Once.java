package io.kvorum.recipe;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.PutOptions;
import io.kvorum.failure.FailureCode;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of {@code once}. A lease alone cannot keep a paused runner from finishing after its successor has begun. So the result replaces
 * a pending entry by compare-and-set, a done entry is never overwritten, and every caller returns what is stored. Used on the loop.
 */
final class Once {
    private static final Logger LOG = LoggerFactory.getLogger(Once.class);

    /** So many failed conditions are followed up even when the time is over, which it may be only because the runner was paused. */
    private static final int MIN_ATTEMPTS = 3;

    private final Loop loop;
    private final KvOnceOptions options;
    private final OnceCallers.Caller caller;
    private final OnceKey key;
    private final Acquisition acquisition;

    /** What the caller gets. It fails early if the result is left to be stored in the background. */
    private final Promise<Value> answer = Promise.promise();

    /** What the function has returned. Null until then. */
    private OnceResult result;

    /** What the function has thrown, if that reports a lost lock. */
    private Throwable lockLoss;

    /** When the function ended. */
    private long endedNanos;

    private boolean isResultRefused;

    Once(Loop loop, OnceCallers callers, String key, KvOnceOptions options) {
        this.loop = loop;
        this.options = options;
        this.caller = callers.join(key, this::wake);
        this.key = new OnceKey(loop, key, options, caller);
        this.acquisition = new Acquisition(loop, this.key, refusal -> {}, caller::refused);
    }

    private void wake() {
        acquisition.wake();
    }

    /** See {@link KvSharedData#onceEncoded}. The function's future must complete on the loop. */
    Future<Value> call(Supplier<Future<OnceResult>> function) {
        acquisition.ask();
        acquisition
                .result()
                .andThen(ended -> caller.stopWaiting())
                .compose(lease -> run(function, lease), this::replay)
                .andThen(ended -> caller.leave())
                .onComplete(answer::tryComplete, failure -> {
                    if (!answer.tryFail(failure)) {
                        LOG.warn("Gave up storing a result. {}", failure.getMessage());
                    }
                });
        return answer.future();
    }

    private Future<Value> replay(Throwable refusal) {
        if (refusal instanceof OnceKey.AlreadyDoneException done) {
            return resultOf(done.entry, null);
        }
        return Future.failedFuture(
                refusal instanceof TimeoutException
                        ? new TimeoutException("The function was not run: writing the key " + key.quoted()
                                + " took longer than its lease. Increase the option lease")
                        : refusal);
    }

    private Future<Value> resultOf(OnceEntry done, Object ownResult) {
        return done.hasResult()
                ? Future.succeededFuture(done.result())
                : notStored("Delete the key to run it again", ownResult, null);
    }

    private Future<Value> run(Supplier<Future<OnceResult>> function, Lease lease) {
        caller.runs(lease);
        return Future.succeededFuture()
                .compose(now -> function.get())
                .andThen(ended -> endedNanos = loop.clock().nanoTime())
                .compose(
                        returned -> store(returned, lease),
                        thrown -> LostLocks.isReportedBy(thrown) ? storeLoss(thrown, lease) : release(lease, thrown))
                .andThen(ended -> {
                    lease.end();
                    caller.wakeWaiters();
                });
    }

    private Future<Value> release(Lease lease, Throwable thrown) {
        return lease.free()
                .onFailure(failure -> LOG.warn(
                        "Failed to release the key {}, so its next caller may wait until the lease expires. Cause: {}",
                        key.quoted(),
                        failure.getMessage()))
                .transform(released -> Future.failedFuture(thrown));
    }

    /** A lock reports its loss after the work under it has run, so the key ends as done, without a result. */
    private Future<Value> storeLoss(Throwable thrown, Lease lease) {
        lockLoss = thrown;
        isResultRefused = true;
        return finish(OnceEntry.done(key.id, options.digest()).encode(), lease)
                .andThen(stored -> answer.tryFail(thrown))
                .mapEmpty();
    }

    private Future<Value> store(OnceResult returned, Lease lease) {
        result = returned;
        OnceEntry done = OnceEntry.done(key.id, options.digest());
        return result.encoded()
                .compose(value -> finish(done.encodeWith(value), lease))
                .compose(
                        stored -> resultOf(stored, result.returned()),
                        cause -> mayPass(cause) && !lacksRoom(cause)
                                ? notStored(cause.getMessage(), result.returned(), cause)
                                : storeWithoutResult(done, lease, cause));
    }

    private static boolean mayPass(Throwable failure) {
        return failure instanceof ConditionFailedException || Retries.isTransient(failure);
    }

    /** A node whose memory stays full for as long as the caller waits has refused the result, but takes an entry that is no larger. */
    private boolean lacksRoom(Throwable failure) {
        return !isResultRefused && !answer.future().isComplete() && OnceKey.is(failure, FailureCode.MEMORY_FULL);
    }

    /** After a refusal, keeps retries from running the function again. This may still find a result: another runner's, or one that was in doubt. */
    private Future<Value> storeWithoutResult(OnceEntry done, Lease lease, Throwable cause) {
        isResultRefused = true;
        return finish(done.encode(), lease)
                .transform(stored -> stored.succeeded() && stored.result().hasResult()
                        ? Future.succeededFuture(stored.result().result())
                        : notStored(cause.getMessage(), result.returned(), cause));
    }

    /** Writes a done entry unless the key already has one, and yields the one that is stored. */
    private Future<OnceEntry> finish(Value done, Lease lease) {
        Promise<OnceEntry> stored = Promise.promise();
        follow(write(done, PutOptions.DEFAULT.ifMatch(lease.etag())), 1, done, stored);
        return stored.future();
    }

    private void follow(Future<OnceEntry> attempt, int number, Value done, Promise<OnceEntry> stored) {
        // One attempt begins after the deadline, because the process may have been paused until then.
        boolean isInTime = isWithin(options.pendingTtl());
        attempt.onComplete(stored::complete, failure -> {
            boolean callerWaits = isInTime || (failure instanceof ConditionFailedException && number < MIN_ATTEMPTS);
            if (mayPass(failure) && !loop.isClientClosed() && (callerWaits || goOnInBackground(failure))) {
                loop.scheduler()
                        .after(loop.backoffMillis(number), () -> follow(readAndWrite(done), number + 1, done, stored));
            } else {
                stored.fail(failure);
            }
        });
    }

    private boolean isWithin(Duration sinceEnd) {
        return Duration.ofNanos(loop.clock().nanoTime() - endedNanos).compareTo(sinceEnd) < 0;
    }

    /** Lets the caller leave, and returns whether storing goes on. So do the renewals, in case only the result fails to get through. */
    private boolean goOnInBackground(Throwable failure) {
        if (lacksRoom(failure) || !isWithin(options.resultTtl()) || !caller.mayStoreInBackground()) {
            return false;
        }
        answer.tryFail(lockLoss != null ? lockLoss : notYetStored(failure));
        return true;
    }

    private KvResultNotStoredException notYetStored(Throwable failure) {
        return new KvResultNotStoredException(
                "The function for the key " + key.quoted() + " has run, but its result has not been stored yet. "
                        + failure.getMessage(),
                result.returned(),
                failure);
    }

    /** The first runner to finish wins, so this also replaces the pending entry of a runner that has taken over. */
    private Future<OnceEntry> readAndWrite(Value done) {
        return key.readUrgently(null).compose(read -> {
            OnceEntry found = read.found() ? key.entry(read) : null;
            return found != null && found.isDone()
                    ? Future.succeededFuture(found)
                    : write(done, LeasedKey.ifUnchanged(read.etag()));
        });
    }

    private Future<OnceEntry> write(Value done, PutOptions condition) {
        return loop.urgentClient()
                .put(key.key, done, condition.ttl(options.resultTtl()))
                .map(written -> OnceEntry.of(done));
    }

    private Future<Value> notStored(String detail, Object ownResult, Throwable cause) {
        String message = "The function for the key " + key.quoted() + " has run, but its result could not be stored. ";
        return Future.failedFuture(new KvResultNotStoredException(message + detail, ownResult, cause));
    }
}
