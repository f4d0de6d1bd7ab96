package io.kvorum.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.client.KvClient;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * Changes counters, with one update under way for each. Changes that come meanwhile go together in the next one. If each went alone, all
 * but one would fail their condition, again and again. Used on one context.
 */
final class Counting {
    private final KvClient client;

    /** Has a key while an update of it is under way. */
    private final Map<String, List<Change>> waiting = new HashMap<>();

    Counting(KvClient client) {
        this.client = client;
    }

    Future<Long> getAndUpdate(String key, LongUnaryOperator function) {
        Change change = new Change(function);
        if (waiting.containsKey(key)) {
            waiting.get(key).add(change);
        } else {
            send(key, List.of(change));
        }
        return change.result.future();
    }

    private void send(String key, List<Change> changes) {
        waiting.put(key, new ArrayList<>());
        // Within a future, because the counter would wait for ever behind an update that has thrown.
        Future.succeededFuture()
                .compose(now -> client.update(key, value -> changed(key, value, changes)))
                .onComplete(updated -> {
                    changes.forEach(change ->
                            change.result.handle(updated.succeeded() ? change.ifWritten : updated.mapEmpty()));
                    List<Change> next = waiting.remove(key);
                    if (!next.isEmpty()) {
                        send(key, next);
                    }
                });
    }

    private static Value changed(String key, Value value, List<Change> changes) {
        long before = value == null ? 0 : number(key, value);
        long after = before;
        for (Change change : changes) {
            after = change.apply(after);
        }
        return after == before ? value : Value.json(Long.toString(after));
    }

    private static long number(String key, Value value) {
        try {
            return Long.parseLong(new String(value.bytes(), UTF_8).strip());
        } catch (NumberFormatException e) {
            throw new IllegalStateException(
                    "The key \"" + key
                            + "\" holds no whole number of 64 bits; put one there, or delete it to count from 0",
                    e);
        }
    }

    private static final class Change {
        private final LongUnaryOperator function;
        private final Promise<Long> result = Promise.promise();
        private Future<Long> ifWritten;

        Change(LongUnaryOperator function) {
            this.function = function;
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
