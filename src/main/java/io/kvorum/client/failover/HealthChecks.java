package io.kvorum.client.failover;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.connection.Handshakes;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Probes endpoints, and reports to {@link Endpoints}. An endpoint is probed when a call waits at it, while it serves a watch, when its
 * backoff has ended, and to measure its distance. A client with fast calls and no watches sends no probes.
 *
 * <p>An endpoint counts as silent only if another one answers meanwhile. So neither a slow cluster nor a pause of the client is held
 * against it, and the check needs no history. Callable from any thread; the work runs on the scheduler's.
 */
public final class HealthChecks {
    private static final long INTERVAL_NANOS = MILLISECONDS.toNanos(500);
    private static final long WATCH_TICK_MILLIS = 100;
    private static final long MIN_GRACE_MILLIS = 50;
    private static final long SURVEY_INTERVAL_NANOS = SECONDS.toNanos(1);
    private static final int CALLS_PER_SURVEY_PROBE = 25;

    private final Endpoints endpoints;
    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final Probe probe;
    private final Map<Endpoint, Check> checks = new HashMap<>();
    private final AtomicInteger callsSinceSurvey = new AtomicInteger();
    private volatile long nextSurveyNanos;

    /**
     * The response to a probe.
     *
     * @param status 0 when the endpoint hung up
     * @param sickness why the node asks clients to avoid it; null when it does not
     */
    public record Report(int status, String sickness) {
        /** A server error comes from a proxy without a node. Other errors may come from one that does not pass probes on. */
        boolean isHealthy() {
            return status < 500 && sickness == null;
        }

        /** Whether the endpoint reacted as a proxy does whose node is gone. */
        public boolean foundNoNode() {
            return status == 0 || status >= 500;
        }
    }

    /** Asks one endpoint, and records its response and round trip in {@link Endpoints}. */
    @FunctionalInterface
    public interface Probe {
        /** Fails when the endpoint does not answer. */
        Future<Report> send(Endpoint endpoint);
    }

    public HealthChecks(Endpoints endpoints, Scheduler scheduler, LongSupplier nanoTime, Probe probe) {
        this.endpoints = endpoints;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.probe = probe;
        this.nextSurveyNanos = nanoTime.getAsLong();
        endpoints.inOrder().forEach(endpoint -> checks.put(endpoint, new Check(endpoint)));
    }

    /** A call has waited unusually long at the endpoint. */
    public void suspect(Endpoint endpoint) {
        Check check = checks.get(endpoint);
        if (checks.size() > 1 && check.isDue() && !endpoints.isSilent(endpoint)) {
            scheduler.soon(check::runIfDue);
        }
    }

    /**
     * Checks the endpoint of a watch until the result is cancelled.
     *
     * @param leave is told once why the watch should reconnect
     */
    public Scheduler.Cancellable watch(Endpoint endpoint, Consumer<String> leave) {
        Check check = checks.get(endpoint);
        // A watch that begins at an endpoint in trouble has usually found no better one, and must not be sent away
        // again and again.
        Watcher watcher = new Watcher(leave, endpoints.isInTrouble(endpoint));
        check.watchers.add(watcher);
        scheduler.soon(check::startTicking);
        return () -> check.watchers.remove(watcher);
    }

    /** Restores the endpoints whose backoff has ended, if they are healthy again. */
    public void probeRested() {
        for (Endpoint rested : endpoints.rested()) {
            long begun = nanoTime.getAsLong();
            scheduler.soon(() -> probe.send(rested).onComplete(report -> {
                if (report.succeeded() && report.result().isHealthy()) {
                    endpoints.restore(rested);
                } else if (report.succeeded()) {
                    endpoints.avoid(rested, begun);
                } else {
                    endpoints.failed(rested, begun);
                }
            }));
        }
    }

    /** Counts a call that distance may have slowed or diverted, and measures all round trips now and then. */
    public void survey() {
        long now = nanoTime.getAsLong();
        if (checks.size() > 1
                && callsSinceSurvey.incrementAndGet() >= CALLS_PER_SURVEY_PROBE * checks.size()
                && now - nextSurveyNanos >= 0) {
            nextSurveyNanos = now + SURVEY_INTERVAL_NANOS;
            callsSinceSurvey.set(0);
            scheduler.soon(() -> checks.keySet().forEach(probe::send));
        }
    }

    private static final class Watcher {
        private final Consumer<String> leave;
        private boolean toleratesTrouble;

        Watcher(Consumer<String> leave, boolean toleratesTrouble) {
            this.leave = leave;
            this.toleratesTrouble = toleratesTrouble;
        }
    }

    /** The probing of one endpoint. */
    private final class Check {
        private final Endpoint endpoint;
        private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
        private volatile long dueNanos = nanoTime.getAsLong();
        private volatile boolean running;
        private boolean ticking;
        private boolean wasCutOff;

        Check(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        boolean isDue() {
            return !running && nanoTime.getAsLong() - dueNanos >= 0;
        }

        void runIfDue() {
            if (!isDue()) {
                return;
            }
            running = true;
            long begun = nanoTime.getAsLong();
            dueNanos = begun + INTERVAL_NANOS;
            Scheduler.Cancellable overdue =
                    scheduler.after(endpoints.stats(endpoint).probePatienceMillis(), () -> compare(begun));
            probe.send(endpoint).onComplete(report -> {
                running = false;
                if (report.failed()) {
                    // A failed handshake says nothing against the connections that are open.
                    if (!Handshakes.failed(report.cause())) {
                        cutOff(FailureLog.reason(report.cause()));
                    }
                    return;
                }
                overdue.cancel();
                String sickness = report.result().sickness();
                if (sickness != null && sickness.contains("isolated")) {
                    cutOff("the node is isolated from its peers");
                } else {
                    wasCutOff = false;
                }
            });
        }

        private void compare(long begun) {
            long asked = nanoTime.getAsLong();
            // Two witnesses, because one may be down without the client knowing it.
            endpoints.inOrder().stream()
                    .filter(other -> !other.equals(endpoint) && isSilentSince(begun))
                    .limit(2)
                    .forEach(witness -> probe.send(witness).onSuccess(report -> {
                        long tookMillis = NANOSECONDS.toMillis(nanoTime.getAsLong() - asked);
                        scheduler.after(Math.max(MIN_GRACE_MILLIS, 2 * tookMillis), () -> {
                            if (report.status() < 500 && isSilentSince(begun)) {
                                endpoints.failed(endpoint, begun);
                            }
                        });
                    }));
        }

        private boolean isSilentSince(long nanos) {
            return !endpoints.stats(endpoint).wasHeardSince(nanos);
        }

        /** Watches reconnect even without another endpoint, so that their mirrors stop claiming to be current. */
        private void cutOff(String reason) {
            if (!wasCutOff) {
                watchers.forEach(watcher -> dismiss(watcher, reason));
            }
            wasCutOff = true;
        }

        private void dismiss(Watcher watcher, String reason) {
            watchers.remove(watcher);
            watcher.leave.accept(reason);
        }

        void startTicking() {
            if (!ticking) {
                ticking = true;
                scheduler.after(WATCH_TICK_MILLIS, this::tick);
            }
        }

        private void tick() {
            boolean isWorse = endpoints.isBetter(endpoints.inOrder().get(0), endpoint);
            for (Watcher watcher : watchers) {
                watcher.toleratesTrouble &= isWorse;
                if (isWorse && (!watcher.toleratesTrouble || endpoints.isSilent(endpoint))) {
                    dismiss(watcher, "the node is unhealthy");
                }
            }
            ticking = false;
            if (!watchers.isEmpty()) {
                runIfDue();
                probeRested();
                startTicking();
            }
        }
    }
}
