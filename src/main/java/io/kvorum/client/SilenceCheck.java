package io.kvorum.client;

import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Notices that an endpoint has frozen, long before the deadlines of its requests. A single request may be slow at a healthy node, so an
 * endpoint that has answered nothing for much longer than is usual is first asked for its health. Used on one context.
 */
final class SilenceCheck {
    private static final long LEAST_MILLIS = 100;
    private static final int ROUND_TRIPS = 4;
    private static final long RECHECK_MILLIS = 20;

    /** Each request moves the smoothed round-trip time by an eighth of its difference. Before as many, nothing is usual yet. */
    private static final int SMOOTHING = 8;

    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final LongFunction<Future<?>> askHealth;
    private final Consumer<Throwable> silent;
    private int underWay;
    private long ended;
    private long silentSinceNanos;
    private long roundTripNanos;
    private boolean checking;

    /**
     * Checks nothing until a request begins.
     *
     * @param askHealth fails when the endpoint does not answer within so many milliseconds
     * @param silent is told of that failure
     */
    SilenceCheck(
            Scheduler scheduler, LongSupplier nanoTime, LongFunction<Future<?>> askHealth, Consumer<Throwable> silent) {
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.askHealth = askHealth;
        this.silent = silent;
    }

    /** Takes a request that has just left. */
    void watch(Future<?> request) {
        long began = nanoTime.getAsLong();
        if (underWay++ == 0) {
            silentSinceNanos = began;
        }
        request.onComplete(any -> {
            underWay--;
            ended++;
            silentSinceNanos = nanoTime.getAsLong();
            // A request that ran into its deadline must not make a long silence usual.
            long took = Math.min(silentSinceNanos - began, TimeUnit.MILLISECONDS.toNanos(patienceMillis()));
            roundTripNanos += (took - roundTripNanos) / SMOOTHING;
        });
        if (!checking && ended >= SMOOTHING) {
            checking = true;
            scheduler.after(RECHECK_MILLIS, this::check);
        }
    }

    private long patienceMillis() {
        return Math.max(LEAST_MILLIS, TimeUnit.NANOSECONDS.toMillis(ROUND_TRIPS * roundTripNanos));
    }

    private void check() {
        if (underWay == 0) {
            checking = false;
        } else if (TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - silentSinceNanos) < patienceMillis()) {
            scheduler.after(RECHECK_MILLIS, this::check);
        } else {
            long endedBefore = ended;
            askHealth.apply(patienceMillis()).onComplete(health -> {
                silentSinceNanos = nanoTime.getAsLong();
                if (health.failed() && ended == endedBefore) {
                    checking = false;
                    silent.accept(health.cause());
                } else {
                    check();
                }
            });
        }
    }
}
