package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.node.storage.ScanLimits;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.testing.Requests;
import io.kvorum.version.Expiry;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A simulated cluster for scripted tests of expiry, purges and rollbacks. Its first three nodes are a, b and c, and
 * requests go to node a unless a node is given. {@code -Dscript.log=true} prints every event.
 */
final class PurgeScript {
    static final long SECOND = 1_000_000_000L;
    static final RequestOptions IF_ABSENT = RequestOptions.NONE.with(RequestFields.IF_NONE_MATCH, ETags.ANY);
    static final RequestOptions IF_PRESENT = RequestOptions.NONE.with(RequestFields.IF_MATCH, ETags.ANY);

    final SimCluster cluster;
    final SimNode a;
    final SimNode b;
    final SimNode c;

    /** Starts three nodes. */
    PurgeScript(EngineType engine, MemorySettings memory, String settings) {
        this(engine, memory, 0, settings);
    }

    /** Starts three nodes, and keeps spare ones for {@link #join}. */
    PurgeScript(EngineType engine, MemorySettings memory, int spare, String settings) {
        this(engine, memory, 3, spare, settings);
    }

    /** Starts the founders, and keeps spare nodes for {@link #join}. */
    PurgeScript(EngineType engine, MemorySettings memory, int founders, int spare, String settings) {
        this(engine, memory, founders, spare, settings, unstarted -> {});
    }

    /**
     * Creates the cluster, and starts its founders.
     *
     * @param settings overrides for {@link SimSettings#purging}, as JSON with single quotes
     * @param prepare adjusts the cluster before any node starts
     */
    PurgeScript(
            EngineType engine,
            MemorySettings memory,
            int founders,
            int spare,
            String settings,
            Consumer<SimCluster> prepare) {
        cluster = new SimCluster(
                SimSettings.of(founders, spare).purging(),
                new JsonObject(settings.replace('\'', '"')),
                Collections.nCopies(founders + spare, SimBuild.TODAY),
                1,
                Boolean.getBoolean("script.log") ? System.out::println : null);
        cluster.tune(
                new Tuning(BusyThresholds.DEFAULT, 0, memory, engine == EngineType.DISK ? 100 : 0, ScanLimits.DEFAULT));
        a = cluster.nodes().get(0);
        b = cluster.nodes().get(1);
        c = cluster.nodes().get(2);
        prepare.accept(cluster);
        start(cluster.nodes().subList(0, founders).toArray(SimNode[]::new));
    }

    PurgeScript(EngineType engine, String settings) {
        this(engine, Tuning.AMPLE_MEMORY, settings);
    }

    /** These settings with a W that allows no exclusion, so that a dead member holds back purges as it does beside a second one. */
    static String withoutExclusions(String settings) {
        return new JsonObject(settings.replace('\'', '"'))
                .mergeIn(JsonObject.of("quorum", JsonObject.of("w", 1, "r", 3)), true)
                .encode();
    }

    static RequestOptions ttl(RequestOptions options, long seconds) {
        return options.with(RequestFields.TTL, Expiry.after(1_000 * seconds));
    }

    void startAll() {
        start(a, b, c);
    }

    /** Starts these nodes, if any, and waits until all running nodes serve requests. */
    void start(SimNode... nodes) {
        Stream.of(nodes).forEach(SimNode::start);
        awaitWithin(60, "all nodes serve", () -> cluster.running().stream()
                .allMatch(node -> node.isUp() && !node.process().isReceiving()));
        advanceSeconds(3);
    }

    /** Starts the next spare node, and waits until it is a member. */
    SimNode join() {
        SimNode node = cluster.nodes().stream()
                .filter(spare -> !spare.wasStarted())
                .findFirst()
                .orElseThrow();
        node.start();
        awaitWithin(
                60, "the join", () -> node.isUp() && node.process().topology().isMember(node.id()));
        return node;
    }

    /**
     * Waits until every node has recorded on disk that all members have removed the keys that they no longer replicate.
     */
    void awaitCleanupReports() {
        awaitWithin(120, "all members have cleaned up", cluster::haveAllCleanedUp);
        advanceSeconds(1);
    }

    /** Removes a member, which keeps running. */
    void remove(SimNode node) {
        assertSucceeded(request(node, new CoordinatorMessages.Leave(node.id(), true)));
        start();
    }

    void setPartitioned(SimNode one, SimNode other, boolean isPartitioned) {
        cluster.network().link(one.id(), other.id()).partitioned = isPartitioned;
        cluster.network().link(other.id(), one.id()).partitioned = isPartitioned;
    }

    /** Writes the value, or deletes the key if it is null. Returns the completed future, which may have failed. */
    Future<WriteAnswer> tryWrite(SimNode node, String key, String value, RequestOptions options) {
        return request(
                node,
                new CoordinatorMessages.Write(
                        Requests.write(key, value == null ? null : Value.text(value), options, deadline(), false)));
    }

    void write(String key, String value, RequestOptions options) {
        write(a, key, value, options);
    }

    void write(SimNode node, String key, String value, RequestOptions options) {
        assertSucceeded(tryWrite(node, key, value, options), "the write of " + key);
    }

    void put(String key, String value) {
        write(key, value, RequestOptions.NONE);
    }

    void delete(String key) {
        put(key, null);
    }

    void expire(String key, long seconds) {
        assertSucceeded(request(
                a,
                new CoordinatorMessages.Write(WriteRequest.patch(key, ttl(RequestOptions.NONE, seconds), deadline()))));
    }

    private long deadline() {
        return cluster.time().nowNanos() + 2 * SECOND;
    }

    /** Sends a message to a node, and waits until it has succeeded or failed. */
    <A> Future<A> request(SimNode node, BusMessage<A> message) {
        Future<A> response = node.process().request(message, SimSettings.TIMEOUT_MILLIS);
        assertThat(cluster.time().runUntil(response::isComplete, 10 * SECOND)).isTrue();
        return response;
    }

    /** Returns the key's values on all running nodes, including expired ones. */
    List<String> storedValues(String key) {
        return cluster.running().stream()
                .flatMap(node -> node.storedState(key).values().stream())
                .map(sibling -> sibling.value().asText())
                .toList();
    }

    boolean isPurged(String key) {
        return cluster.running().stream().allMatch(node -> node.storedRecord(key) == null);
    }

    void advanceSeconds(int seconds) {
        cluster.time().advance(seconds * SECOND);
        cluster.history().verify();
    }

    void awaitWithin(int seconds, String description, BooleanSupplier condition) {
        for (int waited = 0; !condition.getAsBoolean(); waited++) {
            assertThat(waited).as("seconds until %s", description).isLessThan(seconds);
            advanceSeconds(1);
        }
    }
}
