package io.kvorum.client.update;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvClient;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.client.protocol.Requests;
import io.kvorum.client.transport.ClientClock;
import io.kvorum.cluster.Backoff;
import io.kvorum.failure.FailureCode;
import io.kvorum.json.fast.Utf8;
import io.kvorum.port.Entropy;
import io.kvorum.version.Value;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * One {@link KvClient#update(String, UnaryOperator, PutOptions) update}: a compare-and-set loop that reads the key,
 * applies the function and writes the result, until no other write intervenes.
 */
public final class Update {
    static final Entropy ENTROPY = () -> ThreadLocalRandom.current().nextLong();

    /** The delay while the cluster is unavailable. {@link Pacing} decides the delay after a conflict. */
    private static final Backoff BACKOFF = new Backoff(4, 200, ENTROPY);

    /**
     * How long the function may delay other updates. The time doubles whenever it was too short, so that a slow
     * function finishes too.
     */
    private static final long HOLD_MILLIS = 200;

    /** The maximum wait, because a timeout may be longer than a timer allows. */
    private static final Duration LONGEST_WAIT = Duration.ofDays(1);

    private final KvClient client;
    private final Turns turns;
    private final String key;
    private final Function<Value, Future<Value>> change;
    /** The options of each individual request. */
    private final PutOptions options;

    private final Duration patience;
    private final long startNanos = ClientClock.nanoTime();
    private final Promise<Value> result = Promise.promise();

    // Attempts run one after another, and their futures safely publish the following fields.
    private long holdMillis = HOLD_MILLIS;
    /**
     * What the current attempt knows about the key; null before its read, and after a write that leaves the state
     * uncertain.
     */
    private State known;

    private Outcome outcome;
    /** Orders the queue, so that a retry goes ahead of younger updates. */
    private long queuedNanos = startNanos;

    private int unavailableAttempts;

    /** What came of an attempt's write. */
    enum Outcome {
        WON,
        /** Another write came first. */
        LOST,
        /** Nothing was to be written, or the attempt failed for another reason. */
        NONE
    }

    /**
     * The state of a key, as a read found it or a write left it.
     *
     * @param value null if the key has no value
     * @param sentNanos when that request was sent. The key had this state at some later moment
     */
    record State(Value value, String etag, Instant expires, long sentNanos) {}

    /**
     * The policy that decides when an attempt may begin. An update's time at the head of its key's queue is called its
     * turn.
     */
    public interface Turns {
        /** Lets every attempt begin at once. Used for an application's own implementations of the client. */
        Turns NONE = (key, queuedNanos, waitMillis, holdMillis) -> Future.succeededFuture((left, outcome) -> true);

        /**
         * Waits for a turn. Fails with an {@link UnavailableException} if the turn does not come in time.
         *
         * @param queuedNanos when the update first queued; the earliest gets the next turn
         * @param holdMillis how long the application's function may delay other updates
         */
        Future<UpdateTurn> take(String key, long queuedNanos, long waitMillis, long holdMillis);
    }

    /** An update's time at the head of its key's queue: one attempt, and its retries after conflicts. */
    interface UpdateTurn {
        /**
         * Returns a state from the previous turn that is as good as a read by this attempt, or null if the attempt has
         * to read the key.
         */
        default State inherited() {
            return null;
        }

        /** Runs the application's function, under the turn's time limit. */
        default Future<Value> runFunction(Supplier<Future<Value>> function) {
            return function.get();
        }

        /** Records a conflict, and keeps the turn for a retry after this delay. Returns false, and does neither, if the turn is over. */
        default boolean keep(long delayMillis) {
            return false;
        }

        /**
         * Ends the turn, so that the next attempt can begin.
         *
         * @param left the state in which this attempt left the key; null if it is unknown
         * @return false if the turn had already run out of time
         */
        boolean end(State left, Outcome outcome);
    }

    /** Creates an update. {@code defaultTimeout} is the client's timeout for requests that set none. */
    public Update(
            KvClient client,
            Turns turns,
            Duration defaultTimeout,
            String key,
            Function<Value, Future<Value>> change,
            PutOptions options) {
        if (options.ifMatch() != null || options.ifNoneMatch() != null) {
            throw new IllegalArgumentException(
                    "update() sets its own condition; remove the condition from the options");
        }
        this.client = client;
        this.turns = turns;
        this.key = key;
        this.change = change;
        this.patience = options.timeout() != null ? options.timeout() : defaultTimeout;
        // Requests are not limited to the time that is left, because a write that got only the last milliseconds would
        // have an unknown outcome. Nor do they get a very long deadline, which nodes reject.
        this.options = options.timeout(patience.compareTo(defaultTimeout) < 0 ? patience : null);
    }

    public Future<Value> run() {
        queue(null);
        return result.future();
    }

    /**
     * Queues an attempt.
     *
     * @param previous the failure of the previous attempt, which is more informative than a timeout in the queue
     */
    private void queue(Throwable previous) {
        turns.take(key, queuedNanos, left().toMillis(), holdMillis)
                .onComplete(this::attempt, late -> result.fail(previous != null ? previous : late));
    }

    private Duration left() {
        Duration left = patience.minusNanos(ClientClock.nanoTime() - startNanos);
        return left.compareTo(LONGEST_WAIT) < 0 ? left : LONGEST_WAIT;
    }

    private void attempt(UpdateTurn turn) {
        long begunNanos = ClientClock.nanoTime();
        outcome = Outcome.NONE;
        known = null;
        // The work runs inside compose, so that the turn ends whatever is thrown.
        Future.succeededFuture(turn.inherited())
                .compose(inherited -> inherited != null ? Future.succeededFuture(inherited) : read())
                .compose(before -> change(turn, before))
                .onComplete(ended -> {
                    if (ended.succeeded()) {
                        end(turn);
                        result.complete(ended.result());
                    } else {
                        failed(turn, ended.cause(), ClientClock.nanoTime() - begunNanos);
                    }
                });
    }

    private void end(UpdateTurn turn) {
        if (!turn.end(known, outcome)) {
            // A slow function must not take every other turn.
            queuedNanos = ClientClock.nanoTime();
            holdMillis = Math.min(2 * holdMillis, LONGEST_WAIT.toMillis());
        }
    }

    private Future<State> read() {
        long sentNanos = ClientClock.nanoTime();
        return client.get(key, GetOptions.DEFAULT.linearizable().timeout(options.timeout()))
                .map(read -> read.found()
                        ? new State(read.value(), read.etag(), read.expires(), sentNanos)
                        : new State(null, null, null, sentNanos));
    }

    @SuppressWarnings("ReferenceEquality") // an equal value is written, since it may be meant to get a new expiry
    private Future<Value> change(UpdateTurn turn, State before) {
        known = before;
        return turn.runFunction(() -> change.apply(before.value()))
                .compose(after -> after == before.value()
                        ? Future.succeededFuture(after)
                        : write(before, after).andThen(this::noteOutcome));
    }

    private void noteOutcome(AsyncResult<Value> written) {
        if (written.succeeded()) {
            outcome = Outcome.WON;
        } else if (written.cause() instanceof ConditionFailedException) {
            outcome = Outcome.LOST;
        }
    }

    private Future<Value> write(State before, Value after) {
        known = null;
        if (before.value() != null && before.etag() == null) {
            throw Exceptions.rejected(Failure.of(
                    FailureCode.INVALID_REQUEST,
                    "Cannot update the key because the node's response had no ETag. Make sure"
                            + " that proxies forward the ETag header"));
        }
        long sentNanos = ClientClock.nanoTime();
        if (after == null) {
            return client.delete(key, new DeleteOptions(options.w(), options.timeout(), null, before.etag()))
                    .map(deleted -> {
                        known = new State(null, null, null, sentNanos);
                        return null;
                    });
        }
        boolean keepsEnd = before.value() != null && options.ttl() == null && options.expires() == null;
        PutOptions ending = keepsEnd ? options.expires(before.expires()) : options;
        return client.put(key, after, before.value() == null ? ending.ifAbsent() : ending.ifMatch(before.etag()))
                .map(put -> {
                    known = leftOrNull(after, put, sentNanos);
                    return after;
                });
    }

    /**
     * Returns the state that a put has left, or null if it is unknown. The write has succeeded, so nothing in its
     * response may fail the update.
     */
    private static State leftOrNull(Value written, PutResult put, long sentNanos) {
        try {
            return put.etag() != null && isStoredAsIs(written)
                    ? new State(written, put.etag(), put.expires(), sentNanos)
                    : null;
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    /**
     * Whether a read would return exactly this value. Bytes without a content type get one, and a document loses its
     * surrounding white space.
     */
    private static boolean isStoredAsIs(Value value) {
        String type = value.contentType();
        if (value.isJson()) {
            return Requests.isPlainDocument(value);
        }
        return type == null ? Utf8.isValid(value.bytes()) : type.equals(type.strip());
    }

    private void failed(UpdateTurn turn, Throwable failure, long attemptNanos) {
        boolean isSafe = failure instanceof ConditionFailedException || failure instanceof UnavailableException;
        long pauseMillis = outcome == Outcome.LOST
                ? Pacing.retryDelayMillis(attemptNanos, ENTROPY)
                : BACKOFF.delayMillis(++unavailableAttempts);
        if (!isSafe || Duration.ofMillis(pauseMillis).compareTo(left()) >= 0) {
            end(turn);
            result.fail(failure);
        } else if (outcome == Outcome.LOST && turn.keep(pauseMillis)) {
            pause(pauseMillis).onComplete(rested -> attempt(turn), closed -> {
                turn.end(null, Outcome.NONE);
                result.fail(failure);
            });
        } else {
            end(turn);
            pause(pauseMillis).onComplete(rested -> queue(failure), closed -> result.fail(failure));
        }
    }

    /**
     * Waits on a Vert.x timer if possible. An application's own client may complete its futures on a thread outside
     * Vert.x.
     */
    private static Future<Void> pause(long millis) {
        Context context = Vertx.currentContext();
        return context != null
                ? context.owner().timer(millis, TimeUnit.MILLISECONDS)
                : Future.fromCompletionStage(
                        new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS));
    }
}
