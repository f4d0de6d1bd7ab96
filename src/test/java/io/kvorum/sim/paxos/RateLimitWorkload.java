package io.kvorum.sim.paxos;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.failure.Outcome;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.testing.Requests;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/**
 * Callers that ask rate limits for more than they allow, in bursts. Half of the calls have ids and are retried.
 *
 * <p>No interval may contain admitted calls that cost more than the burst and its share of the rate. That alone would
 * allow a limit to take too much. So one limit gains no token during a run, and what remains of it must add up.
 */
public final class RateLimitWorkload {
    private static final long MILLI = 1_000_000;
    private static final int BURSTS = 500;
    private static final int MAX_BURST_SIZE = 6;
    private static final long BURST_NANOS = 3 * MILLI;
    private static final int MAX_COST = 3;

    private final SimCluster cluster;
    private final Random random;
    private final SimClient client;

    private final Limit still = new Limit("rate:still", 1, Duration.ofDays(30).toMillis(), 800);

    private final List<Limit> limits =
            List.of(still, new Limit("rate:slow", 7, 3_000, 5), new Limit("rate:fast", 100, 333, 4));

    private record Admission(long startNanos, long endNanos, long cost) {}

    private static final class Limit {
        private final String key;
        private final long rate;
        private final long perMillis;
        private final long burst;
        private final List<Admission> admissions = new ArrayList<>();

        /** The cost of the calls that are under way, or whose outcome stayed unknown. */
        private long costInDoubt;

        Limit(String key, long rate, long perMillis, long burst) {
            this.key = key;
            this.rate = rate;
            this.perMillis = perMillis;
            this.burst = burst;
        }
    }

    public RateLimitWorkload(SimCluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.client = new SimClient(cluster, "limited", random).enableRetries();
    }

    /** Schedules all calls. */
    public void start(long durationMillis) {
        for (int i = 0; i < BURSTS; i++) {
            Limit limit = limits.get(random.nextInt(limits.size()));
            long atNanos = random.nextLong(durationMillis * MILLI);
            for (int left = random.nextInt(MAX_BURST_SIZE); left >= 0; left--) {
                cluster.time().schedule(atNanos + random.nextLong(BURST_NANOS), () -> call(limit));
            }
        }
    }

    private void call(Limit limit) {
        SimNode node = cluster.randomTarget(random);
        long cost = random.nextInt(MAX_COST + 1);
        long startNanos = cluster.time().nowNanos();
        // A write that poses as forwarded gets no id from its node, and competes with the rounds of other nodes.
        WriteRequest request = request(limit, cost, random.nextInt(4) == 0);
        if (cost == 0) {
            // The attempts of a peek may differ, which the client would report as a write that was applied twice.
            client.call(
                    node, new CoordinatorMessages.Write(request), response -> ended(limit, 0, startNanos, response));
            return;
        }
        limit.costInDoubt += cost;
        client.send(node, request, (last, response) -> ended(limit, cost, startNanos, response));
    }

    private WriteRequest request(Limit limit, long cost, boolean forwarded) {
        RequestOptions options = RequestOptions.NONE
                .with(RequestFields.RATE, limit.rate)
                .with(RequestFields.PER, limit.perMillis)
                .with(RequestFields.BURST, limit.burst)
                .with(RequestFields.COST, cost);
        return Requests.write(limit.key, null, options, client.deadline(), forwarded);
    }

    private void ended(Limit limit, long cost, long startNanos, Future<WriteAnswer> responseOrNull) {
        if (responseOrNull == null) {
            return;
        }
        if (responseOrNull.succeeded()) {
            cluster.log(() -> limit.key + " admitted " + cost + ", and has " + remaining(responseOrNull.result()));
            cluster.coverage().count("call admitted");
            limit.admissions.add(new Admission(startNanos, cluster.time().nowNanos(), cost));
            limit.costInDoubt -= cost;
        } else if (client.recordFailure(responseOrNull.cause()) == Outcome.NOT_APPLIED) {
            limit.costInDoubt -= cost;
        }
    }

    private static long remaining(WriteAnswer answer) {
        return Long.parseLong(answer.versioned().last().value().asText());
    }

    /** Checks the calls so far. The cluster must be healthy again. */
    public void check(SimNode member) {
        limits.forEach(this::requireRateKept);
        List<Future<WriteAnswer>> peeks = new ArrayList<>();
        client.call(member, new CoordinatorMessages.Write(request(still, 0, false)), peeks::add);
        cluster.time().runUntil(() -> !peeks.isEmpty(), Duration.ofMinutes(1).toNanos());
        Future<WriteAnswer> peek = peeks.get(0);
        if (peek == null || peek.failed()) {
            throw new Violation(Promise.SERVES_AGAIN, "After healing, a peek failed: " + peek);
        }
        long taken = still.burst - remaining(peek.result());
        long admitted = still.admissions.stream().mapToLong(Admission::cost).sum();
        if (taken < admitted || taken > admitted + still.costInDoubt) {
            throw new Violation(
                    Promise.TOKENS_TAKEN_ONCE,
                    taken + " tokens are gone, but " + admitted + " were admitted and " + still.costInDoubt
                            + " are in doubt");
        }
    }

    private void requireRateKept(Limit limit) {
        List<Admission> byEnd = limit.admissions.stream()
                .sorted(Comparator.comparingLong(Admission::endNanos))
                .toList();
        for (Admission first : byEnd) {
            long cost = 0;
            for (Admission last : byEnd) {
                if (last.startNanos() < first.startNanos()) {
                    continue;
                }
                cost += last.cost();
                long millis = last.endNanos() / MILLI - first.startNanos() / MILLI;
                if (cost > limit.burst + millis * limit.rate / limit.perMillis) {
                    throw new Violation(
                            Promise.RATE_IS_KEPT,
                            limit.key + " admitted " + cost + " in the " + millis + " ms from " + first + " to "
                                    + last);
                }
            }
        }
    }
}
