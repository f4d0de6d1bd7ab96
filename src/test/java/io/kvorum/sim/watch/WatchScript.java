package io.kvorum.sim.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.Member;
import io.kvorum.peer.Wire;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.WatchRequest;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.watch.WatchedWrites.How;
import io.kvorum.sim.watch.WatchedWrites.Write;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A simulated cluster in which a test moves followers, writes and calls one by one. Nodes go by their numbers, and a call reads like
 * {@code 1>2 poll}. Every event is judged as in the random runs. {@code -Dscript.log=true} prints all that happens.
 */
final class WatchScript {
    static final String PREFIX = "a/";
    /** Enough for all that is not held, and too little for a timeout. */
    static final long MOVE_MILLIS = 20;

    private static final long MILLI = 1_000_000;
    private static final long PATIENCE_MILLIS = 60_000;

    private final SimCluster cluster;
    private final WatchedWrites writes;
    private final List<Runnable> waiting = new ArrayList<>();
    private Pattern dropped;
    private Pattern held = Pattern.compile("");
    private int followers;

    /** Three nodes as most people run them. */
    WatchScript() {
        this(SimSettings.of(3), new JsonObject());
    }

    /** No node keeps records for others, so a write that misses a replica stays away from it until it is read. */
    WatchScript(SimSettings settings, JsonObject config) {
        this(settings, config, Tuning.NONE);
    }

    WatchScript(SimSettings settings, JsonObject config, Tuning tuning) {
        this(settings, config, tuning, "", SimNode::votes);
        pass(2_000);
    }

    /** A cluster of one token a node that serves plain keys, and elects no voters. Large ones are much cheaper so. */
    static WatchScript withoutVoters(int nodes) {
        return new WatchScript(
                SimSettings.of(nodes),
                JsonObject.of("cluster", JsonObject.of("vnodes", 1)),
                Tuning.NONE,
                ".* voters",
                node -> node.isUp()
                        && !node.process().isReceiving()
                        && node.process().level() == SimBuild.HIGHEST);
    }

    private WatchScript(
            SimSettings settings, JsonObject config, Tuning tuning, String lostCalls, Predicate<SimNode> isReady) {
        dropped = Pattern.compile(lostCalls);
        cluster = new SimCluster(
                settings,
                config.mergeIn(new JsonObject().put("limits", new JsonObject().put("hintRecords", 0)), true),
                Collections.nCopies(settings.nodes() + settings.spare(), SimBuild.TODAY),
                1,
                Boolean.getBoolean("script.log") ? System.out::println : null);
        cluster.tune(tuning);
        writes = new WatchedWrites(cluster, new Random(1));
        cluster.network().holdBy((from, call, send) -> {
            String text = (from + ">" + cluster.nodeAt(call.address()).id()).replace("node", "") + " " + kind(call);
            return dropped.matcher(text).matches() || (held.matcher(text).matches() && waiting.add(send));
        });
        List<SimNode> founders = cluster.nodes().subList(0, settings.nodes());
        founders.forEach(SimNode::start);
        until("all nodes are ready", () -> founders.stream().allMatch(isReady));
    }

    /** The last word of the path; {@code accept} for the second step of a round. */
    private static String kind(Wire.Call call) {
        boolean accepts =
                call.path().equals("/internal/vote") && call.body().toString().contains("\"siblings\"");
        return accepts ? "accept" : call.path().replace("/internal/", "");
    }

    /** Three nodes with the least {@code limits.watchBytes}: room for 15 keys in a view, and for 8 in a journal. */
    static WatchScript shortOfMemory() {
        return new WatchScript(
                SimSettings.of(3), new JsonObject().put("limits", new JsonObject().put("watchBytes", 8_192)));
    }

    /** Three nodes and one that may join, with more settings as JSON. */
    static WatchScript with(String config) {
        return new WatchScript(SimSettings.of(3, 1), new JsonObject(config));
    }

    SimCluster cluster() {
        return cluster;
    }

    SimNode node(int number) {
        return cluster.nodes().get(number - 1);
    }

    /** From now on only the calls get lost that match. */
    void drop(String pattern) {
        dropped = Pattern.compile(pattern);
    }

    /** From now on the calls that match wait for {@link #release}. */
    void hold(String pattern) {
        held = Pattern.compile(pattern);
    }

    void release() {
        hold("");
        waiting.forEach(Runnable::run);
        waiting.clear();
        pass(MOVE_MILLIS);
    }

    /** A follower that has not connected yet. */
    SimFollower follower(WatchRequest request) {
        return new SimFollower(cluster, writes, "follower" + ++followers, request);
    }

    /** A follower of {@link #PREFIX} with the state, which it has taken. */
    SimFollower follow(int at) {
        SimFollower follower = follower(new WatchRequest(PREFIX, false, true, false, null));
        connect(follower, at);
        return follower;
    }

    /** Yields what the follower hears there until its first {@code synced}. */
    List<String> connect(SimFollower follower, int at) {
        follower.takeHeard();
        follower.connect(node(at));
        return untilSynced(follower);
    }

    /** Yields what the follower has heard by its next {@code synced}. */
    List<String> untilSynced(SimFollower follower) {
        long before = follower.syncedNanos();
        until("synced", () -> follower.syncedNanos() > before);
        return follower.takeHeard();
    }

    /** Yields the changes that the follower hears within so long, or has heard before. */
    List<String> changes(SimFollower follower, long millis) {
        pass(millis);
        return follower.takeHeard().stream()
                .filter(event -> !event.equals("synced"))
                .toList();
    }

    Write begin(int at, String key, How how) {
        return writes.begin(node(at), key, how);
    }

    /** Returns when the write is acknowledged. */
    void write(int at, String key, How how) {
        Write write = begin(at, key, how);
        cluster.time().runUntil(() -> write.endedNanos != WatchedWrites.NEVER, PATIENCE_MILLIS * MILLI);
        assertThat(write.state).as("the answer to %s", write).isNotNull();
    }

    /** Lets the write reach all replicas, and its event all followers. */
    void writeAll(int at, String key, How how) {
        write(at, key, how.w(QuorumLevel.ALL));
        pass(MOVE_MILLIS);
    }

    /** Writes on this replica alone. Its copies are dropped from then on. */
    void writeOnly(int at, String key, How how) {
        drop(dropped.pattern() + "|" + at + ">. replicate");
        write(at, key, how.w(QuorumLevel.ONE));
    }

    /** An operator makes the node a member at once, without a move. */
    void join(int number) {
        String id = node(number).id();
        ask(1, new CoordinatorMessages.Join(new Member(id, SimSettings.address(id))));
    }

    <A> A ask(int at, BusMessage<A> question) {
        Future<A> answer = node(at).process().request(question, 10_000);
        until("an answer", answer::isComplete);
        assertThat(answer.cause()).isNull();
        return answer.result();
    }

    void start(int number) {
        node(number).start();
        until("the start", () -> node(number).isUp() && node(number).process().topology() != null);
    }

    /** Lets time pass only until the mirror holds this write of the key. */
    void untilShown(SimFollower follower, String key, int number) {
        boolean isShown =
                cluster.time().runUntil(() -> follower.mirror().shown(key).contains(number), PATIENCE_MILLIS * MILLI);
        assertThat(isShown).as("whether write %s of %s is shown", number, key).isTrue();
    }

    void pass(long millis) {
        cluster.time().run(millis * MILLI);
        cluster.history().verify();
    }

    void until(String what, BooleanSupplier condition) {
        for (long waited = 0; !condition.getAsBoolean(); waited += MOVE_MILLIS) {
            assertThat(waited).as("milliseconds until %s", what).isLessThan(PATIENCE_MILLIS);
            pass(MOVE_MILLIS);
        }
    }
}
