package io.kvorum.cli.transfer;

import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * How long a run bears a cluster that cannot help: a node that starts again takes a while. Whoever has never had an answer does not
 * wait, because the address may be wrong.
 */
final class Patience {
    private static final long FIRST_REST_MILLIS = 100;
    private static final long LONGEST_REST_MILLIS = 5_000;

    /** A node with much data needs minutes to recover, after its machine has taken some to boot. */
    private static final Duration RESTARTS = Duration.ofMinutes(15);

    /** Some two seconds: less is nothing to tell of. */
    private static final int SILENT_FAILURES = 4;

    private final Cluster cluster;
    private final Report report;
    /** The limit on the rests without progress, beside what the questions take. */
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

    /** For a run that is too long to be given up lightly. */
    static Patience forRestarts(Cluster cluster, Report report) {
        return new Patience(cluster, report, RESTARTS);
    }

    /** How often it has rested in all. */
    long rests() {
        return rests;
    }

    /** Asks until there is an answer. What is asked must do no harm when it is asked twice. */
    <T> T ask(Supplier<Supplier<T>> call, Supplier<T> first) {
        Supplier<T> answer = first;
        while (true) {
            try {
                T found = answer.get();
                answered = true;
                return found;
            } catch (UnavailableException | UnknownOutcomeException e) {
                // A refusal comes from a node.
                answered |= e.status() > 0;
                if (!answered || !rested(e.detail())) {
                    throw e;
                }
                answer = call.get();
            }
        }
    }

    /** Something went on. */
    void moved() {
        answered = true;
        failures = 0;
        restedMillis = 0;
    }

    /**
     * Waits before the next try.
     *
     * @param reason why there has to be one
     * @return false when there were too many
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
