package io.kvorum.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.client.AddOptions;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * Updates counters, with one request in flight for each. Changes that arrive meanwhile are combined, in order, into the next request.
 * Amounts are sent as a single add. Other changes, and adds that a node rejects, use a read and a conditional write, which nodes of every
 * version understand. Used on one context.
 */
final class Counting {
    private final KvClient client;

    /** The queued changes. A key has an entry while a request for it is in flight. */
    private final Map<String, List<Change>> waiting = new HashMap<>();

    Counting(KvClient client) {
        this.client = client;
    }

    Future<Long> getAndAdd(String key, long amount) {
        return submit(key, new Change(before -> Math.addExact(before, amount), amount));
    }

    /** Applies a function atomically, and returns the previous value. */
    Future<Long> getAndUpdate(String key, LongUnaryOperator function) {
        return submit(key, new Change(function, null));
    }

    private Future<Long> submit(String key, Change change) {
        if (waiting.containsKey(key)) {
            waiting.get(key).add(change);
        } else {
            send(key, List.of(change));
        }
        return change.result.future();
    }

    private void send(String key, List<Change> changes) {
        waiting.put(key, new ArrayList<>());
        // Start inside a future, because a thrown exception would block the counter's queue forever.
        Future.succeededFuture().compose(now -> apply(key, changes)).onComplete(updated -> {
            changes.forEach(
                    change -> change.result.handle(updated.succeeded() ? change.ifWritten : updated.mapEmpty()));
            List<Change> next = waiting.remove(key);
            if (!next.isEmpty()) {
                send(key, next);
            }
        });
    }

    private Future<Void> apply(String key, List<Change> changes) {
        Sum sum = Sum.orNull(changes);
        if (sum == null) {
            return update(key, changes);
        }
        return client.add(key, sum.amount(), sum.bounds())
                .compose(
                        added -> {
                            fold(added.value() - sum.amount(), changes);
                            return Future.succeededFuture();
                        },
                        failure -> mayUpdateInstead(failure) ? update(key, changes) : Future.failedFuture(failure));
    }

    /** Whether the add was certainly not applied, and an update may fare better. */
    private static boolean mayUpdateInstead(Throwable failure) {
        if (failure instanceof KvClientException refusal) {
            return !(refusal instanceof UnknownOutcomeException)
                    && refusal.code().filter(Retries.ACCESS_DENIED::contains).isEmpty();
        }
        return failure instanceof UnsupportedOperationException;
    }

    private Future<Void> update(String key, List<Change> changes) {
        return client.update(key, value -> changed(key, value, changes)).mapEmpty();
    }

    private static long fold(long before, List<Change> changes) {
        long after = before;
        for (Change change : changes) {
            after = change.apply(after);
        }
        return after;
    }

    private static Value changed(String key, Value value, List<Change> changes) {
        long before = value == null ? 0 : number(key, value);
        long after = fold(before, changes);
        return after == before ? value : Value.json(Long.toString(after));
    }

    private static long number(String key, Value value) {
        try {
            return Long.parseLong(new String(value.bytes(), UTF_8).strip());
        } catch (NumberFormatException e) {
            throw new IllegalStateException(
                    "The value of the key \"" + key
                            + "\" is not a 64-bit integer; overwrite it with an integer, or delete the key to"
                            + " restart from 0",
                    e);
        }
    }

    /**
     * Several amounts combined into one add.
     *
     * @param bounds make the node reject the add if any intermediate sum would overflow
     */
    private record Sum(long amount, AddOptions bounds) {
        /** Combines the changes. Returns null if one is not an add, or if all amounts are 0, because a read must not create the key. */
        static Sum orNull(List<Change> changes) {
            if (changes.stream().anyMatch(change -> change.amount == null)) {
                return null;
            }
            long total = 0;
            long lowest = 0;
            long highest = 0;
            try {
                for (Change change : changes) {
                    total = Math.addExact(total, change.amount);
                    lowest = Math.min(lowest, total);
                    highest = Math.max(highest, total);
                }
                AddOptions bounds = AddOptions.DEFAULT
                        .min(Long.MIN_VALUE + Math.subtractExact(total, lowest))
                        .max(Long.MAX_VALUE - Math.subtractExact(highest, total));
                return lowest == highest ? null : new Sum(total, bounds);
            } catch (ArithmeticException overflow) {
                return null;
            }
        }
    }

    private static final class Change {
        private final LongUnaryOperator function;
        /** The amount that the function adds; null if it is not an add. */
        private final Long amount;

        private final Promise<Long> result = Promise.promise();
        private Future<Long> ifWritten;

        Change(LongUnaryOperator function, Long amount) {
            this.function = function;
            this.amount = amount;
        }

        /** A change that overflows fails alone. */
        long apply(long before) {
            try {
                ifWritten = Future.succeededFuture(before);
                return function.applyAsLong(before);
            } catch (ArithmeticException overflow) {
                ifWritten = Future.failedFuture(overflow);
                return before;
            }
        }
    }
}
