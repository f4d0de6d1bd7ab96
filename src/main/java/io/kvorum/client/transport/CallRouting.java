package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.failover.Endpoints;
import io.kvorum.client.failover.RetryReason;
import io.kvorum.client.http.Payload;
import io.kvorum.client.http.Payload.Policy;
import java.util.ArrayList;
import java.util.List;

/** Decides for one {@link RetryingCall} which endpoint is next, when to hedge, what a retry costs, and what the call has shown of its endpoints. */
final class CallRouting {
    private static final int MAX_OPEN_ATTEMPTS = 3;
    /** Larger payloads say little about an endpoint's usual latency. */
    private static final long MAX_SAMPLED_EXTRA_MILLIS = 50;

    private final HttpTransport transport;
    private final Endpoints endpoints;
    private final Payload<?> payload;
    private final List<Endpoint> preferred;
    private final List<? extends AttemptState> attempts;
    private final List<Endpoint> untried;
    private int round = 1;
    private boolean paidForOutage;

    /** @param attempts the list that the exchange keeps */
    CallRouting(
            HttpTransport transport,
            Payload<?> payload,
            List<Endpoint> preferred,
            List<? extends AttemptState> attempts) {
        this.transport = transport;
        this.endpoints = transport.endpoints();
        this.payload = payload;
        this.preferred = preferred;
        this.attempts = attempts;
        this.untried = new ArrayList<>(preferred);
    }

    /** A round tries each endpoint once; the first is 1. */
    int round() {
        return round;
    }

    void beginRound() {
        round++;
        untried.addAll(idleEndpoints());
    }

    void tried(Endpoint endpoint) {
        untried.remove(endpoint);
    }

    /** How many endpoints are left in this round. */
    int untried() {
        return untried.size();
    }

    /** The best endpoint that this round has not tried, else the best at which no attempt is open. */
    Endpoint target() {
        return endpoints.inOrder(untried.isEmpty() ? idleEndpoints() : untried).get(0);
    }

    /** Those without an open attempt; all if there are none. */
    private List<Endpoint> idleEndpoints() {
        List<Endpoint> idle = new ArrayList<>(preferred);
        attempts.stream().filter(attempt -> attempt.open).forEach(attempt -> idle.remove(attempt.endpoint));
        return idle.isEmpty() ? preferred : idle;
    }

    long openAttempts() {
        return attempts.stream().filter(attempt -> attempt.open).count();
    }

    boolean mayHedge() {
        return payload.canRepeat() && payload.delayMillis() == 0 && openAttempts() < MAX_OPEN_ATTEMPTS;
    }

    boolean isOverdue(AttemptState attempt, Endpoint target, long elapsedMillis, long remainingMillis) {
        long age = attempt.ageMillis() - attempt.uploadMillis;
        if (attempt.download == null) {
            // The response may be queuing behind another.
            age = Math.min(age, NANOSECONDS.toMillis(HttpTransport.nanoTime() - transport.lineFullNanos()));
        }
        // With one connection, a hedge would overtake the calls before it.
        if (transport.options().connections() == 1) {
            return !untried.isEmpty() && age >= attempt.share;
        }
        long patience = endpoints.stats(target).patienceMillis(payload.isWrite()) + payload.extraMillis();
        // Several healthy endpoints that keep a call waiting suggest that the call itself is slow.
        long unexplained = attempts.stream()
                .filter(each -> each.open && !endpoints.isInTrouble(each.endpoint))
                .count();
        // Asking an endpoint again helps only against a dead connection, or behind a load balancer.
        patience *= untried.isEmpty() ? 3 : Math.max(1, unexplained);
        if (payload.canRace()) {
            return age >= Math.min(patience, attempt.share);
        }
        // The hedge makes this attempt worthless, so it must have time to take much longer.
        return age >= patience * 3 / 2 && 2 * elapsedMillis < remainingMillis;
    }

    /** Whether the budget allows an attempt at the target after this one. */
    boolean pay(AttemptState source, Endpoint target, RetryReason retryReason) {
        boolean isFailover = endpoints.isBetter(target, source.endpoint);
        if (retryReason == RetryReason.UNSENT
                || payload.policy() == Policy.ONCE
                || (isFailover && endpoints.stats(target).hasCopedSince(source.sinceNanos, HttpTransport.nanoTime()))) {
            return true;
        }
        paidForOutage = !retryReason.isLoad();
        // Without a trial, a call could wait until its deadline for a budget that no other call refills.
        boolean mayHaveRecovered = !source.open && !endpoints.stats(target).hasRefusedLately(HttpTransport.nanoTime());
        boolean allowsTrial = paidForOutage || mayHaveRecovered || (isFailover && retryReason == RetryReason.SLOW);
        return allowsTrial
                ? transport.budget().tryRetryAfterOutage()
                : transport.budget().tryRetry();
    }

    /** Compares the attempt that got the call's result with the others. */
    void learnFrom(AttemptState winner) {
        endpoints.answered(winner.endpoint, winner.sinceNanos);
        if (payload.policy() == Policy.ONCE) {
            return;
        }
        long tookNanos = MILLISECONDS.toNanos(winner.tookMillis);
        boolean isSample = payload.extraMillis() < MAX_SAMPLED_EXTRA_MILLIS;
        if (winner.tookMillis < winner.stats.patienceMillis(payload.isWrite()) + payload.extraMillis()) {
            winner.stats.servedPromptly(winner.sinceNanos + tookNanos);
            if (paidForOutage) {
                transport.budget().recovered();
            }
        }
        for (AttemptState other : attempts) {
            boolean wasRefused = round == 1 && other.retryReason != null && other.retryReason != RetryReason.UNSENT;
            boolean wasOvertaken = other.open && other.ageMillis() > 3 * winner.tookMillis;
            if ((wasRefused || wasOvertaken) && !other.endpoint.equals(winner.endpoint)) {
                endpoints.avoid(other.endpoint, other.sinceNanos);
            } else if (isSample && other.retryReason == null) {
                // A hedge that was no faster teaches the client to wait longer before the next.
                other.stats.sample(payload.isWrite(), tookNanos);
            }
        }
        if (endpoints.mayDistanceMatter(winner.tookMillis)) {
            transport.healthChecks().survey();
        }
    }
}
