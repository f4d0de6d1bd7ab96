package io.kvorum.replication.repair;

import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;

/**
 * Brings replicas together of which one refuses a copy because it has promised a later round. That round may never write, and only
 * another round can exceed its promise. One key at a time. Used on the coordinator's loop.
 */
public final class OpenPromises {
    /** The next read or comparison finds those for which there is no room. */
    private static final int MOST_KEYS = 10_000;

    private static final long RETRY_MILLIS = 1_000;

    private final Scheduler scheduler;
    private final Function<String, Future<?>> rewrite;
    private final Set<String> keys = new LinkedHashSet<>();
    private boolean stopped;

    /** @param rewrite has a round write what stands of a key */
    public OpenPromises(Scheduler scheduler, Function<String, Future<?>> rewrite) {
        this.scheduler = scheduler;
        this.rewrite = rewrite;
    }

    /** A replica refused a copy of this key. */
    public void add(String key) {
        if (keys.size() < MOST_KEYS && keys.add(key) && keys.size() == 1) {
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
