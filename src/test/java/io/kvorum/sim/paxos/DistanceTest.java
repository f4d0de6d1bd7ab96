package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Asked;
import io.kvorum.check.Registers;
import io.kvorum.check.Told;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.faults.FaultPlayer;
import io.kvorum.testing.Requests;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.WriteId;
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

    private final SimCluster cluster =
            new SimCluster(SimSettings.ofThreeNodes(), Collections.nCopies(3, SimBuild.TODAY), 1, null);
    private final Random random = new Random(1);
    private final SimClient reader = new SimClient(cluster, "reader", random);
    private final RegisterClient writer = new RegisterClient(cluster, random);
    private final SimNode node = cluster.nodes().get(0);
    private int keys;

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
        cluster.time().runUntil(() -> cluster.nodes().stream().allMatch(SimNode::votes), FaultPlayer.RECOVERS_WITHIN);
        cluster.time().run(2 * SECOND);
    }

    @ParameterizedTest
    @EnumSource
    void calls_of_one_kind_take_at_most_a_quarter_longer_than_their_round_trips(Kind kind) {
        load(1, kind);

        load(2, kind).forEach(DistanceTest::assertPrompt);
    }

    @Test
    void mixed_calls_are_as_prompt_and_none_fails_when_a_peer_freezes() {
        load(2, Kind.values());
        load(3, Kind.values()).forEach(DistanceTest::assertPrompt);

        cluster.time().after(SECOND / 10, cluster.nodes().get(1)::pause);
        load(1, Kind.values());
    }

    private static void assertPrompt(Kind kind, List<Long> nanos) {
        Collections.sort(nanos);
        assertThat(nanos.get(nanos.size() * 99 / 100))
                .as("the p99 of %s", kind)
                .isBetween(ROUND_TRIP_NANOS, kind.roundTrips * ROUND_TRIP_NANOS * 5 / 4);
    }

    /** Runs the workload, requires every call to succeed, and returns the latencies in nanoseconds. */
    private Map<Kind, List<Long>> load(int seconds, Kind... kinds) {
        Map<Kind, List<Long>> took = new EnumMap<>(Kind.class);
        List<Boolean> outcomes = new ArrayList<>();
        int calls = seconds * CALLS_PER_SECOND;
        for (int i = 0; i < calls; i++) {
            Kind kind = kinds[i % kinds.length];
            long delay = random.nextLong(seconds * SECOND);
            long began = cluster.time().nowNanos() + delay;
            Consumer<Boolean> ended = succeeded -> {
                outcomes.add(succeeded);
                took.computeIfAbsent(kind, first -> new ArrayList<>())
                        .add(cluster.time().nowNanos() - began);
            };
            cluster.time().after(delay, () -> call(kind, ended));
        }
        cluster.time().runUntil(() -> outcomes.size() == calls, FaultPlayer.RECOVERS_WITHIN);
        assertThat(outcomes).hasSize(calls).containsOnly(true);
        cluster.history().verify();
        return took;
    }

    private void call(Kind kind, Consumer<Boolean> ended) {
        String key = newKey();
        Consumer<Told> written = told -> ended.accept(told.isWritten());
        switch (kind) {
            case GET ->
                reader.call(
                        node,
                        new CoordinatorMessages.Read(Requests.read(key, null, reader.deadline())),
                        answer -> ended.accept(answer.succeeded()));
            case PUT -> writer.call(node, key, Asked.put("value"), false, written);
            case CONDITIONAL -> writer.call(node, key, Asked.create("value"), false, written);
            case CONDITIONAL_WITH_ID -> writer.attempt(node, key, Asked.create("value"), newId(), false, written);
        }
    }

    /** Returns an unused key whose first replica is the node, so that no write is forwarded. */
    private String newKey() {
        String key;
        do {
            key = Registers.PREFIX + keys++;
        } while (!cluster.replicas(node.process().topology(), key).get(0).equals(node));
        return key;
    }

    private RequestOptions newId() {
        HybridTimestamp birth = HybridTimestamp.ofMillis(node.process().clock().fastestMillis());
        return RequestOptions.NONE
                .with(RequestFields.ID, new WriteId(birth, "client" + keys))
                .with(RequestFields.FIRST, true);
    }
}
