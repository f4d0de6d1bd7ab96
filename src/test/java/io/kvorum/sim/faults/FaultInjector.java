package io.kvorum.sim.faults;

import io.kvorum.bus.CoordinatorMessages.Leave;
import io.kvorum.cluster.Topology;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Upgrade;
import io.kvorum.sim.runtime.SimNetwork;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Injects {@link Fault}s into a simulated cluster, like a Jepsen nemesis. {@link #scheduleFaults} schedules each fault, which heals after its
 * duration. When the workload is done, {@link #healAll} cancels the rest of the schedule and heals what remains.
 */
public final class FaultInjector {
    private static final long SECOND = 1_000_000_000L;
    /** How often a flapping link or a jumping clock changes. */
    private static final int FLAPS = 12;

    private static final int DOWN_MILLIS = 200;

    private final SimCluster cluster;
    private final boolean allowUndetectableFlips;
    /** Whether {@link #healAll} has run, after which scheduled tasks do nothing. */
    private boolean healed;

    /**
     * Creates an injector with an empty schedule.
     *
     * @param allowUndetectableFlips whether bit flips may also hit bytes whose corruption recovery cannot detect
     */
    public FaultInjector(SimCluster cluster, boolean allowUndetectableFlips) {
        this.allowUndetectableFlips = allowUndetectableFlips;
        this.cluster = cluster;
    }

    public void scheduleFaults(List<Fault> faults) {
        for (Fault fault : faults) {
            schedule(fault.atMillis(), () -> inject(fault));
        }
    }

    /** Schedules the restarts that change the nodes' builds. */
    public void scheduleUpgrades(List<Upgrade.Exchange> exchanges) {
        for (Upgrade.Exchange exchange : exchanges) {
            schedule(exchange.atMillis(), () -> {
                SimNode node = cluster.node(SimSettings.id(exchange.node()));
                cluster.coverage().count("exchanged for " + exchange.build());
                cluster.trace(exchange.toString(), node.id());
                node.installBuild(exchange.build());
                restart(node, DOWN_MILLIS);
            });
        }
    }

    /** Schedules a task, which is skipped if {@link #healAll} runs first. */
    void schedule(long millis, Runnable task) {
        cluster.time().schedule(millis * 1_000_000, () -> {
            if (!healed) {
                task.run();
            }
        });
    }

    /** Injects the fault now, ignoring its start time. */
    public void inject(Fault fault) {
        cluster.coverage().count("fault " + fault.kind());
        cluster.trace(fault.toString(), SimSettings.id(fault.node()));
        apply(fault);
    }

    private void apply(Fault fault) {
        SimNode node = cluster.node(SimSettings.id(fault.node()));
        switch (fault.kind()) {
            case LOSS ->
                degradeLink(
                        fault,
                        link -> link.lossProbability = fault.amount() * 0.3 / 1_000,
                        link -> link.lossProbability = 0);
            case DUPLICATION ->
                degradeLink(
                        fault,
                        link -> link.duplicationProbability = fault.amount() / 1_000.0,
                        link -> link.duplicationProbability = 0);
            case REORDERING ->
                degradeLink(
                        fault,
                        link -> link.maxExtraDelayNanos = fault.amount() * 100_000L,
                        link -> link.maxExtraDelayNanos = 0);
            case SLOW_LINK ->
                degradeLink(
                        fault,
                        link -> link.maxExtraDelayNanos = fault.amount() * 1_000_000L,
                        link -> link.maxExtraDelayNanos = 0);
            case CUT_ONE_WAY -> degradeLink(fault, link -> link.partitioned = true, link -> link.partitioned = false);
            case CUT_OFF -> {
                isolate(node, true);
                schedule(fault.durationMillis(), () -> isolate(node, false));
            }
            case FLAPPING -> {
                for (int i = 0; i < FLAPS; i++) {
                    boolean partitioned = i % 2 == 0;
                    schedule(fault.durationMillis() * i / FLAPS, () -> isolate(node, partitioned));
                }
            }
            case SPLIT -> {
                partition(fault.amount(), true);
                schedule(fault.durationMillis(), () -> partition(fault.amount(), false));
            }
            case KILL -> crash(node, fault.durationMillis(), false);
            case POWER_LOSS -> crash(node, fault.durationMillis(), true);
            case KILL_IN_DISK_WORK -> crashAtDiskOperation(fault, node, false);
            case POWER_LOSS_IN_DISK_WORK -> crashAtDiskOperation(fault, node, true);
            case CRASH_LOOP -> {
                for (int i = 0; i < 4; i++) {
                    boolean losesPower = (fault.amount() >> i) % 2 == 0;
                    schedule(i * (5L + fault.amount() % 200), () -> crash(node, 1, losesPower));
                }
            }
            case POWER_LOSS_OF_ALL -> cluster.nodes().forEach(each -> crash(each, fault.durationMillis(), true));
            case RESTART -> restart(node, fault.durationMillis());
            case ROLLING_RESTART -> rollingRestart(0);
            case PAUSE -> {
                node.pause();
                schedule(fault.durationMillis(), node::resume);
            }
            case EMPTY_DISK -> replaceDisk(node, fault.durationMillis(), node::wipe);
            case OLD_DISK -> rollBackDisk(fault, node);
            case BIT_FLIP -> replaceDisk(node, fault.durationMillis(), () -> node.flipBit(allowUndetectableFlips));
            case FSYNC_FAILURE -> {
                int oneIn = 1 + fault.amount() % 5;
                int[] syncs = new int[1];
                node.disk().failSyncsOf(name -> ++syncs[0] % oneIn == 0);
                var disk = node.disk();
                schedule(fault.durationMillis(), () -> disk.failSyncsOf(name -> false));
            }
            case DISK_FULL -> {
                // One time in three, leave so little space that a batch in flight runs out of it.
                long freeBytes = fault.amount() % 3 == 0 ? fault.amount() / 10 : fault.amount() * 10L;
                node.disk().setCapacity(node.disk().usedBytes() + freeBytes);
                schedule(fault.durationMillis(), () -> node.disk().setCapacity(Long.MAX_VALUE));
            }
            case SLOW_DISK -> {
                node.slowDisk(fault.amount() * 1_000_000L);
                schedule(fault.durationMillis(), () -> node.slowDisk(0));
            }
            case CLOCK_SKEW -> {
                node.clock().setOffset(clockOffsetMillis(fault.amount()));
                schedule(4 * fault.durationMillis(), () -> node.clock().setOffset(0));
            }
            case CLOCK_JUMPS -> {
                for (int i = 0; i < FLAPS; i++) {
                    long millis = clockOffsetMillis((fault.amount() * (7 * i + 1)) % 1_000);
                    schedule(fault.durationMillis() * i / FLAPS, () -> node.clock()
                            .setOffset(millis));
                }
                schedule(fault.durationMillis(), () -> node.clock().setOffset(0));
            }
            case CLOCK_HOURS_OFF -> offsetClockByHours(fault, node);
            case JOIN ->
                cluster.nodes().stream()
                        .skip(cluster.settings().nodes())
                        .filter(spare -> !spare.isRunning())
                        .findFirst()
                        .ifPresent(SimNode::start);
            case LEAVE -> leave(node, SimSettings.id(fault.other()));
        }
    }

    private void offsetClockByHours(Fault fault, SimNode node) {
        boolean ahead = fault.amount() % 4 < 2;
        node.clock().setOffset((ahead ? 1 : -1) * TimeUnit.HOURS.toMillis(1 + fault.amount() / 4));
        cluster.coverage().count(ahead ? "clock hours ahead" : "clock hours behind");
        if (fault.amount() % 2 == 0) {
            cluster.coverage().count("start with a wrong clock");
            schedule(fault.durationMillis() / 3, () -> crash(node, DOWN_MILLIS, false));
        }
        schedule(fault.durationMillis(), () -> node.clock().setOffset(0));
    }

    /** Maps an amount to an offset within 90% of the skew limit. One clock thus stays within the limit, but two can differ by more. */
    private static long clockOffsetMillis(int amount) {
        return (amount - 500) * SimSettings.MAX_SKEW_MILLIS * 9 / 5_000;
    }

    private void degradeLink(Fault fault, Consumer<SimNetwork.Link> degrade, Consumer<SimNetwork.Link> heal) {
        String from = SimSettings.id(fault.node());
        String to = SimSettings.id(fault.other());
        degrade.accept(cluster.network().link(from, to));
        schedule(fault.durationMillis(), () -> heal.accept(cluster.network().link(from, to)));
    }

    private void isolate(SimNode node, boolean partitioned) {
        for (SimNode other : cluster.nodes()) {
            if (other != node) {
                cluster.network().link(node.id(), other.id()).partitioned = partitioned;
                cluster.network().link(other.id(), node.id()).partitioned = partitioned;
            }
        }
    }

    /** Creates or heals a partition between two groups. Bit i of the mask selects the group of node i. */
    private void partition(int sideMask, boolean partitioned) {
        List<SimNode> nodes = cluster.nodes();
        for (int i = 0; i < nodes.size(); i++) {
            for (int j = 0; j < nodes.size(); j++) {
                if (((sideMask >> i) & 1) != ((sideMask >> j) & 1)) {
                    cluster.network().link(nodes.get(i).id(), nodes.get(j).id()).partitioned = partitioned;
                }
            }
        }
    }

    private void crash(SimNode node, long downMillis, boolean losesPower) {
        if (!node.isRunning()) {
            return;
        }
        if (losesPower) {
            node.losePower();
        } else {
            node.kill();
        }
        node.disableAutoRestart();
        schedule(downMillis, node::start);
    }

    private void crashAtDiskOperation(Fault fault, SimNode node, boolean losesPower) {
        node.crashAtDiskOperation(fault.amount() % 7, losesPower);
        schedule(fault.durationMillis(), node::start);
    }

    private void restart(SimNode node, long downMillis) {
        if (node.isRunning()) {
            node.stop();
            schedule(downMillis, node::start);
        }
    }

    private void rollingRestart(int index) {
        if (index < cluster.settings().nodes()) {
            restart(cluster.nodes().get(index), DOWN_MILLIS);
            schedule(1_500, () -> rollingRestart(index + 1));
        }
    }

    void replaceDisk(SimNode node, long downMillis, Runnable replace) {
        if (node.isRunning()) {
            node.kill();
            node.disableAutoRestart();
            replace.run();
            schedule(downMillis, node::start);
        }
    }

    /**
     * Copies the node's files, and restores them after the fault's duration. The copy is taken either after a clean shutdown or while the
     * node runs. Half of the live copies omit {@code lives.json}, as the runbook requires.
     */
    private void rollBackDisk(Fault fault, SimNode node) {
        if (!node.isRunning()) {
            return;
        }
        if (fault.amount() % 2 == 0) {
            Map<String, byte[]> files = node.copyFiles();
            boolean followsRunbook = fault.amount() % 4 == 0;
            if (followsRunbook) {
                files.remove("lives.json");
            }
            schedule(fault.durationMillis(), () -> replaceDisk(node, 300, () -> node.restore(files, !followsRunbook)));
            return;
        }
        node.stop();
        schedule(500, () -> {
            if (node.isRunning() || node.isDamaged()) {
                return;
            }
            Map<String, byte[]> files = node.copyFiles();
            node.start();
            schedule(fault.durationMillis(), () -> replaceDisk(node, 300, () -> node.restore(files, false)));
        });
    }

    private void leave(SimNode coordinator, String leaving) {
        if (!coordinator.isUp()) {
            return;
        }
        Topology topology = coordinator.process().topology();
        int minMembers = Math.max(3, cluster.settings().spec().n());
        // Consult all members, as a careful operator would. Otherwise two concurrent removals could leave too few.
        if (cluster.agreedMemberCount() > minMembers && topology.isMember(leaving)) {
            cluster.recordLeaveRequest(leaving);
            coordinator
                    .process()
                    .request(new Leave(leaving, true), 10_000)
                    .onSuccess(response -> cluster.recordRemoval(leaving));
        }
    }

    /** Stops injecting faults, heals all active ones, and restarts the nodes that are down. */
    public void healAll() {
        healed = true;
        // Raising a node's memory limit or quota takes a restart.
        boolean needsMemory = !cluster.tuning().equals(cluster.tuning().withAmpleMemory());
        cluster.tune(cluster.tuning().withAmpleMemory());
        cluster.network().healAll();
        int members = cluster.settings().nodes();
        for (int i = 0; i < cluster.nodes().size(); i++) {
            SimNode node = cluster.nodes().get(i);
            boolean everStarted =
                    i < members || node.process() != null || !node.copyFiles().isEmpty();
            node.disk().setCapacity(Long.MAX_VALUE);
            node.disk().failSyncsOf(name -> false);
            node.disk().cancelPowerLoss();
            node.slowDisk(0);
            node.clock().setOffset(0);
            node.resume();
            boolean isSmall = !node.memory().equals(cluster.tuning().memory());
            node.limitMemory(null);
            if (needsMemory || isSmall || node.isTooOld()) {
                node.kill();
            }
            if (everStarted) {
                node.start();
            }
        }
    }

    /** The liveness bound: this long after healing, every node must be up and hold its ranges. */
    public static final long RECOVERY_TIMEOUT_NANOS = 120 * SECOND;
}
