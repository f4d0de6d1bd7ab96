package io.kvorum.sim.moves;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.sim.cluster.MoveHistory;
import io.kvorum.sim.cluster.MoveHistory.Phase;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.faults.Fault;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.sim.moves.MoveScenario.PlannedDisruption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Injects the disruptions that a {@link MoveScenario} has planned, each when a move reaches the phase that triggers it.
 * It never destroys more disks or removes more members than the quorums tolerate.
 */
final class MoveNemesis {
    private static final List<Long> LATENCY_NANOS = List.of(0L, 0L, 0L, 2_000_000L, 2_000_000L, 30_000_000L);
    private static final int MAX_FAULT_MILLIS = 5_000;
    private static final int REBOOT_MILLIS = 65_000;
    /** The time that members need to detect that a peer is down. */
    private static final long DETECTION_NANOS = 1_100_000_000L;

    private final SimCluster cluster;
    private final MoveHistory moves;
    private final MoveOperator operator;
    private final FaultInjector injector;
    private final Random random;
    /** Whether a single reboot is the run's only disruption, so that nothing else can abort a move. */
    private final boolean hasOnlyOneReboot;

    private final List<PlannedDisruption> armed = new ArrayList<>();
    /** How often each phase has occurred since the disruptions were armed. */
    private final Map<Phase, Integer> occurrences = new EnumMap<>(Phase.class);
    /** The number of disks wiped and members removed since the cluster last recovered fully. */
    private int losses;

    /** The number of reboots in progress. */
    private int rebooting;
    /** Whether {@code cluster confirm} was sent since the cluster last recovered fully. */
    private boolean isConfirming;
    /** Set by the final healing. Disruptions that are still scheduled then do nothing. */
    private boolean isStopped;

    MoveNemesis(SimCluster cluster, MoveScenario scenario, MoveOperator operator, Random random) {
        this.hasOnlyOneReboot = scenario.hasOnlyOneReboot();
        this.cluster = cluster;
        this.moves = cluster.moves();
        this.operator = operator;
        this.injector = new FaultInjector(cluster, false);
        this.random = random;
    }

    /**
     * In half of all runs, gives each link a random latency, so that some nodes learn of each phase of a move well
     * after the others. This does not count as a fault.
     */
    void randomizeLatencies() {
        if (random.nextBoolean()) {
            return;
        }
        for (SimNode from : cluster.nodes()) {
            for (SimNode to : cluster.nodes()) {
                cluster.network().link(from.id(), to.id()).maxExtraDelayNanos =
                        LATENCY_NANOS.get(random.nextInt(LATENCY_NANOS.size()));
            }
        }
    }

    /** Arms these disruptions in place of the previous ones. */
    void arm(List<PlannedDisruption> disruptions) {
        armed.clear();
        armed.addAll(disruptions);
        occurrences.clear();
    }

    /** Records that all members have their keys and can vote again, which allows further losses. */
    void onRecovered() {
        losses = 0;
        isConfirming = false;
        cluster.lostVotes().recordRecovery();
    }

    /**
     * Schedules the disruptions that this phase triggers.
     *
     * @param firstOrNull the node that reached the phase first, which is the preferred victim
     */
    void onPhase(Phase phase, SimNode firstOrNull) {
        int before = occurrences.merge(phase, 1, Integer::sum) - 1;
        for (PlannedDisruption planned : armed) {
            if (planned.phase() == phase && planned.skipped() == before) {
                SimNode victim = firstOrNull != null && random.nextBoolean() ? firstOrNull : randomNode();
                cluster.time().schedule(planned.delayNanos(), () -> disrupt(planned, victim));
            }
        }
    }

    void healAll() {
        isStopped = true;
        injector.healAll();
        // Healing skips spare nodes with an empty disk, because they look as if they had never started.
        cluster.nodes().stream().filter(SimNode::wasStarted).forEach(SimNode::start);
    }

    private SimNode randomNode() {
        List<String> ids = moves.newest().nodeIds();
        return cluster.node(ids.get(random.nextInt(ids.size())));
    }

    private void disrupt(PlannedDisruption planned, SimNode victim) {
        if (isStopped) {
            return;
        }
        cluster.log(() -> "strikes " + victim.id() + ": " + planned);
        switch (planned.disruption()) {
            case FAULT -> inject(planned.fault(), victim, randomDurationMillis());
            case CANCEL -> operator.cancel();
            case LOST_DISK -> loseDisk(victim);
            case LOST_ZONE -> loseZone(victim);
            case LEAVE -> leave(victim);
            case JOIN -> operator.startEmpty(1);
            case JOIN_DURING_OUTAGE -> joinDuringOutageOf(victim);
            case CONFIRM -> confirm(victim);
            case REBOOT -> reboot(planned.fault(), victim);
        }
    }

    /**
     * Takes the given node or a joining one down for over a minute. If nothing else disrupts the run, checks that the
     * move waits for it.
     */
    private void reboot(Fault.Kind kind, SimNode fallback) {
        Move move = moves.newest().layout().next();
        SimNode victim = move == null || move.joining().isEmpty() || random.nextBoolean()
                ? fallback
                : cluster.node(move.joining().get(0).id());
        long millis = (long) REBOOT_MILLIS + random.nextInt(REBOOT_MILLIS);
        long abortsBefore = cluster.coverage().times("move called off");
        boolean mustWait = hasOnlyOneReboot && move != null && toleratesOneFailure(move);
        rebooting++;
        inject(kind, victim, millis);
        cluster.time().schedule(millis * 1_000_000, () -> {
            rebooting--;
            ElectedLayout layout = moves.newest().layout();
            boolean isRunning = move != null && move.equals(layout.next());
            countIf(isRunning, "move waited through a reboot");
            if (mustWait
                    && (cluster.coverage().times("move called off") > abortsBefore
                            || (isRunning && !layout.absent().isEmpty()))) {
                cluster.reportViolation(new Violation(
                        Promise.MOVES_END_ONCE, "The move did not wait for the reboot of " + victim.id()));
            }
        });
    }

    /** Whether the move's target layout keeps all its quorums while any one node is down. */
    private boolean toleratesOneFailure(Move move) {
        List<QuorumSpec> quorums = moves.quorums();
        QuorumSpec next = quorums.get(quorums.size() - 1);
        return Math.min(next.n(), move.members().size()) > Math.max(next.majority(), Math.max(next.w(), next.r()));
    }

    boolean isRebooting() {
        return rebooting > 0;
    }

    /**
     * Runs {@code cluster confirm}. Each voter then copies from all the others, so no node may be lost until they have
     * finished.
     */
    private void confirm(SimNode node) {
        isConfirming = true;
        operator.send(node, new CoordinatorMessages.Confirm(), done -> countIf(done, "members confirmed"));
    }

    /** Returns a random duration, biased towards short ones. */
    private long randomDurationMillis() {
        return 100 + (long) (Math.pow(random.nextDouble(), 2) * MAX_FAULT_MILLIS);
    }

    private void inject(Fault.Kind kind, SimNode victim, long durationMillis) {
        List<SimNode> nodes = cluster.nodes();
        long nowMillis = cluster.time().nowNanos() / 1_000_000;
        injector.inject(new Fault(
                kind,
                nowMillis,
                durationMillis,
                nodes.indexOf(victim),
                nodes.indexOf(randomNode()),
                random.nextInt(1_000)));
    }

    private void countIf(boolean happened, String event) {
        if (happened) {
            cluster.coverage().count(event);
        }
    }

    /** Whether every acknowledged write keeps a copy, and every key a majority, without this node. */
    private boolean canLose(SimNode node) {
        Topology topology = moves.newest();
        List<QuorumSpec> quorums = moves.quorums();
        return !isConfirming
                && topology.isNode(node.id())
                && quorums.stream()
                        .skip(topology.isMember(node.id()) ? 0 : quorums.size() - 1)
                        .allMatch(spec -> MoveScenario.tolerableLosses(spec) > losses);
    }

    private void loseDisk(SimNode victim) {
        if (canLose(victim) && victim.isRunning() && !isOnlyNodeAwareOfSwitch(victim)) {
            losses++;
            operator.configureJoin(victim);
            inject(Fault.Kind.EMPTY_DISK, victim, randomDurationMillis());
        }
    }

    /**
     * Whether the cluster grew from a single member, and no other running node knows of the switch yet. Until one does,
     * that member is the only voter and has the only authoritative copy.
     */
    private boolean isOnlyNodeAwareOfSwitch(SimNode victim) {
        Move last = moves.newest().layout().last();
        return last != null
                && last.members().size()
                                - last.joining().size()
                                + last.leaving().size()
                        == 1
                && cluster.running().stream()
                        .filter(node -> node != victim && node.process().topology() != null)
                        .noneMatch(node ->
                                last.equals(node.process().topology().layout().last()));
    }

    private void joinDuringOutageOf(SimNode victim) {
        inject(Fault.Kind.KILL, victim, DETECTION_NANOS / 1_000_000 + randomDurationMillis());
        cluster.time().schedule(random.nextLong(DETECTION_NANOS), () -> operator.startEmpty(isStopped ? 0 : 1));
    }

    private void loseZone(SimNode victim) {
        cluster.coverage().count("zone lost");
        long millis = randomDurationMillis();
        List<SimNode> nodes = cluster.nodes();
        for (int i = nodes.indexOf(victim) % MoveScenario.ZONES; i < nodes.size(); i += MoveScenario.ZONES) {
            inject(Fault.Kind.POWER_LOSS, nodes.get(i), millis);
        }
    }

    private void leave(SimNode victim) {
        Topology topology = moves.newest();
        ElectedLayout layout = topology.layout();
        List<QuorumSpec> quorums = moves.quorums();
        boolean leavesEnough = (!topology.isMember(victim.id())
                        || topology.members().size() > quorums.get(0).n())
                && (!layout.leadsTo(victim.id())
                        || layout.next().members().size()
                                > quorums.get(quorums.size() - 1).n());
        if (canLose(victim) && leavesEnough) {
            losses++;
            cluster.recordLeaveRequest(victim.id());
            operator.send(
                    operator.randomMember(),
                    new CoordinatorMessages.Leave(victim.id(), random.nextBoolean()),
                    done -> countIf(done, "node let go"));
        }
    }
}
