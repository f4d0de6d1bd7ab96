package io.kvorum.sim.paxos;

import io.kvorum.check.Register;
import io.kvorum.check.RegisterResult;
import io.kvorum.check.Registers;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.faults.Fault;
import java.util.List;
import java.util.Random;

/**
 * The workload of conditional writes, which records a history of each {@link Register} for the linearizability checker.
 *
 * <p>A Paxos round takes a millisecond or two, so operations at random times would rarely overlap with each other or
 * with a fault. They are sent in bursts on one key instead, and some bursts are scheduled just before each fault.
 */
public final class RegisterWorkload {
    private static final long MILLI = 1_000_000;
    private static final int BURSTS = 700;
    private static final int BURSTS_PER_FAULT = 3;
    private static final int MAX_BURST_SIZE = 4;
    /** The operations of a burst start within this interval. */
    private static final long BURST_NANOS = 2 * MILLI;
    /** The checker's tolerance for expiry times when all clocks are right. Nodes count whole milliseconds. */
    private static final long MIN_SLACK_MILLIS = 2;
    /** The tolerance when a node takes the time from its peers, which is only as precise as a ping's round trip. */
    private static final long ROUND_TRIP_MILLIS = 200;

    private final SimCluster cluster;
    private final List<Fault> faults;
    private final Random random;
    private final RegisterClient client;
    private final Registers registers;
    /** The number of scheduled tasks and operations in flight. */
    private int pending;

    public RegisterWorkload(SimCluster cluster, List<Fault> faults, Random random) {
        this(
                cluster,
                faults,
                faults.stream()
                        .anyMatch(fault ->
                                fault.kind() == Fault.Kind.CLOCK_SKEW || fault.kind() == Fault.Kind.CLOCK_JUMPS),
                random);
    }

    /** Creates a workload for a caller that schedules each {@link #burst} itself. */
    public RegisterWorkload(SimCluster cluster, boolean hasClockSkew, Random random) {
        this(cluster, List.of(), hasClockSkew, random);
    }

    private RegisterWorkload(SimCluster cluster, List<Fault> faults, boolean hasClockSkew, Random random) {
        this.cluster = cluster;
        this.faults = faults;
        this.random = random;
        this.client = new RegisterClient(cluster, random).enableRetries();
        boolean usesPeerTime = faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.CLOCK_HOURS_OFF);
        long slackMillis = usesPeerTime ? ROUND_TRIP_MILLIS : MIN_SLACK_MILLIS;
        this.registers =
                new Registers(cluster.time()::nowNanos, hasClockSkew ? 2 * SimSettings.MAX_SKEW_MILLIS : slackMillis);
        cluster.onReservedPurge(registers::purged);
        if (cluster.settings().keepSeconds() > 0) {
            registers.drawShortLivedKeys();
        }
    }

    public Registers registers() {
        return registers;
    }

    /**
     * Schedules all bursts. Call this when the fault schedule starts, because its times are relative to that moment.
     */
    public void start(long durationMillis) {
        cluster.lostVotes().poll();
        for (int i = 0; i < BURSTS; i++) {
            schedule(random.nextLong(durationMillis * MILLI), this::burst);
        }
        for (Fault fault : faults) {
            for (int i = 0; i < BURSTS_PER_FAULT; i++) {
                schedule(fault.atMillis() * MILLI - BURST_NANOS, this::burst);
            }
        }
    }

    public boolean isFinished() {
        return pending == 0;
    }

    private void schedule(long delayNanos, Runnable task) {
        pending++;
        cluster.time().schedule(delayNanos, () -> {
            pending--;
            task.run();
        });
    }

    /** Schedules a few nearly simultaneous operations on one register. */
    public void burst() {
        Register register = registers.any(random);
        for (int i = random.nextInt(MAX_BURST_SIZE); i >= 0; i--) {
            schedule(random.nextLong(BURST_NANOS), () -> sendOperation(register));
        }
    }

    private void sendOperation(Register register) {
        List<SimNode> running = cluster.running();
        Register.Call call = running.isEmpty() ? null : registers.begin(register, random);
        if (call == null) {
            return;
        }
        SimNode node = running.get(random.nextInt(running.size()));
        boolean noForwarding = call.asked().isConditional() && random.nextInt(4) == 0;
        boolean mayBeMissed = call.asked().isPlainWrite() && mayMissPlainWrites();
        if (cluster.tuning().retriesWrites()) {
            call.mayBeRepeated();
        }
        pending++;
        client.call(node, register.key(), call.asked(), noForwarding, result -> {
            pending--;
            boolean countsAsUnknown = result.byClock() && (mayBeMissed || mayMissPlainWrites());
            if (result.byClock()) {
                cluster.coverage()
                        .count(
                                countsAsUnknown
                                        ? "plain write that rounds may miss"
                                        : "plain write that rounds must see");
            }
            call.answered(countsAsUnknown ? RegisterResult.UNKNOWN : result);
        });
    }

    /** Whether a Paxos majority may fail to overlap with the W replicas that acknowledged a plain write. */
    private boolean mayMissPlainWrites() {
        return cluster.quorums().stream().anyMatch(spec -> spec.w() + spec.majority() <= spec.n())
                || cluster.nodes().stream()
                        .filter(node -> node.isRunning() && node.process().topology() != null)
                        .anyMatch(node -> node.process().isReceiving() || !cluster.hasLatestTopology(node));
    }
}
