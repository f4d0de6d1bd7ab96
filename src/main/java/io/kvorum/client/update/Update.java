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
import io.kvorum.client.transport.HttpTransport;
import io.kvorum.cluster.Backoff;
import io.kvorum.failure.FailureCode;
import io.kvorum.json.fast.Utf8;
import io.kvorum.version.Value;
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
import java.util.function.UnaryOperator;

/** One {@link KvClient#update(String, UnaryOperator, PutOptions) update}: reads, changes and writes until nobody comes between. */
public final class Update {
    private static final Backoff BACKOFF =
            new Backoff(4, 200, () -> ThreadLocalRandom.current().nextLong());

    /** How long the first turn may hold up others. It doubles when that was too short, so a slow function gets done too. */
    private static final long HOLD_MILLIS = 200;

    /** A timeout may be longer than a timer can be. */
    private static final Duration LONGEST_WAIT = Duration.ofDays(1);

    private final KvClient client;
    private final Turns turns;
    private final String key;
    private final Function<Value, Future<Value>> change;
    /** Of each single request. */
    private final PutOptions options;

    private final Duration patience;
    private final long startNanos = HttpTransport.nanoTime();
    private final Promise<Value> result = Promise.promise();

    // One attempt follows the other, and futures publish what it leaves.
    private long holdMillis = HOLD_MILLIS;
    /** What the present attempt knows of the key; null before its read, and after a write that leaves a doubt. */
    private State known;

    /**
     * A key as a read or a write has found or left it.
     *
     * @param value null for none
     * @param sentNanos when that request was sent; the state held at some moment after it
     */
    record State(Value value, String etag, Instant expires, long sentNanos) {}

    /** Decides when an attempt may begin. */
    public interface Turns {
        /** For clients of an application's own making: every attempt begins at once. */
        Turns NONE = (key, waitMillis, holdMillis) -> Future.succeededFuture(left -> true);

        /**
         * Fails with an {@link UnavailableException} when the turn does not come in time.
         *
         * @param holdMillis how long the turn may hold up others
         */
        Future<Turn> take(String key, long waitMillis, long holdMillis);
    }

    interface Turn {
        /** As good as a read that this attempt made; null when it has to make one. */
        default State inherited() {
            return null;
        }

        /**
         * Lets the next attempt begin.
         *
         * @param left null when it is not known
         * @return false when the turn had run out of time
         */
        boolean end(State left);
    }

    /** @param defaultTimeout what the client gives a request that names no time */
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
        // A write that got only the last milliseconds would end with an unknown outcome. And nodes refuse very long
        // deadlines.
        this.options = options.timeout(patience.compareTo(defaultTimeout) < 0 ? patience : null);
    }

    public Future<Value> run() {
        queue(1, null);
        return result.future();
    }

    /** @param previous the failure of the attempt before, which says more than that the time is over */
    private void queue(int number, Throwable previous) {
        turns.take(key, left().toMillis(), holdMillis)
                .onComplete(turn -> attempt(number, turn), late -> result.fail(previous != null ? previous : late));
    }

    private Duration left() {
        Duration left = patience.minusNanos(HttpTransport.nanoTime() - startNanos);
        return left.compareTo(LONGEST_WAIT) < 0 ? left : LONGEST_WAIT;
    }

    private void attempt(int number, Turn turn) {
        known = null;
        // Inside of compose, so that the turn ends whatever is thrown.
        Future.succeededFuture(turn.inherited())
                .compose(inherited -> inherited != null ? Future.succeededFuture(inherited) : read())
                .compose(this::change)
                .onComplete(ended -> {
                    if (!turn.end(known)) {
                        holdMillis = Math.min(2 * holdMillis, LONGEST_WAIT.toMillis());
                    }
                    if (ended.succeeded()) {
                        result.complete(ended.result());
                    } else {
                        failed(number, ended.cause());
                    }
                });
    }

    private Future<State> read() {
        long sentNanos = HttpTransport.nanoTime();
        return client.get(key, GetOptions.DEFAULT.linearizable().timeout(options.timeout()))
                .map(read -> read.found()
                        ? new State(read.value(), read.etag(), read.expires(), sentNanos)
                        : new State(null, null, null, sentNanos));
    }

    @SuppressWarnings("ReferenceEquality") // an equal value is written, because it may be meant to get a new end
    private Future<Value> change(State before) {
        known = before;
        return change.apply(before.value())
                .compose(after -> after == before.value() ? Future.succeededFuture(after) : write(before, after));
    }

    private Future<Value> write(State before, Value after) {
        known = null;
        if (before.value() != null && before.etag() == null) {
            throw Exceptions.rejected(Failure.of(
                    FailureCode.INVALID_REQUEST,
                    "Cannot update the key because the node's response had no ETag. Make sure"
                            + " that proxies forward the ETag header"));
        }
        long sentNanos = HttpTransport.nanoTime();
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

    /** The write is done, so nothing in its answer may fail the update. */
    private static State leftOrNull(Value written, PutResult put, long sentNanos) {
        try {
            return put.etag() != null && isStoredAsIs(written)
                    ? new State(written, put.etag(), put.expires(), sentNanos)
                    : null;
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    /** Whether a read would return this very value. Bytes without a type get one, and a document loses the white space around it. */
    private static boolean isStoredAsIs(Value value) {
        String type = value.contentType();
        if (value.isJson()) {
            return Requests.isPlainDocument(value);
        }
        return type == null ? Utf8.isValid(value.bytes()) : type.equals(type.strip());
    }

    private void failed(int attempt, Throwable failure) {
        boolean isSafe = failure instanceof ConditionFailedException || failure instanceof UnavailableException;
        long pauseMillis = BACKOFF.delayMillis(attempt);
        if (isSafe && Duration.ofMillis(pauseMillis).compareTo(left()) < 0) {
            pause(pauseMillis).onComplete(rested -> queue(attempt + 1, failure), closed -> result.fail(failure));
        } else {
            result.fail(failure);
        }
    }

    /** An application's own client may answer on a thread that is none of Vert.x. */
    private static Future<Void> pause(long millis) {
        Context context = Vertx.currentContext();
        return context != null
                ? context.owner().timer(millis, TimeUnit.MILLISECONDS)
                : Future.fromCompletionStage(
                        new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS));
    }
}
