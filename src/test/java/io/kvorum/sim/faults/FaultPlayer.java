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
 * Injects {@link Fault}s into a simulated cluster, like a Jepsen nemesis. {@link #play} schedules each fault, which heals after its
 * duration. When the workload is done, {@link #mendAll} cancels the rest of the schedule and heals what remains.
 */
public final class FaultPlayer {
    private static final long SECOND = 1_000_000_000L;
    /** How often a flapping link or a jumping clock changes. */
    private static final int FLAPS = 12;
    private static final int DOWN_MILLIS = 200;

    private final SimCluster cluster;
    private final boolean unnoticedFlips;
    /** Whether {@link #mendAll} has run, after which scheduled tasks do nothing. */
    private boolean over;

    /**
     * Creates an injector with an empty schedule.
     *
     * @param unnoticedFlips whether bit flips may also hit bytes whose corruption recovery cannot detect
     */
    public FaultPlayer(SimCluster cluster, boolean unnoticedFlips) {
        this.unnoticedFlips = unnoticedFlips;
        this.cluster = cluster;
    }

    public void play(List<Fault> faults) {
        for (Fault fault : faults) {
            after(fault.atMillis(), () -> begin(fault));
        }
    }

    /** Schedules the restarts that change the nodes' builds. */
    public void exchange(List<Upgrade.Exchange> exchanges) {
        for (Upgrade.Exchange exchange : exchanges) {
            after(exchange.atMillis(), () -> {
                SimNode node = cluster.node(SimSettings.id(exchange.node()));
                cluster.coverage().count("exchanged for " + exchange.build());
                cluster.trace(exchange.toString(), node.id());
                node.exchange(exchange.build());
                restart(node, DOWN_MILLIS);
            });
        }
    }

    /** Schedules a task, which is skipped if {@link #mendAll} runs first. */
    void after(long millis, Runnable body) {
        cluster.time().after(millis * 1_000_000, () -> {
            if (!over) {
                body.run();
            }
        });
    }

    /** Injects the fault now, ignoring its start time. */
    public void begin(Fault fault) {
        cluster.coverage().count("fault " + fault.kind());
        cluster.trace(fault.toString(), SimSettings.id(fault.node()));
        strike(fault);
    }

    private void strike(Fault fault) {
        SimNode node = cluster.node(SimSettings.id(fault.node()));
        switch (fault.kind()) {
            case LOSS -> link(fault, link -> link.loss = fault.amount() * 0.3 / 1_000, link -> link.loss = 0);
            case DUPLICATION ->
                link(fault, link -> link.duplication = fault.amount() / 1_000.0, link -> link.duplication = 0);
            case REORDERING ->
                link(fault, link -> link.extraNanos = fault.amount() * 100_000L, link -> link.extraNanos = 0);
            case SLOW_LINK ->
                link(fault, link -> link.extraNanos = fault.amount() * 1_000_000L, link -> link.extraNanos = 0);
            case CUT_ONE_WAY -> link(fault, link -> link.cut = true, link -> link.cut = false);
            case CUT_OFF -> {
                cutOff(node, true);
                after(fault.forMillis(), () -> cutOff(node, false));
            }
            case FLAPPING -> {
                for (int i = 0; i < FLAPS; i++) {
                    boolean cut = i % 2 == 0;
                    after(fault.forMillis() * i / FLAPS, () -> cutOff(node, cut));
                }
            }
            case SPLIT -> {
                split(fault.amount(), true);
                after(fault.forMillis(), () -> split(fault.amount(), false));
            }
            case KILL -> crash(node, fault.forMillis(), false);
            case POWER_LOSS -> crash(node, fault.forMillis(), true);
            case KILL_IN_DISK_WORK -> crashInDiskWork(fault, node, false);
            case POWER_LOSS_IN_DISK_WORK -> crashInDiskWork(fault, node, true);
            case CRASH_LOOP -> {
                for (int i = 0; i < 4; i++) {
                    boolean power = (fault.amount() >> i) % 2 == 0;
                    after(i * (5L + fault.amount() % 200), () -> crash(node, 1, power));
                }
            }
            case POWER_LOSS_OF_ALL -> cluster.nodes().forEach(each -> crash(each, fault.forMillis(), true));
            case RESTART -> restart(node, fault.forMillis());
            case ROLLING_RESTART -> rollingRestart(0);
            case PAUSE -> {
                node.pause();
                after(fault.forMillis(), node::resume);
            }
            case EMPTY_DISK -> replaceDisk(node, fault.forMillis(), node::wipe);
            case OLD_DISK -> oldDisk(fault, node);
            case BIT_FLIP -> replaceDisk(node, fault.forMillis(), () -> node.flipBit(unnoticedFlips));
            case FSYNC_FAILURE -> {
                int rarity = 1 + fault.amount() % 5;
                int[] syncs = new int[1];
                node.disk().failSyncsOf(name -> ++syncs[0] % rarity == 0);
                var disk = node.disk();
                after(fault.forMillis(), () -> disk.failSyncsOf(name -> false));
            }
            case DISK_FULL -> {
                // One time in three, leave so little space that a batch in flight runs out of it.
                long left = fault.amount() % 3 == 0 ? fault.amount() / 10 : fault.amount() * 10L;
                node.disk().limitTo(node.disk().used() + left);
                after(fault.forMillis(), () -> node.disk().limitTo(Long.MAX_VALUE));
            }
            case SLOW_DISK -> {
                node.slowDisk(fault.amount() * 1_000_000L);
                after(fault.forMillis(), () -> node.slowDisk(0));
            }
            case CLOCK_SKEW -> {
                node.clock().skew(skew(fault.amount()));
                after(4 * fault.forMillis(), () -> node.clock().skew(0));
            }
            case CLOCK_JUMPS -> {
                for (int i = 0; i < FLAPS; i++) {
                    long millis = skew((fault.amount() * (7 * i + 1)) % 1_000);
                    after(fault.forMillis() * i / FLAPS, () -> node.clock().skew(millis));
                }
                after(fault.forMillis(), () -> node.clock().skew(0));
            }
            case CLOCK_HOURS_OFF -> hoursOff(fault, node);
            case JOIN ->
                cluster.nodes().stream()
                        .skip(cluster.settings().nodes())
                        .filter(spare -> !spare.isRunning())
                        .findFirst()
                        .ifPresent(SimNode::start);
            case LEAVE -> leave(node, SimSettings.id(fault.other()));
        }
    }

    private void hoursOff(Fault fault, SimNode node) {
        boolean ahead = fault.amount() % 4 < 2;
        node.clock().skew((ahead ? 1 : -1) * TimeUnit.HOURS.toMillis(1 + fault.amount() / 4));
        cluster.coverage().count(ahead ? "clock hours ahead" : "clock hours behind");
        if (fault.amount() % 2 == 0) {
            cluster.coverage().count("start with a wrong clock");
            after(fault.forMillis() / 3, () -> crash(node, DOWN_MILLIS, false));
        }
        after(fault.forMillis(), () -> node.clock().skew(0));
    }

    /** Maps an amount to an offset within 90% of the skew limit. One clock thus stays within the limit, but two can differ by more. */
    private static long skew(int amount) {
        return (amount - 500) * SimSettings.MAX_SKEW_MILLIS * 9 / 5_000;
    }

    private void link(Fault fault, Consumer<SimNetwork.Link> begin, Consumer<SimNetwork.Link> end) {
        String from = SimSettings.id(fault.node());
        String to = SimSettings.id(fault.other());
        begin.accept(cluster.network().link(from, to));
        after(fault.forMillis(), () -> end.accept(cluster.network().link(from, to)));
    }

    private void cutOff(SimNode node, boolean cut) {
        for (SimNode other : cluster.nodes()) {
            if (other != node) {
                cluster.network().link(node.id(), other.id()).cut = cut;
                cluster.network().link(other.id(), node.id()).cut = cut;
            }
        }
    }

    /** Creates or heals a partition between two groups. Bit i of the mask selects the group of node i. */
    private void split(int sides, boolean cut) {
        List<SimNode> nodes = cluster.nodes();
        for (int i = 0; i < nodes.size(); i++) {
            for (int j = 0; j < nodes.size(); j++) {
                if (((sides >> i) & 1) != ((sides >> j) & 1)) {
                    cluster.network().link(nodes.get(i).id(), nodes.get(j).id()).cut = cut;
                }
            }
        }
    }

    private void crash(SimNode node, long downMillis, boolean power) {
        if (!node.isRunning()) {
            return;
        }
        if (power) {
            node.losePower();
        } else {
            node.kill();
        }
        node.leaveDown();
        after(downMillis, node::start);
    }

    private void crashInDiskWork(Fault fault, SimNode node, boolean power) {
        node.crashInDiskWork(fault.amount() % 7, power);
        after(fault.forMillis(), node::start);
    }

    private void restart(SimNode node, long downMillis) {
        if (node.isRunning()) {
            node.stop();
            after(downMillis, node::start);
        }
    }

    private void rollingRestart(int index) {
        if (index < cluster.settings().nodes()) {
            restart(cluster.nodes().get(index), DOWN_MILLIS);
            after(1_500, () -> rollingRestart(index + 1));
        }
    }

    void replaceDisk(SimNode node, long downMillis, Runnable replace) {
        if (node.isRunning()) {
            node.kill();
            node.leaveDown();
            replace.run();
            after(downMillis, node::start);
        }
    }

    /**
     * Copies the node's files, and restores them after the fault's duration. The copy is taken either after a clean shutdown or while the
     * node runs. Half of the live copies omit {@code lives.json}, as the runbook requires.
     */
    private void oldDisk(Fault fault, SimNode node) {
        if (!node.isRunning()) {
            return;
        }
        if (fault.amount() % 2 == 0) {
            Map<String, byte[]> files = node.backup();
            boolean byTheBook = fault.amount() % 4 == 0;
            if (byTheBook) {
                files.remove("lives.json");
            }
            after(fault.forMillis(), () -> replaceDisk(node, 300, () -> node.restore(files, !byTheBook)));
            return;
        }
        node.stop();
        after(500, () -> {
            if (node.isRunning() || node.isDamaged()) {
                return;
            }
            Map<String, byte[]> files = node.backup();
            node.start();
            after(fault.forMillis(), () -> replaceDisk(node, 300, () -> node.restore(files, false)));
        });
    }

    private void leave(SimNode asked, String leaving) {
        if (!asked.isUp()) {
            return;
        }
        Topology topology = asked.process().topology();
        int fewest = Math.max(3, cluster.settings().spec().n());
        // Consult all members, as a careful operator would. Otherwise two concurrent removals could leave too few.
        if (cluster.membersForAll() > fewest && topology.isMember(leaving)) {
            cluster.askedToGo(leaving);
            asked.process().request(new Leave(leaving, true), 10_000).onSuccess(told -> cluster.letGo(leaving));
        }
    }

    /** Stops injecting faults, heals all active ones, and restarts the nodes that are down. */
    public void mendAll() {
        over = true;
        // Raising a node's memory limit or quota takes a restart.
        boolean needsMemory = !cluster.tuning().equals(cluster.tuning().withAmpleMemory());
        cluster.tune(cluster.tuning().withAmpleMemory());
        cluster.network().healAll();
        int members = cluster.settings().nodes();
        for (int i = 0; i < cluster.nodes().size(); i++) {
            SimNode node = cluster.nodes().get(i);
            boolean everStarted =
                    i < members || node.process() != null || !node.backup().isEmpty();
            node.disk().limitTo(Long.MAX_VALUE);
            node.disk().failSyncsOf(name -> false);
            node.disk().keepPower();
            node.slowDisk(0);
            node.clock().skew(0);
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
    public static final long RECOVERS_WITHIN = 120 * SECOND;
}
