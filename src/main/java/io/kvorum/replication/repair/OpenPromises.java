package io.kvorum.replication.repair;

import io.kvorum.replication.Scope;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Repairs keys for which a replica refuses a copy because it has promised a later Paxos ballot. That ballot's proposer
 * may never write, and only another Paxos round can exceed the promise, so this class runs one. A promise floor has the
 * same effect: it makes a replica refuse all reserved keys that the replica has missed for a long time. Used on the
 * coordinator's loop.
 */
public final class OpenPromises {
    /**
     * The maximum number of queued keys. Further keys are dropped, and the next read or comparison finds them again.
     */
    private static final int MAX_KEYS = 10_000;

    /** The maximum number of concurrent first rounds: twice the number of records that anti-entropy sends at once. */
    private static final int MAX_AT_ONCE = 256;

    private static final long RETRY_MILLIS = 1_000;

    private final Scope scope;
    private final Function<String, Future<?>> rewrite;
    private final Map<String, Future<?>> underWay = new HashMap<>();
    /** The keys whose first round failed or could not start. They are processed one at a time. */
    private final Set<String> keys = new LinkedHashSet<>();

    /**
     * Creates the service with an empty queue.
     *
     * @param rewrite runs a Paxos round that writes a key's current state again
     */
    public OpenPromises(Scope scope, Function<String, Future<?>> rewrite) {
        this.scope = scope;
        this.rewrite = rewrite;
    }

    /**
     * Repairs a key whose copy a replica has refused. Completes with the first round, so that a sender of many copies
     * is slowed to the pace of the rounds.
     */
    public Future<?> settle(String key) {
        if (underWay.containsKey(key)) {
            return underWay.get(key);
        }
        if (!scope.isOpen() || underWay.size() == MAX_AT_ONCE || keys.contains(key)) {
            add(key);
            return Future.succeededFuture();
        }
        Future<?> round = rewrite.apply(key);
        underWay.put(key, round);
        return round.andThen(ended -> {
            underWay.remove(key);
            if (ended.failed()) {
                add(key);
            }
        });
    }

    private void add(String key) {
        if (keys.size() < MAX_KEYS && keys.add(key) && keys.size() == 1) {
            scope.after(0, this::next);
        }
    }

    private void next() {

        String key = keys.iterator().next();
        rewrite.apply(key).onComplete(ended -> {
            keys.remove(key);
            if (ended.failed()) {
                keys.add(key);
                scope.after(RETRY_MILLIS, this::next);
            } else if (!keys.isEmpty()) {
                scope.after(0, this::next);
            }
        });
    }
}
