package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.check.Registers;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.testing.Requests;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.WriteId;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that under light load a request costs only the round trips that {@code operate/scale.md} lists. Requests
 * arrive at random times, and all at one node, to maximize contention. All times are simulated.
 */
class DistanceTest {
    private static final long SECOND = 1_000_000_000;
    private static final long ROUND_TRIP_NANOS = 20_000_000;
    private static final int CALLS_PER_SECOND = 400;

    /** The default. The simulation's own 8 KiB would limit the calls in flight to fewer than a burst has. */
    private static final JsonObject BATCH_SIZE = JsonObject.of("limits", JsonObject.of("batchBytes", 8_388_608));

    private final SimCluster cluster =
            new SimCluster(SimSettings.ofThreeNodes(), BATCH_SIZE, Collections.nCopies(3, SimBuild.TODAY), 1, null);
    private final Random random = new Random(1);
    private final SimClient reader = new SimClient(cluster, "reader", random);
    private final RegisterClient writer = new RegisterClient(cluster, random);
    private final SimNode node = cluster.nodes().get(0);
    private int keyCount;

    enum Kind {
        GET(1),
        PUT(1),
        CONDITIONAL(2),
        CONDITIONAL_WITH_ID(1);

        private final int roundTrips;

        Kind(int roundTrips) {
            this.roundTrips = roundTrips;
        }
    }

    @BeforeEach
    void start() {
        cluster.network().addRoundTrip(ROUND_TRIP_NANOS);
        cluster.nodes().forEach(SimNode::start);
        cluster.time()
                .runUntil(
                        () -> cluster.nodes().stream().allMatch(SimNode::canVote),
                        FaultInjector.RECOVERY_TIMEOUT_NANOS);
        cluster.time().advance(2 * SECOND);
    }

    @ParameterizedTest
    @EnumSource
    void calls_of_one_kind_take_at_most_a_quarter_longer_than_their_round_trips(Kind kind) {
        runWorkload(1, kind);

        runWorkload(2, kind).forEach(DistanceTest::assertLatency);
    }

    @Test
    void mixed_calls_keep_their_latency_and_none_fails_when_a_peer_freezes() {
        runWorkload(2, Kind.values());
        runWorkload(3, Kind.values()).forEach(DistanceTest::assertLatency);

        cluster.time().schedule(SECOND / 10, cluster.nodes().get(1)::pause);
        runWorkload(1, Kind.values());
    }

    private static void assertLatency(Kind kind, List<Long> nanos) {
        Collections.sort(nanos);
        assertThat(nanos.get(nanos.size() * 99 / 100))
                .as("the p99 of %s", kind)
                .isBetween(ROUND_TRIP_NANOS, kind.roundTrips * ROUND_TRIP_NANOS * 5 / 4);
    }

    /** Runs the workload, requires every call to succeed, and returns the latencies in nanoseconds. */
    private Map<Kind, List<Long>> runWorkload(int seconds, Kind... kinds) {
        Map<Kind, List<Long>> latencies = new EnumMap<>(Kind.class);
        List<Boolean> outcomes = new ArrayList<>();
        int calls = seconds * CALLS_PER_SECOND;
        for (int i = 0; i < calls; i++) {
            Kind kind = kinds[i % kinds.length];
            long delay = random.nextLong(seconds * SECOND);
            long startNanos = cluster.time().nowNanos() + delay;
            Consumer<Boolean> onComplete = succeeded -> {
                outcomes.add(succeeded);
                latencies
                        .computeIfAbsent(kind, first -> new ArrayList<>())
                        .add(cluster.time().nowNanos() - startNanos);
            };
            cluster.time().schedule(delay, () -> call(kind, onComplete));
        }
        cluster.time().runUntil(() -> outcomes.size() == calls, FaultInjector.RECOVERY_TIMEOUT_NANOS);
        assertThat(outcomes).hasSize(calls).containsOnly(true);
        cluster.history().verify();
        return latencies;
    }

    private void call(Kind kind, Consumer<Boolean> onComplete) {
        String key = newKey();
        Consumer<RegisterResult> onWritten = result -> onComplete.accept(result.isWritten());
        switch (kind) {
            case GET ->
                reader.call(
                        node,
                        new CoordinatorMessages.Read(Requests.read(key, null, reader.deadline())),
                        response -> onComplete.accept(response.succeeded()));
            case PUT -> writer.call(node, key, RegisterOperation.put("value"), false, onWritten);
            case CONDITIONAL -> writer.call(node, key, RegisterOperation.create("value"), false, onWritten);
            case CONDITIONAL_WITH_ID ->
                writer.attempt(node, key, RegisterOperation.create("value"), newId(), false, onWritten);
        }
    }

    /** Returns an unused key whose first replica is the node, so that no write is forwarded. */
    private String newKey() {
        String key;
        do {
            key = Registers.PREFIX + keyCount++;
        } while (!cluster.replicas(node.process().topology(), key).get(0).equals(node));
        return key;
    }

    private RequestOptions newId() {
        HybridTimestamp createdAt =
                HybridTimestamp.ofMillis(node.process().clock().fastestMillis());
        return RequestOptions.NONE
                .with(RequestFields.ID, new WriteId(createdAt, "client" + keyCount))
                .with(RequestFields.FIRST, true);
    }
}
