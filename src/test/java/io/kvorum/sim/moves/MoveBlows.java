package io.kvorum.sim.moves;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.sim.cluster.MoveHistory;
import io.kvorum.sim.cluster.MoveHistory.Moment;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.faults.Fault;
import io.kvorum.sim.faults.FaultPlayer;
import io.kvorum.sim.moves.MoveScenario.Aimed;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Injects the disruptions that a {@link MoveScenario} has planned, each when a move reaches the phase that triggers it.
 * It never destroys more disks or removes more members than the quorums tolerate.
 */
final class MoveBlows {
    private static final List<Long> LATENCY_NANOS = List.of(0L, 0L, 0L, 2_000_000L, 2_000_000L, 30_000_000L);
    private static final int LONGEST_MILLIS = 5_000;
    private static final int REBOOT_MILLIS = 65_000;
    /** The time that members need to detect that a peer is down. */
    private static final long NOTICED_NANOS = 1_100_000_000L;

    private final SimCluster cluster;
    private final MoveHistory moves;
    private final MoveOperator operator;
    private final FaultPlayer player;
    private final Random random;
    /** Whether a single reboot is the run's only disruption, so that nothing else can abort a move. */
    private final boolean hasOnlyOneReboot;
    private final List<Aimed> waiting = new ArrayList<>();
    /** How often each phase has occurred since the disruptions were armed. */
    private final Map<Moment, Integer> passed = new EnumMap<>(Moment.class);
    /** The number of disks wiped and members removed since the cluster last recovered fully. */
    private int losses;

    /** The number of reboots in progress. */
    private int rebooting;
    /** Whether {@code cluster confirm} was sent since the cluster last recovered fully. */
    private boolean isConfirming;
    /** Set by the final healing. Disruptions that are still scheduled then do nothing. */
    private boolean over;

    MoveBlows(SimCluster cluster, MoveScenario scenario, MoveOperator operator, Random random) {
        this.hasOnlyOneReboot = scenario.hasOnlyOneReboot();
        this.cluster = cluster;
        this.moves = cluster.moves();
        this.operator = operator;
        this.player = new FaultPlayer(cluster, false);
        this.random = random;
    }

    /**
     * In half of all runs, gives each link a random latency, so that some nodes learn of each phase of a move well
     * after the others. This does not count as a fault.
     */
    void spreadLatencies() {
        if (random.nextBoolean()) {
            return;
        }
        for (SimNode from : cluster.nodes()) {
            for (SimNode to : cluster.nodes()) {
                cluster.network().link(from.id(), to.id()).extraNanos =
                        LATENCY_NANOS.get(random.nextInt(LATENCY_NANOS.size()));
            }
        }
    }

    /** Arms these disruptions in place of the previous ones. */
    void aim(List<Aimed> blows) {
        waiting.clear();
        waiting.addAll(blows);
        passed.clear();
    }

    /** Records that all members have their keys and can vote again, which allows further losses. */
    void recovered() {
        losses = 0;
        isConfirming = false;
        cluster.lostVotes().restored();
    }

    /**
     * Schedules the disruptions that this phase triggers.
     *
     * @param firstOrNull the node that reached the phase first, which is the preferred victim
     */
    void reached(Moment moment, SimNode firstOrNull) {
        int before = passed.merge(moment, 1, Integer::sum) - 1;
        for (Aimed aimed : waiting) {
            if (aimed.moment() == moment && aimed.skipped() == before) {
                SimNode victim = firstOrNull != null && random.nextBoolean() ? firstOrNull : anyNode();
                cluster.time().after(aimed.delayNanos(), () -> strike(aimed, victim));
            }
        }
    }

    void mendAll() {
        over = true;
        player.mendAll();
        // Healing skips spare nodes with an empty disk, because they look as if they had never started.
        cluster.nodes().stream().filter(SimNode::wasStarted).forEach(SimNode::start);
    }

    private SimNode anyNode() {
        List<String> ids = moves.newest().nodeIds();
        return cluster.node(ids.get(random.nextInt(ids.size())));
    }

    private void strike(Aimed aimed, SimNode victim) {
        if (over) {
            return;
        }
        cluster.log(() -> "strikes " + victim.id() + ": " + aimed);
        switch (aimed.blow()) {
            case FAULT -> play(aimed.fault(), victim, anyMillis());
            case CANCEL -> operator.cancel();
            case LOST_DISK -> loseDisk(victim);
            case LOST_ZONE -> loseZone(victim);
            case LEAVE -> leave(victim);
            case JOIN -> operator.startEmpty(1);
            case JOIN_DURING_OUTAGE -> joinWithout(victim);
            case CONFIRM -> confirm(victim);
            case REBOOT -> reboot(aimed.fault(), victim);
        }
    }

    /**
     * Takes the given node or a joining one down for over a minute. If nothing else disrupts the run, checks that the
     * move waits for it.
     */
    private void reboot(Fault.Kind kind, SimNode otherwise) {
        Move move = moves.newest().layout().next();
        SimNode victim = move == null || move.joining().isEmpty() || random.nextBoolean()
                ? otherwise
                : cluster.node(move.joining().get(0).id());
        long millis = (long) REBOOT_MILLIS + random.nextInt(REBOOT_MILLIS);
        long calledOff = cluster.coverage().times("move called off");
        boolean mustWait = hasOnlyOneReboot && move != null && servesWithoutOne(move);
        rebooting++;
        play(kind, victim, millis);
        cluster.time().after(millis * 1_000_000, () -> {
            rebooting--;
            ElectedLayout layout = moves.newest().layout();
            boolean isRunning = move != null && move.equals(layout.next());
            countIf(isRunning, "move waited through a reboot");
            if (mustWait
                    && (cluster.coverage().times("move called off") > calledOff
                            || (isRunning && !layout.absent().isEmpty()))) {
                cluster.broken(new Violation(
                        Promise.MOVES_END_ONCE, "The move did not wait for the reboot of " + victim.id()));
            }
        });
    }

    /** Whether the move's target layout keeps all its quorums while any one node is down. */
    private boolean servesWithoutOne(Move move) {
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
    private void confirm(SimNode asked) {
        isConfirming = true;
        operator.ask(asked, new CoordinatorMessages.Confirm(), done -> countIf(done, "members confirmed"));
    }

    /** Returns a random duration, biased towards short ones. */
    private long anyMillis() {
        return 100 + (long) (Math.pow(random.nextDouble(), 2) * LONGEST_MILLIS);
    }

    private void play(Fault.Kind kind, SimNode victim, long forMillis) {
        List<SimNode> nodes = cluster.nodes();
        long nowMillis = cluster.time().nowNanos() / 1_000_000;
        player.begin(new Fault(
                kind, nowMillis, forMillis, nodes.indexOf(victim), nodes.indexOf(anyNode()), random.nextInt(1_000)));
    }

    private void countIf(boolean happened, String what) {
        if (happened) {
            cluster.coverage().count(what);
        }
    }

    /** Whether every acknowledged write keeps a copy, and every key a majority, without this node. */
    private boolean canSpare(SimNode node) {
        Topology topology = moves.newest();
        List<QuorumSpec> quorums = moves.quorums();
        return !isConfirming
                && topology.isNode(node.id())
                && quorums.stream()
                        .skip(topology.isMember(node.id()) ? 0 : quorums.size() - 1)
                        .allMatch(spec -> MoveScenario.spareNodes(spec) > losses);
    }

    private void loseDisk(SimNode victim) {
        if (canSpare(victim) && victim.isRunning() && !aloneKnowsItsElection(victim)) {
            losses++;
            operator.nameMemberToJoin(victim);
            play(Fault.Kind.EMPTY_DISK, victim, anyMillis());
        }
    }

    /**
     * Whether the cluster grew from a single member, and no other running node knows of the switch yet. Until one does,
     * that member is the only voter and has the only authoritative copy.
     */
    private boolean aloneKnowsItsElection(SimNode victim) {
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

    private void joinWithout(SimNode victim) {
        play(Fault.Kind.KILL, victim, NOTICED_NANOS / 1_000_000 + anyMillis());
        cluster.time().after(random.nextLong(NOTICED_NANOS), () -> operator.startEmpty(over ? 0 : 1));
    }

    private void loseZone(SimNode victim) {
        cluster.coverage().count("zone lost");
        long millis = anyMillis();
        List<SimNode> nodes = cluster.nodes();
        for (int i = nodes.indexOf(victim) % MoveScenario.ZONES; i < nodes.size(); i += MoveScenario.ZONES) {
            play(Fault.Kind.POWER_LOSS, nodes.get(i), millis);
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
        if (canSpare(victim) && leavesEnough) {
            losses++;
            cluster.askedToGo(victim.id());
            operator.ask(
                    operator.anyMember(),
                    new CoordinatorMessages.Leave(victim.id(), random.nextBoolean()),
                    done -> countIf(done, "node let go"));
        }
    }
}
