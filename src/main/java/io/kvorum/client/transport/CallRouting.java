package io.kvorum.client.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.failover.EndpointStats;
import io.kvorum.client.failover.Endpoints;
import io.kvorum.client.failover.RetryReason;
import io.kvorum.client.http.Payload;
import io.kvorum.client.http.Payload.Policy;
import java.util.ArrayList;
import java.util.List;

/**
 * The retry and hedge decisions for one {@link RetryingCall}.
 *
 * <p>A client cannot tell a sick node from a slow call, or from a cluster that is overloaded as a whole. Another attempt hides the sick
 * node, but only adds to the other two problems. So this class is quick to try a new endpoint, and slow to try one again. An attempt that
 * may add to an overload is charged to the client's retry budget. The class answers four questions:
 *
 * <ol>
 *   <li>Where next? A call goes in <i>rounds</i>, and a round tries each endpoint once, best first: {@link #target}.
 *   <li>Is another round worthwhile? Only while a write is in doubt, or a refusal may be transient: {@link #isWorthAnotherRound}.
 *   <li>Is it time for a <i>hedge</i>, a further attempt while an earlier one is still open? That depends on the target's <i>patience</i>,
 *       which is a multiple of its usual latency: {@link #isOverdue}.
 *   <li>Can the client afford the attempt? See {@link #chargeRetryBudget}.
 * </ol>
 *
 * <p>When the call ends, {@link #learnFrom} compares its attempts, so that later calls avoid the endpoints that let it down. Confined to
 * the call's context.
 */
final class CallRouting {
    /** The first attempt and two hedges. */
    private static final int MAX_OPEN_ATTEMPTS = 3;

    /** How long transient refusals are retried. A refusal that lasts longer is an outage, which the application should learn of soon. */
    private static final long TRANSIENT_REFUSAL_MILLIS = 1_000;

    /** Multiplies the patience before a second attempt at an endpoint, which helps only against a dead connection or behind a balancer. */
    private static final int SAME_ENDPOINT_PATIENCE_FACTOR = 3;

    /** Stretches the patience before a hedge that makes the open attempt worthless. */
    private static final int SUPERSEDING_PATIENCE_PERCENT = 150;

    /** Such a hedge must succeed by itself, so it needs more than this many times the time that the call has taken so far. */
    private static final int SUPERSEDING_TIME_FACTOR = 2;

    /** An endpoint has delayed a call if its attempt is still open after this many times the duration of the attempt that ended it. */
    private static final int OVERTAKEN_FACTOR = 3;

    /** Payloads that need this much extra time say little about an endpoint's usual latency. */
    private static final long MAX_SAMPLED_EXTRA_MILLIS = 50;

    private static final int FIRST_ROUND = 1;

    /** The value of {@link #retryUntilMillis} before the first transient refusal. No call is younger, so it allows no retry. */
    private static final long NOT_REFUSED = 0;

    private final HttpTransport transport;
    /** The health of the endpoints, which all calls of the client share. */
    private final Endpoints endpoints;
    /** Knows whether another attempt is safe. */
    private final Payload<?> payload;
    /** Holds the call's deadline and its attempts. */
    private final PendingCall<?> pending;
    /** All endpoints that the call may use, in the order to use if they are healthy. Never empty. */
    private final List<Endpoint> preferred;
    /** The endpoints that the current round has yet to try; a subset of {@link #preferred}. */
    private final List<Endpoint> untried;

    /** The number of the current round. */
    private int round = FIRST_ROUND;

    /** Until when refusals are retried, counted from the start of the call. */
    private long retryUntilMillis = NOT_REFUSED;

    /**
     * Whether the budget was last asked for a retry after an <i>outage</i>, a failure that load does not explain. A prompt response then
     * shows that the outage is over, and refills the budget for the calls that wait.
     */
    private boolean isRetryingOutage;

    CallRouting(HttpTransport transport, Payload<?> payload, List<Endpoint> preferred, PendingCall<?> pending) {
        this.transport = transport;
        this.endpoints = transport.endpoints();
        this.payload = payload;
        this.preferred = preferred;
        this.pending = pending;
        this.untried = new ArrayList<>(preferred);
    }

    /** Returns the best endpoint that this round has not tried or, if there is none, the best endpoint without an open attempt. */
    Endpoint target() {
        return endpoints.inOrder(untried.isEmpty() ? idleEndpoints() : untried).get(0);
    }

    /** Returns the endpoints without an open attempt, or all endpoints if each has one. */
    private List<Endpoint> idleEndpoints() {
        List<Endpoint> idle = new ArrayList<>(preferred);
        pending.attempts.stream().filter(attempt -> attempt.open).forEach(attempt -> idle.remove(attempt.endpoint));
        return idle.isEmpty() ? preferred : idle;
    }

    /** Takes the endpoint out of this round, because an attempt at it begins. */
    void tried(Endpoint endpoint) {
        untried.remove(endpoint);
    }

    /** Returns how many endpoints are left in this round. */
    int untried() {
        return untried.size();
    }

    /** Forgets the attempts that can no longer complete the call, begins the next round, and returns how many rounds have ended. */
    int endRound() {
        pending.attempts.removeIf(attempt -> !attempt.open && attempt.held == null);
        untried.addAll(idleEndpoints());
        return round++;
    }

    /** Whether the call should give up instead of trying another endpoint. The first round is always completed. */
    boolean isExhausted(CallAttempt lastSent) {
        if (untried.isEmpty()) {
            return round >= transport.maxRounds() || !isWorthAnotherRound(lastSent);
        }
        return round > FIRST_ROUND && !isWorthAnotherRound(lastSent);
    }

    /**
     * Whether endpoints that have already been tried are worth trying again.
     *
     * @param lastSent null if no attempt has been sent
     */
    boolean isWorthAnotherRound(CallAttempt lastSent) {
        if (payload.policy() == Policy.ONCE) {
            return false;
        }
        return payload.isInDoubt() || (hasTimeForAttempt(lastSent) && pending.elapsedMillis() < retryUntilMillis);
    }

    /** An attempt that the deadline cuts off would turn a definite failure into an unknown outcome. */
    private boolean hasTimeForAttempt(CallAttempt lastSent) {
        long lastTookMillis = lastSent == null ? 0 : lastSent.tookMillis;
        return pending.remainingMillis() > Math.max(EndpointStats.MIN_PATIENCE_MILLIS, lastTookMillis);
    }

    /**
     * Sets how long the call keeps retrying, given the reason why an attempt has just failed. A node that is starting will finish by
     * itself, so it is retried until the deadline. Other transient refusals are retried briefly, counted from the first.
     */
    void refused(RetryReason reason) {
        if (reason == RetryReason.STARTING || (reason.mayPass() && payload.policy() == Policy.INSIST)) {
            retryUntilMillis = pending.timeoutMillis;
        } else if (reason.mayPass() && retryUntilMillis == NOT_REFUSED) {
            retryUntilMillis = pending.elapsedMillis() + TRANSIENT_REFUSAL_MILLIS;
        }
    }

    /** Returns how many attempts have not ended yet. */
    long openAttempts() {
        return pending.attempts.stream().filter(attempt -> attempt.open).count();
    }

    /** Whether a hedge is safe now, and within the limit on open attempts. */
    boolean mayHedge() {
        return payload.canRepeat() && payload.delayMillis() == 0 && openAttempts() < MAX_OPEN_ATTEMPTS;
    }

    /** Whether the attempt has kept the call waiting for long enough to be hedged at the target. */
    boolean isOverdue(CallAttempt attempt, Endpoint target) {
        long waitedMillis = unexplainedWaitMillis(attempt);
        boolean hasUsedItsShare = waitedMillis >= attempt.share;
        if (transport.options().connections() == 1) {
            // With one connection, a hedge would overtake earlier calls. It waits until the other endpoints need the
            // time that is left.
            return !untried.isEmpty() && hasUsedItsShare;
        }
        long patienceMillis = hedgePatienceMillis(target);
        if (payload.canRace()) {
            // The attempt can still complete the call after the hedge has been sent.
            return waitedMillis >= patienceMillis || hasUsedItsShare;
        }
        boolean isLate = waitedMillis >= patienceMillis * SUPERSEDING_PATIENCE_PERCENT / 100;
        return isLate && leavesTimeForSupersedingHedge();
    }

    /** The attempt's age, without the time for which its endpoint is not to blame: the upload, a requested wait, and a busy line. */
    private long unexplainedWaitMillis(CallAttempt attempt) {
        long waitedMillis = attempt.ageMillis() - attempt.uploadMillis - attempt.heldMillis;
        if (attempt.download != null) {
            return waitedMillis;
        }
        // The response has not begun, and may be queued behind a large download.
        long lineFreeNanos = transport.nowNanos() - transport.downloads().lastSaturatedNanos();
        return Math.min(waitedMillis, NANOSECONDS.toMillis(lineFreeNanos));
    }

    /** How long the call waits before a hedge at the target. It waits longer when the hedge is less likely to help. */
    private long hedgePatienceMillis(Endpoint target) {
        long patienceMillis = patienceMillis(endpoints.stats(target));
        if (untried.isEmpty()) {
            return patienceMillis * SAME_ENDPOINT_PATIENCE_FACTOR;
        }
        // Several healthy endpoints that keep a call waiting suggest that the call itself is slow. A sick one suggests
        // nothing.
        long openAtHealthyEndpoints = pending.attempts.stream()
                .filter(attempt -> attempt.open && !endpoints.isInTrouble(attempt.endpoint))
                .count();
        return patienceMillis * Math.max(1, openAtHealthyEndpoints);
    }

    /** The time within which an endpoint with these statistics should serve this payload. */
    private long patienceMillis(EndpointStats stats) {
        return stats.patienceMillis(payload.isWrite()) + payload.extraMillis();
    }

    private boolean leavesTimeForSupersedingHedge() {
        return SUPERSEDING_TIME_FACTOR * pending.elapsedMillis() < pending.remainingMillis();
    }

    /**
     * Charges the retry budget for a retry or a hedge at the target, and returns whether the attempt is allowed.
     *
     * @param previous the attempt that has failed, or is overdue
     */
    boolean chargeRetryBudget(CallAttempt previous, Endpoint target, RetryReason reason) {
        boolean isFailover = endpoints.isBetter(target, previous.endpoint);
        boolean isFree = reason == RetryReason.UNSENT
                || payload.policy() == Policy.ONCE
                || (isFailover && endpoints.stats(target).hasCopedSince(previous.sinceNanos, transport.nowNanos()));
        if (isFree) {
            return true;
        }
        isRetryingOutage = !reason.isLoad();
        // A trial is a retry that the budget allows a few times a second even when it is spent. Without one, a call
        // could wait until its deadline for a budget that no other call refills.
        boolean mayHaveRecovered = !previous.open && !hasRefusedLately(target);
        boolean leavesSlowEndpoint = isFailover && reason == RetryReason.SLOW;
        boolean allowsTrial = isRetryingOutage || mayHaveRecovered || leavesSlowEndpoint;
        return allowsTrial
                ? transport.budget().tryRetryAfterOutage()
                : transport.budget().tryRetry();
    }

    /**
     * Whether a call that the budget has denied should wait for it to refill. If even the best remaining endpoint refuses calls, all nodes
     * may be full or overloaded, and the application should be told at once.
     */
    boolean shouldAwaitBudget(Endpoint target, RetryReason reason, CallAttempt lastSent) {
        if (!hasRefusedLately(target) || payload.isInDoubt()) {
            return true;
        }
        return reason.mayPass() && reason != RetryReason.OVERLOADED && isWorthAnotherRound(lastSent);
    }

    private boolean hasRefusedLately(Endpoint endpoint) {
        return endpoints.stats(endpoint).hasRefusedLately(transport.nowNanos());
    }

    /**
     * Updates the endpoints' health and latency when the call ends.
     *
     * @param winner the attempt whose response ended the call, with a result or with a final failure
     */
    void learnFrom(CallAttempt winner) {
        endpoints.answered(winner.endpoint, winner.sinceNanos);
        if (mayRightlyTakeLong()) {
            // Such a call's duration says nothing, but an endpoint that seemed distant must be measured again.
            if (endpoints.hasDistantEndpoints()) {
                transport.healthChecks().survey();
            }
            return;
        }
        long tookNanos = MILLISECONDS.toNanos(winner.tookMillis);
        boolean isLatencySample = payload.extraMillis() < MAX_SAMPLED_EXTRA_MILLIS;
        if (winner.tookMillis < patienceMillis(winner.stats)) {
            winner.stats.servedPromptly(winner.sinceNanos + tookNanos);
            if (isRetryingOutage) {
                transport.budget().recovered();
            }
        }
        for (CallAttempt attempt : pending.attempts) {
            if (didWorse(attempt, winner)) {
                endpoints.avoid(attempt.endpoint, attempt.sinceNanos);
            } else if (isLatencySample && attempt.retryReason == null) {
                // The winner gets the sample, and so does a hedge that was no faster. The client then waits longer
                // before its next hedge.
                attempt.stats.sample(payload.isWrite(), tookNanos);
            }
        }
        boolean isRoutedRead = !payload.isWrite() && transport.choice().routesKeys();
        if (endpoints.mayDistanceMatter(winner.tookMillis)
                || (isRoutedRead && endpoints.mayDistanceMatterToRead(winner.tookMillis))) {
            transport.healthChecks().survey();
        }
    }

    /** Whether this is an administrative or otherwise long call, or one that a node was asked to hold, such as a long poll. */
    private boolean mayRightlyTakeLong() {
        return payload.policy() == Policy.ONCE || pending.attempts.stream().anyMatch(attempt -> attempt.heldMillis > 0);
    }

    /** Whether the attempt's endpoint refused or delayed the call that another endpoint served. Refusals count only in the first round. */
    private boolean didWorse(CallAttempt attempt, CallAttempt winner) {
        boolean wasRefused =
                round == FIRST_ROUND && attempt.retryReason != null && attempt.retryReason != RetryReason.UNSENT;
        boolean wasOvertaken = attempt.open && attempt.ageMillis() > OVERTAKEN_FACTOR * winner.tookMillis;
        return (wasRefused || wasOvertaken) && !attempt.endpoint.equals(winner.endpoint);
    }
}
