package io.kvorum.sim.moves;

import io.kvorum.quorum.QuorumLevel;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.clients.SimLister;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Upgrade;
import io.kvorum.sim.paxos.RegisterWorkload;
import io.kvorum.sim.watch.WatchPlan;
import io.kvorum.sim.watch.WatchWorkload;
import io.kvorum.version.ConflictPolicy;
import java.util.List;
import java.util.Random;

/**
 * The client workload in a simulation of moves. A move without faults takes only milliseconds, so most requests are
 * sent in bursts at each of its phases, on top of a slow background load.
 */
public final class MoveWorkload {
    private static final long MILLI = 1_000_000;
    private static final long MAX_THINK_NANOS = 500 * MILLI;
    /** The factor by which the background load slows down while the run waits for a purge or a reboot. */
    private static final int IDLE_FACTOR = 10;

    private static final int BURST_SIZE = 6;
    private static final long MIN_BURST_GAP_NANOS = 2 * MILLI;
    private static final int MAX_BURSTS = 40;
    /** The followers connect within this time. */
    private static final int WATCH_RAMP_UP_MILLIS = 1_000;

    private static final long WATCH_BYTES = 1 << 20;

    private final SimCluster cluster;
    private final boolean hasDeaths;
    private final Random random;
    private final SimClient client;
    private final SimLister lister;
    private final RegisterWorkload registers;
    private final WatchWorkload watches;

    private long lastBurstNanos;
    private int bursts;
    /** The number of plain requests that are scheduled or in flight. */
    private int pending;
    /** Whether a listing is in flight. Only one runs at a time. */
    private boolean isListing;
    /** Whether the background load is slowed down by {@link #IDLE_FACTOR}. */
    private boolean isIdle;

    private boolean isPaused;
    private boolean isStopped;

    MoveWorkload(SimCluster cluster, MoveScenario scenario, Random random) {
        this.cluster = cluster;
        this.hasDeaths = scenario.hasDeaths();
        this.random = random;
        this.client = new SimClient(cluster, "client", random);
        this.lister = new SimLister(cluster, random);
        SimSettings settings = scenario.settings();
        this.watches = scenario.watches()
                ? new WatchWorkload(
                        cluster,
                        new WatchPlan(settings, List.of(), Upgrade.completed(settings), WATCH_BYTES, false, false),
                        random)
                : null;
        this.registers = !scenario.watches() && settings.policy() == ConflictPolicy.LWW
                ? new RegisterWorkload(cluster, scenario.skewsClocks(), random)
                : null;
    }

    /** Returns the workload of conditional writes, or null if the scenario has none. */
    public RegisterWorkload registers() {
        return registers;
    }

    /** Returns the watch workload, or null if the scenario has none. */
    public WatchWorkload watches() {
        return watches;
    }

    /** Writes every cold key, so that each move has data to copy, and then sends requests until {@link #stop}. */
    void start() {
        for (int i = 0; i < cluster.settings().coldKeys(); i++) {
            pending++;
            QuorumLevel w = hasDeaths ? QuorumLevel.ALL : null;
            client.write(cluster.randomTarget(random), "cold" + i, "first-" + i, 0, null, w, result -> pending--);
        }
        if (watches != null) {
            watches.start(WATCH_RAMP_UP_MILLIS, BURST_SIZE);
        }
        burst();
        scheduleNextRequest();
    }

    private void scheduleNextRequest() {
        cluster.time().schedule(random.nextLong(MAX_THINK_NANOS * (isIdle ? IDLE_FACTOR : 1)), () -> {
            if (!isStopped) {
                sendRandomRequest();
                scheduleNextRequest();
            }
        });
    }

    /** Deletes about half of the cold keys, and slows down so much that most of their tombstones can be purged. */
    void enterIdle() {
        isIdle = true;
        for (int i = 0; i < cluster.settings().coldKeys(); i++) {
            if (random.nextBoolean()) {
                replace("cold" + i, null);
            }
        }
    }

    /** Reads every cold key with {@code r=1}, which must see any write that all replicas acknowledged. */
    void readColdKeysFromOneReplica() {
        for (int i = 0; i < cluster.settings().coldKeys(); i++) {
            pending++;
            client.read(cluster.randomTarget(random), "cold" + i, QuorumLevel.ONE, result -> pending--);
        }
    }

    void leaveIdle() {
        isIdle = false;
    }

    private void replace(String key, String textOrNull) {
        pending++;
        client.replace(cluster.randomTarget(random), key, textOrNull, result -> pending--);
    }

    /** Schedules a few requests, unless the last burst was too recent or the run has used up its bursts. */
    void burst() {
        long now = cluster.time().nowNanos();
        if (isStopped || bursts == MAX_BURSTS || now - lastBurstNanos < MIN_BURST_GAP_NANOS) {
            return;
        }
        bursts++;
        lastBurstNanos = now;
        for (int i = 0; i < BURST_SIZE; i++) {
            pending++;
            cluster.time().schedule(random.nextLong((i % 3 == 2 ? 50 : 4) * MILLI), () -> {
                pending--;
                sendRandomRequest();
            });
        }
    }

    /** While paused, the workload starts no requests. */
    void setPaused(boolean paused) {
        isPaused = paused;
    }

    private void sendRandomRequest() {
        if (isPaused) {
            return;
        }
        int draw = random.nextInt(10);
        if (draw < 4 && registers != null) {
            registers.burst();
        } else if (draw < 2 && watches != null) {
            watches.burst();
        } else if (draw == 9 && !isListing) {
            isListing = true;
            lister.runRandomOperation(() -> isListing = false);
        } else {
            pending++;
            client.runRandomOperation(result -> pending--);
        }
    }

    /** Stops sending requests. Those in flight still complete. */
    void stop() {
        isStopped = true;
    }

    boolean isFinished() {
        return pending == 0
                && !isListing
                && (registers == null || registers.isFinished())
                && (watches == null || watches.isFinished());
    }
}
