package io.kvorum.sim.moves;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.LayoutChange;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.moves.MoveStatus;
import io.kvorum.sim.cluster.MoveHistory;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimProcess;
import io.kvorum.sim.faults.FaultPlayer;
import io.kvorum.sim.moves.MoveScenario.Action;
import io.kvorum.sim.moves.MoveScenario.Step;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Runs a {@link MoveScenario}. The operator performs one action after another while the workload runs and the nemesis
 * injects faults. Finally all faults are healed, and every move must finish.
 */
public final class MoveRun {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long LOOK_NANOS = 50 * MILLI;
    /**
     * Without faults, a step must finish within this time. With faults, the operator gives up and takes the next step.
     */
    private static final long PATIENCE_NANOS = 10 * SECOND;

    /** The timeout of a step after which the operator moves on while faults may still be active. */
    private static final long HASTE_NANOS = 1_500 * MILLI;
    private static final long LONGEST_REBOOT_NANOS = 180 * SECOND;
    /** The workload idles during pauses longer than this. */
    private static final long IDLE_MILLIS = 10_000;

    private final SimCluster cluster;
    private final MoveScenario scenario;
    private final MoveHistory moves;
    private final MoveDeaths deaths;
    private final MoveOperator operator;
    private final MoveBlows blows;
    private final MoveLoad load;

    /** Configures the founders, but does not start them. */
    public MoveRun(SimCluster cluster, MoveScenario scenario, Random random) {
        this.cluster = cluster;
        this.scenario = scenario;
        this.moves = cluster.moves();
        this.deaths = new MoveDeaths(cluster, random);
        this.operator = new MoveOperator(cluster, scenario, deaths, random);
        this.blows = new MoveBlows(cluster, scenario, operator, random);
        this.load = new MoveLoad(cluster, scenario, random);
    }

    public MoveLoad load() {
        return load;
    }

    /**
     * Runs the scenario to its end.
     *
     * @throws Violation if an invariant does not hold
     */
    public void play() {
        cluster.log(scenario::toString);
        require(this::haveAllRecovered, PATIENCE_NANOS, "The founders do not vote");
        blows.recovered();
        // A founder that was called before it was up counts as down until the next ping.
        cluster.time().run(SECOND);
        if (scenario.isCalm()) {
            cluster.expectNoFailure();
        }
        blows.spreadLatencies();
        moves.onMoment((moment, node) -> {
            load.burst();
            blows.reached(moment, node);
        });
        load.begin();
        scenario.steps().forEach(this::play);
        load.end();
        require(load::isOver, FaultPlayer.RECOVERS_WITHIN, "Clients wait for ever");
        if (load.watches() != null) {
            load.watches().end();
        }
        cluster.nodes().forEach(moves::recall);
        deaths.forget();
        moves.avoidAll(false);
        blows.mendAll();
        settle();
    }

    private void play(Step step) {
        if (step.pauseMillis() > IDLE_MILLIS) {
            load.idle();
        }
        cluster.time().run(step.pauseMillis() * MILLI);
        load.wake();
        blows.aim(step.blows());
        // A request may fail if its replica dies while it is in flight.
        load.pause(step.action() == Action.DEATH);
        moves.avoidAll(scenario.hasDeaths() && scenario.isCalm());
        operator.act(step.action());
        load.pause(false);
        if (step.action() == Action.REVIVE) {
            load.readRareKeysFromOne();
        }
        if (scenario.isCalm()) {
            BooleanSupplier isOver = () -> operator.isDone() && haveAllRecovered();
            // A node that joined just after a cancel may be waiting for others that the cancel dismissed.
            if (await(() -> isOver.getAsBoolean() || (!operator.hasGoal() && lacksMembers()), PATIENCE_NANOS)
                    && !isOver.getAsBoolean()) {
                operator.cancel();
            }
            if (!isOver.getAsBoolean()) {
                require(isOver, PATIENCE_NANOS, step.action() + " does not end without faults");
            }
        } else if (await(
                () -> operator.isDone() && haveAllRecovered(), step.isHasty() ? HASTE_NANOS : PATIENCE_NANOS)) {
            blows.recovered();
        } else {
            operator.giveUp();
        }
        blows.aim(List.of());
        if (blows.isRebooting()) {
            load.idle();
            require(() -> !blows.isRebooting(), LONGEST_REBOOT_NANOS, "A reboot does not end");
        }
        if (scenario.isCalm() || scenario.settings().keepSeconds() > 0) {
            operator.dropJoinFlags();
        }
        operator.stopDeparted();
    }

    /**
     * Waits for all moves to finish. The operator may cancel only a move that has too few members; any other must
     * finish unaided.
     */
    private void settle() {
        operator.giveUp();
        BooleanSupplier isOver = () -> operator.isDone() && haveAllCome();
        require(
                () -> isOver.getAsBoolean() || lacksMembers(),
                FaultPlayer.RECOVERS_WITHIN,
                "A move does not end after healing");
        if (!isOver.getAsBoolean()) {
            cluster.coverage().count("move cancelled for lack of members");
            operator.cancel();
            require(isOver, FaultPlayer.RECOVERS_WITHIN, "A move cannot be cancelled after healing");
        }
        operator.fitCopies();
        require(isOver, FaultPlayer.RECOVERS_WITHIN, "N cannot be lowered after healing");
    }

    /**
     * Whether the pending change is blocked because the cluster would have too few members. Nodes that the change
     * removes are not waited for, because they are dismissed whenever they try to join.
     */
    private boolean lacksMembers() {
        LayoutChange wanted = moves.newest().layout().wanted();
        return haveAllComeExcept(wanted == null ? List.of() : wanted.leaving())
                && statuses()
                        .anyMatch(
                                status -> status != null && status.detail().contains(", but the cluster would have "));
    }

    /** Whether every started node has found the cluster and has the latest topology. */
    private boolean haveAllCome() {
        return haveAllComeExcept(List.of());
    }

    private boolean haveAllComeExcept(List<String> ids) {
        return cluster.nodes().stream()
                .filter(node -> node.wasStarted() && !ids.contains(node.id()))
                .allMatch(node -> moves.serves(node)
                        && node.process()
                                .topology()
                                .digest()
                                .equals(moves.newest().digest()));
    }

    private boolean haveAllRecovered() {
        Topology newest = moves.newest();
        return cluster.nodes().stream()
                        .allMatch(node -> !node.isRunning() || node.process().coordinator() != null)
                && newest.memberIds().stream()
                        .filter(id -> !deaths.isDead(id))
                        .map(cluster::node)
                        .allMatch(node -> node.votes()
                                && node.process().topology().digest().equals(newest.digest()));
    }

    private Stream<MoveStatus> statuses() {
        return cluster.running().stream()
                .filter(node -> moves.newest().isMember(node.id()))
                .map(node -> node.process().moveStatus());
    }

    private boolean await(BooleanSupplier condition, long longestNanos) {
        long end = cluster.time().nowNanos() + longestNanos;
        do {
            cluster.time().run(LOOK_NANOS);
            cluster.history().verify();
        } while (!condition.getAsBoolean() && cluster.time().nowNanos() < end);
        return condition.getAsBoolean();
    }

    private void require(BooleanSupplier condition, long longestNanos, String otherwise) {
        if (!await(condition, longestNanos)) {
            List<String> nodes = cluster.nodes().stream()
                    .filter(SimNode::wasStarted)
                    .map(this::describe)
                    .toList();
            throw new Violation(
                    Promise.MOVES_END_ONCE,
                    otherwise + ": " + moves.newest().memberIds() + " "
                            + moves.newest().layout() + "\n" + String.join("\n", nodes));
        }
    }

    private String describe(SimNode node) {
        SimProcess process = node.process();
        return node.id()
                + (moves.serves(node)
                        ? " " + process.topology().digest() + (process.isReceiving() ? " receives " : " ")
                                + process.voting() + " " + process.moveStatus()
                        : " does not serve");
    }
}
