package io.kvorum.node.startup;

import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Delays a node's readiness while the rest of its start would make a first request fail. That work runs cold code, which takes seconds
 * on a busy machine. The wait is limited, because other nodes may be started only once this one is ready. Used on the coordinator's loop.
 *
 * <p>The node must have pinged its peers, if all are running, and have caught up after any stall of its start. Founders also wait for
 * their first list of voters. The limit is ten seconds, or up to thirty on a busy machine.
 */
public final class ReadinessWait {
    private static final long POLL_MILLIS = 10;

    /** A loop whose timers are late is still working, so it gets up to this many times the limit. */
    private static final int MAX_STRETCH = 3;

    private final Scheduler scheduler;
    private final Clock clock;
    private final long limitMillis;
    private final BooleanSupplier isMeetingPeers;
    private final BooleanSupplier refusesWrites;
    private final Promise<Void> over = Promise.promise();

    /**
     * Creates the wait.
     *
     * @param isMeetingPeers whether the first exchanges with running peers are in progress
     * @param refusesWrites whether an event loop is catching up after a stall, or the node is checking its files after an exclusion
     */
    public ReadinessWait(
            Scheduler scheduler,
            Clock clock,
            long limitMillis,
            BooleanSupplier isMeetingPeers,
            BooleanSupplier refusesWrites) {
        this.scheduler = scheduler;
        this.clock = clock;
        this.limitMillis = limitMillis;
        this.isMeetingPeers = isMeetingPeers;
        this.refusesWrites = refusesWrites;
    }

    /** Completes when the node may report ready. Never fails. */
    public Future<Void> run() {
        poll(limitMillis);
        return over.future();
    }

    /** Ends the wait, because the node is stopping. */
    public void stop() {
        over.tryComplete();
    }

    private void poll(long remainingMillis) {
        if (remainingMillis <= 0
                || over.future().isComplete()
                || !(isMeetingPeers.getAsBoolean() || refusesWrites.getAsBoolean())) {
            over.tryComplete();
            return;
        }
        long sinceNanos = clock.nanoTime();
        scheduler.after(POLL_MILLIS, () -> {
            long tookMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - sinceNanos);
            poll(remainingMillis - Math.max(POLL_MILLIS, tookMillis / MAX_STRETCH));
        });
    }
}
