package io.kvorum.sim.watch;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.failure.FailureCode;
import io.kvorum.peer.Wire;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.WatchRequest;
import io.kvorum.sim.cluster.SimBuild;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.WatchedKeys;
import io.kvorum.sim.faults.Fault;
import io.kvorum.sim.faults.FaultPlayer;
import io.kvorum.sim.watch.WatchedWrites.How;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The watch workload: a few followers, and writes to the keys that they watch.
 *
 * <p>An event takes a millisecond or two, so writes at random times would rarely overlap with each other or with a
 * fault. They are sent in bursts instead, some at the start and end of each fault. The workload also delays and drops
 * single calls between nodes.
 */
public final class WatchLoad {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final int BURSTS = 60;
    private static final int FOLLOWERS = 4;
    private static final long RECONNECT_NANOS = 150 * MILLI;
    /** Longer than the interval between two marks, and than the longest backoff between two reads of a key. */
    private static final long QUIET_NANOS = 5 * SECOND;

    private static final int LONGEST_TTL_MILLIS = 6_000;
    private static final int LARGEST_SKEW_MILLIS = 500;
    private static final Set<String> WATCH_CALLS =
            Set.of("/internal/subscribe", "/internal/poll", "/internal/sweep", "/internal/replay");

    private final SimCluster cluster;
    private final WatchPlan plan;
    private final Random random;
    private final WatchedWrites writes;
    private final List<SimFollower> followers = new ArrayList<>();
    /** The probability that a replication call is dropped. Like the rates below, it is chosen once per run. */
    private final double lostCopies;
    /** The probability that a watch, replication or read call is delayed. */
    private final double lateCalls;
    /** The share of writes that are deletes. */
    private final double deletes;
    /** The share of puts that have a TTL. */
    private final double ends;
    /** The probability that an odd-numbered follower disconnects after an event. */
    private final double breaks;
    /** The probability that a burst picks its key from the three hot keys. */
    private final double hotKeys;
    /** A node that receives all reads late, or null if this run has none. */
    private final SimNode laggard;

    /** The number of scheduled tasks that have not run yet. */
    private int unfinished;
    /** Set by {@link #end}. */
    private boolean isCalm;
    /** Set when the followers have disconnected permanently. */
    private boolean haveFollowersLeft;

    public WatchLoad(SimCluster cluster, WatchPlan plan, Random random) {
        this.cluster = cluster;
        this.plan = plan;
        this.random = random;
        this.writes = new WatchedWrites(cluster, random);
        this.lostCopies = oneOf(0.0, 0.1, 0.3);
        this.lateCalls = oneOf(0.0, 0.05, 0.3);
        this.deletes = oneOf(0.1, 0.3, 0.5);
        this.ends = oneOf(0.0, 0.3, 0.9);
        this.breaks = oneOf(0.0, 0.03, 0.2);
        this.hotKeys = oneOf(0.1, 0.5, 0.9);
        this.laggard = random.nextBoolean()
                ? cluster.nodes().get(random.nextInt(cluster.nodes().size()))
                : null;
        for (int i = 0; i < FOLLOWERS; i++) {
            followers.add(follower(i));
        }
    }

    private SimFollower follower(int number) {
        String prefix = number == 0 ? "a/" : oneOf("a/", "a/", "a/b/", "a/0", WatchedKeys.LOCK);
        WatchRequest request =
                new WatchRequest(prefix, !prefix.endsWith("/"), random.nextInt(4) > 0, random.nextBoolean(), null);
        SimFollower follower = new SimFollower(cluster, writes, "follower" + number, request);
        // Half of the followers stay connected, because a reconnect would hide events that the old connection missed.
        follower.breakAfter(event -> number % 2 == 1 && !isCalm && chance(breaks));
        if (plan.losesWrites()) {
            follower.expectLosses();
        }
        return follower;
    }

    /**
     * Schedules the workload. Call this when the fault schedule starts, because its times are relative to that moment.
     */
    public void begin(long lengthMillis) {
        begin(lengthMillis, BURSTS);
    }

    /** Like {@link #begin(long)}, with the given number of randomly timed bursts. */
    public void begin(long lengthMillis, int bursts) {
        cluster.network().holdBy(this::holds);
        if (chance(0.4)) {
            cluster.nodes().forEach(node -> node.clock().skew(random.nextInt(LARGEST_SKEW_MILLIS)));
        }
        for (int i = 0; i < bursts; i++) {
            after(random.nextLong(lengthMillis * MILLI), this::burst);
        }
        for (Fault fault : plan.faults()) {
            after(fault.atMillis() * MILLI - random.nextLong(3 * MILLI), this::burst);
            after((fault.atMillis() + fault.forMillis()) * MILLI, this::burst);
        }
        for (SimFollower follower : followers) {
            after(random.nextLong(lengthMillis * MILLI / 4), () -> keepConnected(follower));
        }
    }

    public boolean isOver() {
        return unfinished == 0;
    }

    /** Stops injecting drops, random delays and disconnects, and resumes paused followers. */
    public void end() {
        isCalm = true;
        followers.forEach(SimFollower::resume);
    }

    /** Returns true if it drops or delays the call. Also checks that older builds get no watch calls. */
    private boolean holds(String from, Wire.Call call, Runnable send) {
        SimNode to = cluster.nodeAt(call.address());
        boolean isOfWatch = WATCH_CALLS.contains(call.path());
        if (isOfWatch && to.isRunning() && to.build() != SimBuild.TODAY) {
            cluster.broken(new Violation(Promise.OLDER_BUILDS_UNDERSTAND, to.id() + " is sent " + call.path()));
        }
        boolean isCopy = call.path().equals("/internal/replicate");
        boolean isRead = call.path().equals("/internal/fetch");
        if (isCopy && !isCalm && !cluster.isCalm() && chance(lostCopies)) {
            return true;
        }
        boolean isLate = !isCalm && (isOfWatch || isCopy || isRead) && chance(lateCalls);
        if (isLate || (isRead && to == laggard)) {
            cluster.time().after(isLate ? random.nextLong(oneOf(5, 100) * MILLI) : 30 * MILLI, send);
            return true;
        }
        return false;
    }

    private void after(long nanos, Runnable body) {
        unfinished++;
        cluster.time().after(nanos, () -> {
            unfinished--;
            body.run();
        });
    }

    private void keepConnected(SimFollower follower) {
        if (haveFollowersLeft) {
            return;
        }
        if (!follower.isConnected() && !(isCalm && isRefused(follower))) {
            follower.connect(anyNode());
        }
        long awayNanos = !isCalm && chance(0.03) ? 4 * SECOND : RECONNECT_NANOS;
        cluster.time().after(random.nextLong(awayNanos), () -> keepConnected(follower));
    }

    private boolean isRefused(SimFollower follower) {
        return plan.isShortOfMemory()
                && !follower.isConnected()
                && follower.lastFailure().equals(Optional.of(FailureCode.PREFIX_TOO_LARGE));
    }

    /**
     * Schedules a burst of writes to one key or to many. Meanwhile a follower may pause, or reconnect to another node.
     */
    public void burst() {
        String key = anyKey();
        boolean spreads = chance(0.15);
        long nanos = oneOf(2, 20) * MILLI;
        for (int i = random.nextInt(spreads ? 2 * WatchedKeys.ALL.size() : 3); i >= 0; i--) {
            String written = spreads ? WatchedKeys.ALL.get(random.nextInt(WatchedKeys.ALL.size())) : key;
            after(random.nextLong(nanos), () -> write(written));
        }
        SimFollower follower = followers.get(1 + random.nextInt(FOLLOWERS - 1));
        if (chance(0.25)) {
            after(random.nextLong(nanos), () -> follower.connect(anyNode()));
        } else if (chance(0.1)) {
            follower.pause();
            after(random.nextLong(6 * SECOND), follower::resume);
        }
    }

    private void write(String key) {
        boolean isDelete = chance(deletes);
        How how = new How(
                isDelete,
                !isDelete && chance(ends) ? 1 + random.nextInt(oneOf(100, LONGEST_TTL_MILLIS)) : 0,
                chance(0.15) ? QuorumLevel.ONE : null,
                chance(0.7),
                false);
        boolean isConditional = key.equals(WatchedKeys.LOCK) && plan.keepsReservedKeys();
        writes.begin(anyNode(), key, isConditional ? how.w(null).conditionally() : how);
    }

    /**
     * Waits for quiescence, and compares each mirror with the replicas. It inspects their storage directly, because a
     * read could repair them.
     */
    public void judgeEnd(SimNode member) {
        cluster.time().run((LONGEST_TTL_MILLIS + SimSettings.MAX_SKEW_MILLIS) * MILLI);
        long deadline = cluster.time().nowNanos() + FaultPlayer.RECOVERS_WITHIN;
        while (!staysQuiet()) {
            cluster.history().verify();
            if (cluster.time().nowNanos() > deadline) {
                throw new Violation(Promise.MIRROR_BECOMES_EQUAL, "Reads go on, or a follower is not synced again");
            }
        }
        for (String key : writes.keys()) {
            Versioned held = cluster.replicas(member.process().topology(), key).stream()
                    .map(replica -> replica.state(key))
                    .reduce(
                            Versioned.empty(),
                            (one, other) -> one.merge(other, cluster.settings().policy()))
                    .shownAt(member.clock().wallMillis());
            served().forEach(follower -> follower.mirror().requireEqual(key, held.values()));
        }
        cluster.coverage().add("final mirror judged", served().count());
    }

    /** Ends the run with a {@link LastingOutage}, which leaves members dead. */
    public void judgeOutage(List<SimNode> members) {
        if (plan.isShortOfMemory()) {
            // The view of a prefix would leave no room for another one.
            haveFollowersLeft = true;
            followers.forEach(SimFollower::leave);
        }
        How how = plan.keepsReservedKeys() && random.nextBoolean() ? How.PUT.conditionally() : How.PUT;
        new LastingOutage(cluster, writes, random).judge(members, how);
    }

    private Stream<SimFollower> served() {
        return followers.stream().filter(follower -> !isRefused(follower));
    }

    private boolean staysQuiet() {
        long began = cluster.time().nowNanos();
        long before = work();
        cluster.time().run(QUIET_NANOS);
        return work() == before && served().allMatch(follower -> follower.syncedNanos() > began);
    }

    private long work() {
        return cluster.calls("fetch", "vote", "replicate", "sweep", "replay");
    }

    private String anyKey() {
        return WatchedKeys.ALL.get(random.nextInt(chance(hotKeys) ? 3 : WatchedKeys.ALL.size()));
    }

    private SimNode anyNode() {
        List<SimNode> running = cluster.running();
        return running.isEmpty() ? cluster.nodes().get(0) : running.get(random.nextInt(running.size()));
    }

    private boolean chance(double share) {
        return random.nextDouble() < share;
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
