package io.kvorum.cli.transfer;

import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import java.util.function.Supplier;

/**
 * How long a run bears a cluster that cannot help: a node that starts again takes a while. Whoever has never had an answer does not
 * wait, because the address may be wrong.
 */
final class Patience {
    private static final long FIRST_REST_MILLIS = 100;
    private static final long LONGEST_REST_MILLIS = 5_000;
    /** About a minute of rests, beside what the questions take. */
    private static final int MAX_FAILURES = 17;

    /** Some two seconds: less is nothing to tell of. */
    private static final int SILENT_FAILURES = 4;

    private final Cluster cluster;
    private final Report report;
    private boolean answered;
    private int failures;

    Patience(Cluster cluster, Report report) {
        this.cluster = cluster;
        this.report = report;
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
        failures = 0;
    }

    /**
     * Waits before the next try.
     *
     * @param reason why there has to be one
     * @return false when there were too many
     */
    boolean rested(String reason) {
        if (failures == MAX_FAILURES) {
            return false;
        }
        if (failures == SILENT_FAILURES) {
            report.waiting(reason);
        }
        cluster.rest(Math.min(FIRST_REST_MILLIS << failures, LONGEST_REST_MILLIS));
        failures++;
        return true;
    }
}
