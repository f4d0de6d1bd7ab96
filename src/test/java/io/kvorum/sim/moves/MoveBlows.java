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

/** Disturbs moves at the moments that a {@link MoveScenario} has drawn. Takes no disk and no member that the quorums cannot spare. */
final class MoveBlows {
    private static final List<Long> LATENCY_NANOS = List.of(0L, 0L, 0L, 2_000_000L, 2_000_000L, 30_000_000L);
    private static final int LONGEST_MILLIS = 5_000;
    private static final int REBOOT_MILLIS = 65_000;
    /** By then the members have noticed that one is down. */
    private static final long NOTICED_NANOS = 1_100_000_000L;

    private final SimCluster cluster;
    private final MoveHistory moves;
    private final MoveOperator operator;
    private final FaultPlayer player;
    private final Random random;
    private final boolean hasOnlyOneReboot;
    private final List<Aimed> waiting = new ArrayList<>();
    private final Map<Moment, Integer> passed = new EnumMap<>(Moment.class);
    /** Disks and members that were taken since all members last had their keys and votes. */
    private int losses;

    private int rebooting;
    private boolean isConfirming;
    private boolean over;

    MoveBlows(SimCluster cluster, MoveScenario scenario, MoveOperator operator, Random random) {
        this.hasOnlyOneReboot = scenario.hasOnlyOneReboot();
        this.cluster = cluster;
        this.moves = cluster.moves();
        this.operator = operator;
        this.player = new FaultPlayer(cluster, false);
        this.random = random;
    }

    /** In half of all runs each link gets a latency of its own, so that some nodes hear of each step well after the others. That is no fault. */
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

    /** Replaces the blows that wait for their moment. */
    void aim(List<Aimed> blows) {
        waiting.clear();
        waiting.addAll(blows);
        passed.clear();
    }

    /** All members have their keys and votes again. */
    void recovered() {
        losses = 0;
        isConfirming = false;
        cluster.lostVotes().restored();
    }

    /** @param firstOrNull the node that knows of the moment before all others */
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
        // The player takes a later node with an empty disk for one that never ran.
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

    /** Takes a joining node, or else the given one, down for longer than a minute. */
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

    /** Whether the layout that the running move leads to serves all requests while any one node is down. */
    private boolean servesWithoutOne(Move move) {
        List<QuorumSpec> quorums = moves.quorums();
        QuorumSpec next = quorums.get(quorums.size() - 1);
        return Math.min(next.n(), move.members().size()) > Math.max(next.majority(), Math.max(next.w(), next.r()));
    }

    boolean isRebooting() {
        return rebooting > 0;
    }

    /** Under a confirmed list each voter receives from all others, so none can be spared until they have. */
    private void confirm(SimNode asked) {
        isConfirming = true;
        operator.ask(asked, new CoordinatorMessages.Confirm(), done -> countIf(done, "members confirmed"));
    }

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

    /** Whether each acknowledged write has a copy, and each key a majority, without this node. */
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

    /** A lone member is the only voter until others have heard of its switch, and has the only copy that counts. */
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
