package io.kvorum.sim.scenarios;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.Ring;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/** What the commands of a {@link Scenario} do to a {@link SimCluster}. Anti-entropy is off, because it would heal what a script looks for. */
final class ScenarioCluster {
    private static final long PATIENCE_MILLIS = 60_000;
    private static final long INITIAL_GOSSIP_MILLIS = 2_000;

    private final SimCluster cluster;
    private final Ring ring;

    ScenarioCluster(int nodes, QuorumSpec spec, JsonObject config) {
        SimSettings settings = SimSettings.of(nodes).withQuorum(spec);
        config.put("clock", JsonObject.of("maxSkewMs", 10_000));
        cluster = new SimCluster(settings, config, Collections.nCopies(nodes, SimBuild.TODAY), 1, null);
        cluster.network().setInterceptor((from, call, send) -> call.path().equals("/internal/digests"));
        cluster.nodes().forEach(SimNode::start);
        await("all nodes are up", () -> cluster.nodes().stream().allMatch(SimNode::isUp));
        advance(INITIAL_GOSSIP_MILLIS);
        ring = Layout.of(node("node1").process().topology(), spec, settings.vnodes())
                .ring();
    }

    Ring ring() {
        return ring;
    }

    SimNode node(String id) {
        return cluster.node(id);
    }

    void kill(String id) {
        node(id).kill();
    }

    void start(String id) {
        node(id).start();
        await(id + " is up", node(id)::isUp);
    }

    void restart(String id) {
        kill(id);
        start(id);
    }

    /** Drops all that the node sends. It still executes the calls that it gets. */
    void mute(String id) {
        cluster.nodes().forEach(other -> cluster.network().link(id, other.id()).partitioned = true);
    }

    void partition(List<String> side, List<String> otherSide) {
        for (String one : side) {
            for (String other : otherSide) {
                cluster.network().link(one, other).partitioned = true;
                cluster.network().link(other, one).partitioned = true;
            }
        }
    }

    void heal() {
        cluster.network().healAll();
        for (SimNode node : cluster.nodes()) {
            node.resume();
            if (!node.isRunning()) {
                start(node.id());
            }
        }
    }

    void advance(long millis) {
        cluster.time().advance(MILLISECONDS.toNanos(millis));
    }

    /** Sends a client's request, which is made for its deadline, and advances time just until the response. */
    <A> Future<A> call(String id, LongFunction<BusMessage<A>> request) {
        long deadline = cluster.time().nowNanos() + MILLISECONDS.toNanos(SimSettings.TIMEOUT_MILLIS);
        Future<A> response = node(id).process().request(request.apply(deadline), PATIENCE_MILLIS);
        await("a response", response::isComplete);
        return response;
    }

    private void await(String what, BooleanSupplier condition) {
        assertThat(cluster.time().runUntil(condition, MILLISECONDS.toNanos(PATIENCE_MILLIS)))
                .as(what)
                .isTrue();
    }

    /** Null if the node has no record of the key. */
    Record stored(String id, String key) {
        return node(id).storedRecord(key);
    }

    Map<String, Record> replicas(String key) {
        Map<String, Record> records = new TreeMap<>();
        ring.replicas(key).nodes().forEach(id -> records.put(id, stored(id, key)));
        return records;
    }

    int pendingHints(String id, String target) {
        return node(id).process().coordinator().repair().hintedHandoff().waiting(target);
    }

    long count(String event, String target) {
        return cluster.coverage().times(event + " to " + target);
    }
}
