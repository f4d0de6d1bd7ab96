package io.kvorum.sim.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages.Write;
import io.kvorum.check.Registers;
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
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Twelve callers add to one counter at three nodes with throttled disks, and never retry. All times are simulated. */
@Tag("medium")
class SlowDiskTest {
    private static final long MILLI = 1_000_000;
    private static final String KEY = Registers.PREFIX;
    private static final long SEED = 2;
    private static final long IDLE_MILLIS = 3_000;
    private static final int CALLERS = 12;
    private static final int ADDS_PER_CALLER = 5;

    private SimCluster cluster;
    private final Random random = new Random(SEED);
    private long timeoutMillis = SimSettings.TIMEOUT_MILLIS;

    /** The sum that each add returned, or its outcome if it failed. */
    private final List<String> results = new ArrayList<>();

    /** The key's replicas that have callers, the home first. */
    private List<SimNode> nodes;

    /** At 250 ms, an add and the round before it can need more than the default timeout. */
    @ParameterizedTest
    @CsvSource({
        "25,  25,  25,  false, 500",
        "120, 120, 120, false, 2000",
        "120, 120, 120, true,  2000",
        "250, 250, 250, false, 5000",
        "250, 250, 250, true,  5000",
        "250, 0,   0,   true,  2000",
        "0,   250, 0,   false, 2000",
        "120, 120, 0,   true,  2000"
    })
    void every_add_succeeds_once(long home, long second, long third, boolean withIds, long timeout) {
        timeoutMillis = timeout;
        start(home, second, third);

        burst(withIds, 0);
        burst(withIds, 300);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void adds_at_the_other_nodes_succeed_when_the_home_freezes(boolean withIds) {
        start(120, 120, 120);
        cluster.time().schedule((IDLE_MILLIS + 900) * MILLI, nodes.get(0)::pause);
        nodes = nodes.subList(1, 3);

        burst(withIds, 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 25, 120})
    void competing_batches_apply_each_add_once_and_in_order(long diskMillis) {
        start(diskMillis, diskMillis, diskMillis);
        cluster.time().advance(IDLE_MILLIS * MILLI);
        List<JsonObject> adds =
                Collections.nCopies(20, JsonObject.of("op", "patch", "key", KEY, "add", 1, "timeoutMs", timeoutMillis));

        List<Future<List<JsonObject>>> batches =
                nodes.stream().map(node -> node.process().batch(adds)).toList();
        cluster.time().runUntil(Future.all(batches)::isComplete, FaultInjector.RECOVERY_TIMEOUT_NANOS);

        assertThat(batches).flatMap(Future::result).allMatch(result -> result.getInteger("status") == 200);
        List<List<Integer>> sums = batches.stream()
                .map(batch -> batch.result().stream()
                        .map(result -> result.getInteger("value"))
                        .toList())
                .toList();
        assertThat(sums.stream().flatMap(List::stream))
                .as("the sums with seed %d", SEED)
                .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, nodes.size() * adds.size())
                        .boxed()
                        .toList());
        assertThat(sums).allSatisfy(own -> assertThat(own).isSorted());
    }

    private void start(long... diskMillis) {
        cluster = new SimCluster(SimSettings.ofThreeNodes(), Collections.nCopies(3, SimBuild.TODAY), SEED, null);
        JsonObject defaultTimeout = JsonObject.of("quorum", JsonObject.of("peerTimeoutMs", 1_000));
        cluster.nodes().forEach(node -> node.configure(node.config().with(defaultTimeout)));
        cluster.nodes().forEach(SimNode::start);
        cluster.time()
                .runUntil(
                        () -> cluster.nodes().stream().allMatch(SimNode::canVote),
                        FaultInjector.RECOVERY_TIMEOUT_NANOS);
        nodes = cluster.replicas(cluster.nodes().get(0).process().topology(), KEY);
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).throttleDisk(diskMillis[i] * MILLI);
        }
    }

    /** Lets the key become idle, so that all three nodes begin rounds of their own, and runs the callers. */
    private void burst(boolean withIds, int maxPauseMillis) {
        cluster.time().advance(IDLE_MILLIS * MILLI);
        int expected = results.size() + CALLERS * ADDS_PER_CALLER;
        for (int caller = 0; caller < CALLERS; caller++) {
            add(caller, withIds, maxPauseMillis, ADDS_PER_CALLER);
        }
        cluster.time().runUntil(() -> results.size() == expected, FaultInjector.RECOVERY_TIMEOUT_NANOS);
        cluster.history().verify();
        assertThat(results)
                .as("the sums with seed %d", SEED)
                .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, expected)
                        .mapToObj(Integer::toString)
                        .toList());
    }

    private void add(int caller, boolean withIds, int maxPauseMillis, int left) {
        SimNode node = nodes.get(caller % nodes.size());
        cluster.time().schedule(MILLI + random.nextLong(maxPauseMillis * MILLI + 1), () -> {
            RequestOptions options = (withIds ? newId(node, caller) : RequestOptions.NONE).with(RequestFields.ADD, 1L);
            WriteRequest add = WriteRequest.patch(KEY, options, cluster.time().nowNanos() + timeoutMillis * MILLI);
            node.process().request(new Write(add), timeoutMillis).onComplete((written, failure) -> {
                results.add(failure == null ? written.versioned().last().value().asText() : failure.toString());
                if (left > 1) {
                    add(caller, withIds, maxPauseMillis, left - 1);
                }
            });
        });
    }

    private static RequestOptions newId(SimNode node, int caller) {
        HybridTimestamp now = HybridTimestamp.ofMillis(node.process().clock().fastestMillis());
        return RequestOptions.NONE
                .with(RequestFields.ID, new WriteId(now, "caller" + caller))
                .with(RequestFields.FIRST, true);
    }
}
