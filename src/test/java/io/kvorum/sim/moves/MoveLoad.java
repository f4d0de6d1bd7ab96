package io.kvorum.sim.moves;

import io.kvorum.quorum.QuorumLevel;
import io.kvorum.sim.clients.SimClient;
import io.kvorum.sim.clients.SimLister;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Upgrade;
import io.kvorum.sim.paxos.RegisterLoad;
import io.kvorum.sim.watch.WatchLoad;
import io.kvorum.sim.watch.WatchPlan;
import io.kvorum.version.ConflictPolicy;
import java.util.List;
import java.util.Random;

/**
 * The client workload in a simulation of moves. A move without faults takes only milliseconds, so most requests are
 * sent in bursts at each of its phases, on top of a slow background load.
 */
public final class MoveLoad {
    private static final long MILLI = 1_000_000;
    private static final long LONGEST_PAUSE_NANOS = 500 * MILLI;
    /** The factor by which the background load slows down while the run waits for a purge or a reboot. */
    private static final int IDLE_FACTOR = 10;

    private static final int CALLS_OF_A_BURST = 6;
    private static final long MIN_GAP_NANOS = 2 * MILLI;
    private static final int MAX_BURSTS = 40;
    /** The followers connect within this time. */
    private static final int FOLLOWERS_COME_MILLIS = 1_000;
    private static final long WATCH_BYTES = 1 << 20;

    private final SimCluster cluster;
    private final boolean hasDeaths;
    private final Random random;
    private final SimClient client;
    private final SimLister lister;
    private final RegisterLoad registers;
    private final WatchLoad watches;

    private long lastBurstNanos;
    private int bursts;
    /** The number of plain requests that are scheduled or in flight. */
    private int unfinished;
    /** Whether a listing is in flight. Only one runs at a time. */
    private boolean isListing;
    /** Whether the background load is slowed down by {@link #IDLE_FACTOR}. */
    private boolean isIdle;
    private boolean isPaused;
    private boolean over;

    MoveLoad(SimCluster cluster, MoveScenario scenario, Random random) {
        this.cluster = cluster;
        this.hasDeaths = scenario.hasDeaths();
        this.random = random;
        this.client = new SimClient(cluster, "client", random);
        this.lister = new SimLister(cluster, random);
        SimSettings settings = scenario.settings();
        this.watches = scenario.watches()
                ? new WatchLoad(
                        cluster,
                        new WatchPlan(settings, List.of(), Upgrade.done(settings), WATCH_BYTES, false, false),
                        random)
                : null;
        this.registers = !scenario.watches() && settings.policy() == ConflictPolicy.LWW
                ? new RegisterLoad(cluster, scenario.skewsClocks(), random)
                : null;
    }

    /** Returns the workload of conditional writes, or null if the scenario has none. */
    public RegisterLoad registers() {
        return registers;
    }

    /** Returns the watch workload, or null if the scenario has none. */
    public WatchLoad watches() {
        return watches;
    }

    /** Writes every cold key, so that each move has data to copy, and then sends requests until {@link #end}. */
    void begin() {
        for (int i = 0; i < cluster.settings().coldKeys(); i++) {
            unfinished++;
            QuorumLevel w = hasDeaths ? QuorumLevel.ALL : null;
            client.write(cluster.anyCalled(random), "cold" + i, "first-" + i, 0, null, w, result -> unfinished--);
        }
        if (watches != null) {
            watches.begin(FOLLOWERS_COME_MILLIS, CALLS_OF_A_BURST);
        }
        burst();
        goOn();
    }

    private void goOn() {
        cluster.time().after(random.nextLong(LONGEST_PAUSE_NANOS * (isIdle ? IDLE_FACTOR : 1)), () -> {
            if (!over) {
                call();
                goOn();
            }
        });
    }

    /** Deletes about half of the cold keys, and slows down so much that most of their tombstones can be purged. */
    void idle() {
        isIdle = true;
        for (int i = 0; i < cluster.settings().coldKeys(); i++) {
            if (random.nextBoolean()) {
                replace("cold" + i, null);
            }
        }
    }

    /** Reads every cold key with {@code r=1}, which must see any write that all replicas acknowledged. */
    void readRareKeysFromOne() {
        for (int i = 0; i < cluster.settings().coldKeys(); i++) {
            unfinished++;
            client.read(cluster.anyCalled(random), "cold" + i, QuorumLevel.ONE, result -> unfinished--);
        }
    }

    void wake() {
        isIdle = false;
    }

    private void replace(String key, String textOrNull) {
        unfinished++;
        client.replace(cluster.anyCalled(random), key, textOrNull, result -> unfinished--);
    }

    /** Schedules a few requests, unless the last burst was too recent or the run has used up its bursts. */
    void burst() {
        long now = cluster.time().nowNanos();
        if (over || bursts == MAX_BURSTS || now - lastBurstNanos < MIN_GAP_NANOS) {
            return;
        }
        bursts++;
        lastBurstNanos = now;
        for (int i = 0; i < CALLS_OF_A_BURST; i++) {
            unfinished++;
            cluster.time().after(random.nextLong((i % 3 == 2 ? 50 : 4) * MILLI), () -> {
                unfinished--;
                call();
            });
        }
    }

    /** While paused, the workload starts no requests. */
    void pause(boolean paused) {
        isPaused = paused;
    }

    private void call() {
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
            lister.call(() -> isListing = false);
        } else {
            unfinished++;
            client.anyCall(result -> unfinished--);
        }
    }

    /** Stops sending requests. Those in flight still complete. */
    void end() {
        over = true;
    }

    boolean isOver() {
        return unfinished == 0
                && !isListing
                && (registers == null || registers.isOver())
                && (watches == null || watches.isOver());
    }
}
