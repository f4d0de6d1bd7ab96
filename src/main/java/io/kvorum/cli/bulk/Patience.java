package io.kvorum.cli.bulk;

import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The retry policy of a bulk run, which waits out outages such as a node's restart. A run that has never had a response does not retry,
 * because the address may be wrong.
 */
final class Patience {
    private static final long FIRST_REST_MILLIS = 100;
    private static final long LONGEST_REST_MILLIS = 5_000;

    /** After its machine has rebooted, a node with a lot of data needs several more minutes to recover. */
    private static final Duration RESTARTS = Duration.ofMinutes(15);

    /** The first retries take about two seconds, which is too short to report. */
    private static final int SILENT_FAILURES = 4;

    private final Cluster cluster;
    private final Report report;
    /** The limit on the total backoff without progress, excluding the time that requests take. */
    private final long maxMillis;

    private boolean answered;
    private int failures;
    private long restedMillis;
    private long rests;

    Patience(Cluster cluster, Report report) {
        this(cluster, report, Duration.ofMinutes(1));
    }

    private Patience(Cluster cluster, Report report, Duration limit) {
        this.cluster = cluster;
        this.report = report;
        this.maxMillis = limit.toMillis();
    }

    /** A policy that outlasts node restarts, for runs that are expensive to repeat. */
    static Patience forRestarts(Cluster cluster, Report report) {
        return new Patience(cluster, report, RESTARTS);
    }

    /** The total number of backoffs so far. */
    long rests() {
        return rests;
    }

    /** Retries a call until it gets a response or the limit is reached. The call must be idempotent. */
    <T> T ask(Supplier<Supplier<T>> call, Supplier<T> first) {
        Supplier<T> answer = first;
        while (true) {
            try {
                T found = answer.get();
                answered = true;
                return found;
            } catch (UnavailableException | UnknownOutcomeException e) {
                // An error response also proves that the address is reachable.
                answered |= e.status() > 0;
                if (!answered || !rested(e.detail())) {
                    throw e;
                }
                answer = call.get();
            }
        }
    }

    /** Records progress, which resets the backoff. */
    void moved() {
        answered = true;
        failures = 0;
        restedMillis = 0;
    }

    /**
     * Backs off before a retry.
     *
     * @param reason why the last attempt failed
     * @return false if the time limit has been reached
     */
    boolean rested(String reason) {
        if (restedMillis >= maxMillis) {
            return false;
        }
        if (failures == SILENT_FAILURES) {
            report.waiting(reason);
        }
        long millis = Math.min(FIRST_REST_MILLIS + restedMillis, LONGEST_REST_MILLIS);
        cluster.rest(millis);
        restedMillis += millis;
        rests++;
        failures++;
        return true;
    }
}
