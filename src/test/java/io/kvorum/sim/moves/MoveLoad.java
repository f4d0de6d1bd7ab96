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

/** The clients in a simulation of moves. A calm move takes milliseconds, so most calls come in bursts at its moments. */
public final class MoveLoad {
    private static final long MILLI = 1_000_000;
    private static final long LONGEST_PAUSE_NANOS = 500 * MILLI;
    /** So many times longer are the pauses while the operator waits for a purge. */
    private static final int IDLE_FACTOR = 10;

    private static final int CALLS_OF_A_BURST = 6;
    private static final long MIN_GAP_NANOS = 2 * MILLI;
    private static final int MAX_BURSTS = 40;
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
    private int unfinished;
    private boolean isListing;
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

    /** Null when nobody writes conditionally. */
    public RegisterLoad registers() {
        return registers;
    }

    /** Null when nobody follows keys. */
    public WatchLoad watches() {
        return watches;
    }

    /** Writes each rarely used key, so that every move has something to copy, and then calls until {@link #end}. */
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

    /** Deletes half of the rarely used keys, and then calls so seldom that most of their tombstones are purged. */
    void idle() {
        isIdle = true;
        for (int i = 0; i < cluster.settings().coldKeys(); i++) {
            if (random.nextBoolean()) {
                replace("cold" + i, null);
            }
        }
    }

    /** Reads each rarely used key from one replica, which must have a write that all replicas once acknowledged. */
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

    /** While paused, the clients begin no calls. */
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

    /** Begins no more calls. */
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
