package io.kvorum.client.failover;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.connection.HandshakeAdvice;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The client's failure detector, which probes endpoints and reports to {@link Endpoints}. An endpoint is probed when a
 * call waits at it for too long, while it serves a watch, when its backoff has ended, and to measure its round-trip
 * time. A client with fast calls and no watches sends no probes.
 *
 * <p>An endpoint counts as unresponsive only if another endpoint responds in the meantime. So neither a slow cluster
 * nor a pause of the client counts against it, and the check needs no history. Any thread may call this class; the work
 * runs on the scheduler's thread.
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
    private final Map<Endpoint, Check> checks = new ConcurrentHashMap<>();
    private final AtomicInteger callsSinceSurvey = new AtomicInteger();
    private volatile long nextSurveyNanos;

    /**
     * The response to a probe.
     *
     * @param status the HTTP status, or 0 if the endpoint closed the connection
     * @param sickness why the node asks clients to avoid it; null if it does not
     */
    public record Report(int status, String sickness) {
        /**
         * Whether the probe was passed. A server error comes from a proxy whose node is gone. Other errors are ignored,
         * because they may come from a proxy that does not forward probes.
         */
        boolean isHealthy() {
            return status < 500 && sickness == null;
        }

        /** Whether the endpoint behaved like a proxy whose node is gone. */
        public boolean foundNoNode() {
            return status == 0 || status >= 500;
        }
    }

    /** The port that probes one endpoint, and records its response and round-trip time in {@link Endpoints}. */
    @FunctionalInterface
    public interface Probe {
        /** Sends a probe. Fails if the endpoint does not respond. */
        Future<Report> send(Endpoint endpoint);
    }

    public HealthChecks(Endpoints endpoints, Scheduler scheduler, LongSupplier nanoTime, Probe probe) {
        this.endpoints = endpoints;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.probe = probe;
        this.nextSurveyNanos = nanoTime.getAsLong();
    }

    private Check checkOf(Endpoint endpoint) {
        return checks.computeIfAbsent(endpoint, Check::new);
    }

    /** Forgets the other endpoints, but keeps monitoring those that still serve a watch. */
    public void retain(Set<Endpoint> inUse) {
        checks.values().removeIf(check -> !inUse.contains(check.endpoint) && check.watchers.isEmpty());
    }

    /** Probes an endpoint at which a call has waited unusually long, unless it was probed recently. */
    public void suspect(Endpoint endpoint) {
        Check check = checkOf(endpoint);
        if (endpoints.all().size() > 1 && check.isDue() && !endpoints.isSilent(endpoint)) {
            scheduler.soon(check::runIfDue);
        }
    }

    /**
     * Monitors the endpoint of a watch until the result is cancelled.
     *
     * @param isLoading whether the endpoint has accepted the watch, but has not synced it yet. The watch then leaves only if
     *     a probe fails or reports sickness. A node that loads a large prefix has pauses, and the next would start over
     * @param leave called at most once, with the reason why the watch should reconnect
     */
    public Scheduler.Cancellable watch(Endpoint endpoint, BooleanSupplier isLoading, Consumer<String> leave) {
        Check check = checkOf(endpoint);
        // A watch that starts at an unhealthy endpoint has usually found no better one, and must not be told to leave
        // again and again.
        Watcher watcher = new Watcher(isLoading, leave, endpoints.isInTrouble(endpoint));
        check.watchers.add(watcher);
        scheduler.soon(check::startTicking);
        return () -> check.watchers.remove(watcher);
    }

    /** Probes the endpoints whose backoff has ended, and restores those that are healthy again. */
    public void probeDue() {
        for (Endpoint due : endpoints.dueForProbe()) {
            long begun = nanoTime.getAsLong();
            scheduler.soon(() -> probe.send(due).onComplete(report -> {
                if (report.succeeded() && report.result().isHealthy()) {
                    endpoints.restore(due);
                } else if (report.succeeded()) {
                    endpoints.avoid(due, begun);
                } else {
                    endpoints.failed(due, begun);
                }
            }));
        }
    }

    /**
     * Counts a call that may have been slowed or rerouted by network distance, and occasionally measures the round-trip
     * times of all endpoints.
     */
    public void survey() {
        long now = nanoTime.getAsLong();
        if (endpoints.all().size() > 1
                && callsSinceSurvey.incrementAndGet()
                        >= CALLS_PER_SURVEY_PROBE * endpoints.all().size()
                && now - nextSurveyNanos >= 0) {
            nextSurveyNanos = now + SURVEY_INTERVAL_NANOS;
            callsSinceSurvey.set(0);
            scheduler.soon(() -> endpoints.all().forEach(probe::send));
        }
    }

    private static final class Watcher {
        private final BooleanSupplier isLoading;
        private final Consumer<String> leave;
        private boolean toleratesTrouble;

        Watcher(BooleanSupplier isLoading, Consumer<String> leave, boolean toleratesTrouble) {
            this.isLoading = isLoading;
            this.leave = leave;
            this.toleratesTrouble = toleratesTrouble;
        }
    }

    /** The probing state of one endpoint, and the watches that depend on it. */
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
                    // A failed TLS handshake says nothing about the connections that are already open.
                    if (!HandshakeAdvice.failed(report.cause())) {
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
            // Probe two other endpoints for comparison, because one may be down without the client knowing it.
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

        /**
         * Makes the endpoint's watches reconnect even if there is no other endpoint, so that their mirrors stop
         * claiming to be current.
         */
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
            boolean passesProbes = !wasCutOff && !endpoints.stats(endpoint).saysSick();
            for (Watcher watcher : watchers) {
                watcher.toleratesTrouble &= isWorse;
                if (passesProbes && watcher.isLoading.getAsBoolean()) {
                    // The backoff that a pause has caused may outlast the load.
                    watcher.toleratesTrouble = isWorse;
                } else if (isWorse && (!watcher.toleratesTrouble || endpoints.isSilent(endpoint))) {
                    dismiss(watcher, "the node is unhealthy");
                }
            }
            ticking = false;
            if (!watchers.isEmpty()) {
                runIfDue();
                probeDue();
                startTicking();
            }
        }
    }
}
