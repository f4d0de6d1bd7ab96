package io.kvorum.replication.repair;

import io.kvorum.port.Scheduler;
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

    private final Scheduler scheduler;
    private final Function<String, Future<?>> rewrite;
    private final Map<String, Future<?>> underWay = new HashMap<>();
    /** The keys whose first round failed or could not start. They are processed one at a time. */
    private final Set<String> keys = new LinkedHashSet<>();

    private boolean stopped;

    /**
     * Creates the service with an empty queue.
     *
     * @param rewrite runs a Paxos round that writes a key's current state again
     */
    public OpenPromises(Scheduler scheduler, Function<String, Future<?>> rewrite) {
        this.scheduler = scheduler;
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
        if (stopped || underWay.size() == MAX_AT_ONCE || keys.contains(key)) {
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
            scheduler.after(0, this::next);
        }
    }

    /** Starts no more rounds. */
    public void stop() {
        stopped = true;
    }

    private void next() {
        if (stopped) {
            return;
        }
        String key = keys.iterator().next();
        rewrite.apply(key).onComplete(ended -> {
            keys.remove(key);
            if (ended.failed()) {
                keys.add(key);
                scheduler.after(RETRY_MILLIS, this::next);
            } else if (!keys.isEmpty()) {
                scheduler.after(0, this::next);
            }
        });
    }
}
