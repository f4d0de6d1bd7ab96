package io.kvorum.sim.watch;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.failure.FailureCode;
import io.kvorum.peer.Wire;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.WatchRequest;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.WatchedKeys;
import io.kvorum.sim.faults.Fault;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.sim.watch.WatchedWrites.WriteSpec;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.List;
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
public final class WatchWorkload {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final int BURSTS = 60;
    private static final int FOLLOWERS = 4;
    /** The prefixes of the followers that arrive during a burst. No view of them exists yet, so writes race with its load. */
    private static final List<String> LATE_PREFIXES = List.of("a", "a/b", "a/0");

    private static final long RECONNECT_NANOS = 150 * MILLI;
    /** Longer than the interval between two barriers, and than the longest backoff between two reads of a key. */
    private static final long QUIET_NANOS = 5 * SECOND;

    private static final int MAX_TTL_MILLIS = 6_000;
    private static final int MAX_OFFSET_MILLIS = 500;
    private static final Set<String> WATCH_CALLS =
            Set.of("/internal/subscribe", "/internal/poll", "/internal/sweep", "/internal/replay");

    private final SimCluster cluster;
    private final WatchPlan plan;
    private final Random random;
    private final WatchedWrites writes;
    private final List<SimFollower> followers = new ArrayList<>();
    /** The probability that a replication call is dropped. Like the rates below, it is chosen once per run. */
    private final double dropRate;
    /** The probability that a watch, replication or read call is delayed. */
    private final double delayRate;
    /** The share of writes that are deletes. */
    private final double deleteRate;
    /** The share of puts that have a TTL. */
    private final double ttlRate;
    /** The probability that an odd-numbered follower disconnects after an event. */
    private final double disconnectRate;
    /** The probability that a burst picks its key from the three hot keys. */
    private final double hotKeyRate;
    /** A node that receives all reads late, or null if this run has none. */
    private final SimNode slowNode;

    /** The number of scheduled tasks that have not run yet. */
    private int pending;
    /** Set by {@link #stopFaults}. */
    private boolean areFaultsStopped;
    /** Set when the followers have disconnected permanently. */
    private boolean areFollowersStopped;

    public WatchWorkload(SimCluster cluster, WatchPlan plan, Random random) {
        this.cluster = cluster;
        this.plan = plan;
        this.random = random;
        this.writes = new WatchedWrites(cluster, random);
        this.dropRate = oneOf(0.0, 0.1, 0.3);
        this.delayRate = oneOf(0.0, 0.05, 0.3);
        this.deleteRate = oneOf(0.1, 0.3, 0.5);
        this.ttlRate = oneOf(0.0, 0.3, 0.9);
        this.disconnectRate = oneOf(0.0, 0.03, 0.2);
        this.hotKeyRate = oneOf(0.1, 0.5, 0.9);
        this.slowNode = random.nextBoolean()
                ? cluster.nodes().get(random.nextInt(cluster.nodes().size()))
                : null;
        for (int i = 0; i < FOLLOWERS; i++) {
            String prefix = i == 0 ? "a/" : oneOf("a/", "a/", "a/b/", "a/0", WatchedKeys.LOCK);
            addFollower(prefix, !prefix.endsWith("/"));
        }
    }

    private SimFollower addFollower(String prefix, boolean isExact) {
        int number = followers.size();
        WatchRequest request = new WatchRequest(prefix, isExact, random.nextInt(4) > 0, random.nextBoolean(), null);
        SimFollower follower = new SimFollower(cluster, writes, "follower" + number, request);
        // Half of the followers stay connected, because a reconnect would hide events that the old connection missed.
        follower.disconnectAfter(event -> number % 2 == 1 && !areFaultsStopped && chance(disconnectRate));
        if (plan.losesWrites()) {
            follower.expectLosses();
        }
        followers.add(follower);
        return follower;
    }

    /**
     * Schedules the workload. Call this when the fault schedule starts, because its times are relative to that moment.
     */
    public void start(long durationMillis) {
        start(durationMillis, BURSTS);
    }

    /** Like {@link #start(long)}, with the given number of randomly timed bursts. */
    public void start(long durationMillis, int bursts) {
        cluster.network().setInterceptor(this::intercept);
        if (chance(0.4)) {
            cluster.nodes().forEach(node -> node.clock().setOffset(random.nextInt(MAX_OFFSET_MILLIS)));
        }
        for (int i = 0; i < bursts; i++) {
            schedule(random.nextLong(durationMillis * MILLI), this::burst);
        }
        for (Fault fault : plan.faults()) {
            schedule(fault.atMillis() * MILLI - random.nextLong(3 * MILLI), this::burst);
            schedule((fault.atMillis() + fault.durationMillis()) * MILLI, this::burst);
        }
        for (SimFollower follower : followers) {
            schedule(random.nextLong(durationMillis * MILLI / 4), () -> keepConnected(follower));
        }
    }

    public boolean isFinished() {
        return pending == 0;
    }

    /** Stops injecting drops, random delays and disconnects, and resumes paused followers. */
    public void stopFaults() {
        areFaultsStopped = true;
        followers.forEach(SimFollower::resume);
    }

    /** Returns true if it drops or delays the call. */
    private boolean intercept(String from, Wire.Call call, Runnable send) {
        SimNode to = cluster.nodeAt(call.address());
        boolean isWatchCall = WATCH_CALLS.contains(call.path());
        boolean isReplication = call.path().equals("/internal/replicate");
        boolean isRead = call.path().equals("/internal/fetch");
        if (isReplication && !areFaultsStopped && !cluster.isFaultFree() && chance(dropRate)) {
            return true;
        }
        boolean isDelayed = !areFaultsStopped && (isWatchCall || isReplication || isRead) && chance(delayRate);
        if (isDelayed || (isRead && to == slowNode)) {
            cluster.time().schedule(isDelayed ? random.nextLong(oneOf(5, 100) * MILLI) : 30 * MILLI, send);
            return true;
        }
        return false;
    }

    private void schedule(long nanos, Runnable task) {
        pending++;
        cluster.time().schedule(nanos, () -> {
            pending--;
            task.run();
        });
    }

    private void keepConnected(SimFollower follower) {
        if (areFollowersStopped) {
            return;
        }
        if (!follower.isConnected() && !(areFaultsStopped && isRefused(follower))) {
            follower.connect(randomNode());
        }
        long maxDelayNanos = !areFaultsStopped && chance(0.03) ? 4 * SECOND : RECONNECT_NANOS;
        cluster.time().schedule(random.nextLong(maxDelayNanos), () -> keepConnected(follower));
    }

    private boolean isRefused(SimFollower follower) {
        return plan.isShortOfMemory()
                && !follower.isConnected()
                && follower.lastFailure()
                        .filter(code -> code == FailureCode.PREFIX_TOO_LARGE || code == FailureCode.TOO_MANY_FOLLOWERS)
                        .isPresent();
    }

    /**
     * Schedules a burst of writes to one key or to many. Meanwhile a follower may arrive, pause, or reconnect to another node.
     */
    public void burst() {
        String key = randomKey();
        boolean hasManyKeys = chance(0.15);
        long nanos = oneOf(2, 20) * MILLI;
        for (int i = random.nextInt(hasManyKeys ? 2 * WatchedKeys.ALL.size() : 3); i >= 0; i--) {
            String written = hasManyKeys ? WatchedKeys.ALL.get(random.nextInt(WatchedKeys.ALL.size())) : key;
            schedule(random.nextLong(nanos), () -> write(written));
        }
        SimFollower follower = followers.get(1 + random.nextInt(FOLLOWERS - 1));
        if (chance(0.25)) {
            schedule(random.nextLong(nanos), () -> follower.connect(randomNode()));
        } else if (chance(0.1)) {
            follower.pause();
            schedule(random.nextLong(6 * SECOND), follower::resume);
        }
        int late = followers.size() - FOLLOWERS;
        if (late < LATE_PREFIXES.size() && !plan.isShortOfMemory() && chance(hasManyKeys ? 0.3 : 0.02)) {
            SimFollower arriving = addFollower(LATE_PREFIXES.get(late), false);
            schedule(random.nextLong(nanos), () -> keepConnected(arriving));
        }
    }

    private void write(String key) {
        boolean isDelete = chance(deleteRate);
        WriteSpec spec = new WriteSpec(
                isDelete,
                !isDelete && chance(ttlRate) ? 1 + random.nextInt(oneOf(100, MAX_TTL_MILLIS)) : 0,
                chance(0.15) ? QuorumLevel.ONE : null,
                chance(0.7),
                false);
        boolean isConditional = key.equals(WatchedKeys.LOCK) && plan.supportsConditionalWrites();
        writes.start(randomNode(), key, isConditional ? spec.w(null).conditionally() : spec);
    }

    /**
     * Waits for quiescence, and compares each mirror with the replicas. It inspects their storage directly, because a
     * read could repair them.
     */
    public void checkConverged(SimNode member) {
        cluster.time().advance((MAX_TTL_MILLIS + SimSettings.MAX_SKEW_MILLIS) * MILLI);
        long deadline = cluster.time().nowNanos() + FaultInjector.RECOVERY_TIMEOUT_NANOS;
        while (!runAndCheckQuiescence()) {
            cluster.history().verify();
            if (cluster.time().nowNanos() > deadline) {
                throw new Violation(Promise.MIRROR_BECOMES_EQUAL, "Reads go on, or a follower is not synced again");
            }
        }
        for (String key : writes.keys()) {
            Versioned stored = cluster.replicas(member.process().topology(), key).stream()
                    .map(replica -> replica.storedState(key))
                    .reduce(
                            Versioned.empty(),
                            (one, other) -> one.merge(other, cluster.settings().policy()))
                    .shownAt(member.clock().wallMillis());
            admittedFollowers().forEach(follower -> follower.mirror().checkConverged(key, stored.values()));
        }
        cluster.coverage().add("final mirror judged", admittedFollowers().count());
    }

    /** Ends the run with a {@link WatchOutageCheck}, which leaves members dead. */
    public void checkOutage(List<SimNode> members) {
        if (plan.isShortOfMemory()) {
            // The view of a prefix would leave no room for another one.
            areFollowersStopped = true;
            followers.forEach(SimFollower::disconnect);
        }
        WriteSpec spec = plan.supportsConditionalWrites() && random.nextBoolean()
                ? WriteSpec.PUT.conditionally()
                : WriteSpec.PUT;
        new WatchOutageCheck(cluster, writes, random).run(members, spec);
    }

    private Stream<SimFollower> admittedFollowers() {
        return followers.stream().filter(follower -> !isRefused(follower));
    }

    private boolean runAndCheckQuiescence() {
        long startNanos = cluster.time().nowNanos();
        long before = dataCallCount();
        cluster.time().advance(QUIET_NANOS);
        return dataCallCount() == before
                && admittedFollowers().allMatch(follower -> follower.syncedNanos() > startNanos);
    }

    private long dataCallCount() {
        return cluster.calls("fetch", "vote", "replicate", "sweep", "replay");
    }

    private String randomKey() {
        return WatchedKeys.ALL.get(random.nextInt(chance(hotKeyRate) ? 3 : WatchedKeys.ALL.size()));
    }

    private SimNode randomNode() {
        List<SimNode> running = cluster.running();
        return running.isEmpty() ? cluster.nodes().get(0) : running.get(random.nextInt(running.size()));
    }

    private boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
