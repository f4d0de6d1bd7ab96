package io.kvorum.replication.repair;

import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Brings replicas together of which one refuses a copy because it has promised a later round. That round may never write, and only
 * another round can exceed its promise. The same holds for a promise floor, which a replica meets with all reserved keys that it missed
 * for long. Used on the coordinator's loop.
 */
public final class OpenPromises {
    /** The next read or comparison finds those for which there is no room. */
    private static final int MAX_KEYS = 10_000;

    /** Twice what a comparison of replicas sends at once. */
    private static final int MAX_AT_ONCE = 256;

    private static final long RETRY_MILLIS = 1_000;

    private final Scheduler scheduler;
    private final Function<String, Future<?>> rewrite;
    private final Map<String, Future<?>> underWay = new HashMap<>();
    /** Those whose first round failed or had no room. They have their turn one at a time. */
    private final Set<String> keys = new LinkedHashSet<>();

    private boolean stopped;

    /** @param rewrite has a round write what stands of a key */
    public OpenPromises(Scheduler scheduler, Function<String, Future<?>> rewrite) {
        this.scheduler = scheduler;
        this.rewrite = rewrite;
    }

    /** A replica refused a copy of this key. Completes with the first round, so that a sender of many copies keeps to the pace of rounds. */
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

    /** Begins no more rounds. */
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
