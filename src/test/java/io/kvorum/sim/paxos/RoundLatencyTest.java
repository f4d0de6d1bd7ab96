package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages.Write;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.WriteId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the fsyncs and round trips in series of writes that follow each other at one node. All times are simulated. */
class RoundLatencyTest {
    private static final long MILLI = 1_000_000;

    private SimCluster cluster;
    private long roundTripNanos;
    private int calls;

    @ParameterizedTest
    @CsvSource({"20, 1, 2", "10, 10, 1"})
    void a_write_to_a_new_key_waits_for_two_fsyncs_and_saves_a_round_trip_only_if_that_adds_no_third(
            int fsyncMillis, int roundTripMillis, int roundTrips) {
        start(fsyncMillis, roundTripMillis);
        double least = 2 * fsyncMillis + roundTrips * roundTripMillis;

        assertThat(medianMillis(1, caller -> "new" + calls)).isBetween(least, 1.15 * least);
    }

    @Test
    void the_callers_of_a_hot_counter_all_share_one_round() {
        start(10, 1);

        assertThat(medianMillis(8, caller -> "hot")).isLessThan(35);
    }

    @Test
    void a_write_to_a_reserved_key_waits_for_one_fsync() {
        start(20, 0);

        assertThat(medianMillis(1, caller -> "same")).isBetween(20.0, 25.0);
        assertThat(medianMillis(1, caller -> "new" + calls)).isBetween(40.0, 45.0);
    }

    private void start(double fsyncMillis, double roundTripMillis) {
        cluster = new SimCluster(SimSettings.ofThreeNodes(), Collections.nCopies(3, SimBuild.TODAY), 1, null);
        roundTripNanos = (long) (roundTripMillis * MILLI);
        cluster.network().addRoundTrip(roundTripNanos);
        for (SimNode node : cluster.nodes()) {
            node.start();
        }
        cluster.time()
                .runUntil(
                        () -> cluster.nodes().stream().allMatch(SimNode::canVote),
                        FaultInjector.RECOVERY_TIMEOUT_NANOS);
        cluster.time().advance(2_000 * MILLI);
        cluster.nodes().forEach(node -> node.throttleDisk((long) (fsyncMillis * MILLI)));
    }

    /** The latency without the client's own round trip. The median ignores the warm-up, and the nodes' frequent snapshots. */
    private double medianMillis(int callers, IntFunction<String> keyOfCaller) {
        int each = 40;
        List<Long> nanos = new ArrayList<>();
        for (int caller = 0; caller < callers; caller++) {
            add(caller, keyOfCaller, each, nanos);
        }
        cluster.time().runUntil(() -> nanos.size() == callers * each, FaultInjector.RECOVERY_TIMEOUT_NANOS);
        cluster.history().verify();
        assertThat(nanos).as("successful calls").hasSize(callers * each);
        Collections.sort(nanos);
        return (double) nanos.get(nanos.size() / 2) / MILLI;
    }

    private void add(int caller, IntFunction<String> keyOfCaller, int left, List<Long> nanos) {
        SimNode node = cluster.nodes().get(0);
        long began = cluster.time().nowNanos();
        HybridTimestamp now = HybridTimestamp.ofMillis(node.process().clock().fastestMillis());
        RequestOptions options = RequestOptions.NONE
                .with(RequestFields.ID, new WriteId(now, "call" + calls++))
                .with(RequestFields.FIRST, true)
                .with(RequestFields.ADD, 1L);
        WriteRequest add =
                WriteRequest.patch(keyOfCaller.apply(caller), options, began + SimSettings.TIMEOUT_MILLIS * MILLI);
        node.process().request(new Write(add), SimSettings.TIMEOUT_MILLIS).onSuccess(written -> {
            nanos.add(cluster.time().nowNanos() - began);
            if (left > 1) {
                cluster.time().schedule(roundTripNanos, () -> add(caller, keyOfCaller, left - 1, nanos));
            }
        });
    }
}
