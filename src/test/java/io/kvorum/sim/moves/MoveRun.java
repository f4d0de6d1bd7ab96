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
import io.kvorum.sim.faults.FaultInjector;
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
    private static final long POLL_NANOS = 50 * MILLI;
    /**
     * Without faults, a step must finish within this time. With faults, the operator gives up and takes the next step.
     */
    private static final long STEP_TIMEOUT_NANOS = 10 * SECOND;

    /** The timeout of a step after which the operator moves on while faults may still be active. */
    private static final long SHORT_STEP_TIMEOUT_NANOS = 1_500 * MILLI;

    private static final long MAX_REBOOT_NANOS = 180 * SECOND;
    /** The workload idles during pauses longer than this. */
    private static final long IDLE_MILLIS = 10_000;

    private final SimCluster cluster;
    private final MoveScenario scenario;
    private final MoveHistory moves;
    private final MoveOutages outages;
    private final MoveOperator operator;
    private final MoveNemesis nemesis;
    private final MoveWorkload workload;

    /** Configures the founders, but does not start them. */
    public MoveRun(SimCluster cluster, MoveScenario scenario, Random random) {
        this.cluster = cluster;
        this.scenario = scenario;
        this.moves = cluster.moves();
        this.outages = new MoveOutages(cluster, random);
        this.operator = new MoveOperator(cluster, scenario, outages, random);
        this.nemesis = new MoveNemesis(cluster, scenario, operator, random);
        this.workload = new MoveWorkload(cluster, scenario, random);
    }

    public MoveWorkload workload() {
        return workload;
    }

    /**
     * Runs the scenario to its end.
     *
     * @throws Violation if an invariant does not hold
     */
    public void run() {
        cluster.log(scenario::toString);
        awaitOrFail(this::haveAllRecovered, STEP_TIMEOUT_NANOS, "The founders do not vote");
        nemesis.onRecovered();
        // A founder that was called before it was up counts as down until the next ping.
        cluster.time().advance(SECOND);
        if (scenario.isFaultFree()) {
            cluster.expectNoFailure();
        }
        nemesis.randomizeLatencies();
        moves.onPhase((phase, node) -> {
            workload.burst();
            nemesis.onPhase(phase, node);
        });
        workload.start();
        scenario.steps().forEach(this::runStep);
        workload.stop();
        awaitOrFail(workload::isFinished, FaultInjector.RECOVERY_TIMEOUT_NANOS, "Clients wait for ever");
        if (workload.watches() != null) {
            workload.watches().stopFaults();
        }
        cluster.nodes().forEach(moves::reinstate);
        outages.clear();
        moves.setAvoidsQuorumAll(false);
        nemesis.healAll();
        finishMoves();
    }

    private void runStep(Step step) {
        if (step.pauseMillis() > IDLE_MILLIS) {
            workload.enterIdle();
        }
        cluster.time().advance(step.pauseMillis() * MILLI);
        workload.leaveIdle();
        nemesis.arm(step.disruptions());
        // A request may fail if its replica dies while it is in flight.
        workload.setPaused(step.action() == Action.DEATH);
        moves.setAvoidsQuorumAll(scenario.hasDeaths() && scenario.isFaultFree());
        operator.perform(step.action());
        workload.setPaused(false);
        if (step.action() == Action.REVIVE) {
            workload.readColdKeysFromOneReplica();
        }
        if (scenario.isFaultFree()) {
            BooleanSupplier isFinished = () -> operator.isDone() && haveAllRecovered();
            // A node that joined just after a cancel may be waiting for others that the cancel dismissed.
            if (await(() -> isFinished.getAsBoolean() || (!operator.hasGoal() && lacksMembers()), STEP_TIMEOUT_NANOS)
                    && !isFinished.getAsBoolean()) {
                operator.cancel();
            }
            if (!isFinished.getAsBoolean()) {
                awaitOrFail(isFinished, STEP_TIMEOUT_NANOS, step.action() + " does not end without faults");
            }
        } else if (await(
                () -> operator.isDone() && haveAllRecovered(),
                step.hasShortTimeout() ? SHORT_STEP_TIMEOUT_NANOS : STEP_TIMEOUT_NANOS)) {
            nemesis.onRecovered();
        } else {
            operator.giveUp();
        }
        nemesis.arm(List.of());
        if (nemesis.isRebooting()) {
            workload.enterIdle();
            awaitOrFail(() -> !nemesis.isRebooting(), MAX_REBOOT_NANOS, "A reboot does not end");
        }
        if (scenario.isFaultFree() || scenario.settings().keepSeconds() > 0) {
            operator.dropJoinFlags();
        }
        operator.stopDeparted();
    }

    /**
     * Waits for all moves to finish. The operator may cancel only a move that has too few members; any other must
     * finish unaided.
     */
    private void finishMoves() {
        operator.giveUp();
        BooleanSupplier isFinished = () -> operator.isDone() && haveAllConverged();
        awaitOrFail(
                () -> isFinished.getAsBoolean() || lacksMembers(),
                FaultInjector.RECOVERY_TIMEOUT_NANOS,
                "A move does not end after healing");
        if (!isFinished.getAsBoolean()) {
            cluster.coverage().count("move cancelled for lack of members");
            operator.cancel();
            awaitOrFail(isFinished, FaultInjector.RECOVERY_TIMEOUT_NANOS, "A move cannot be cancelled after healing");
        }
        operator.lowerNToMemberCount();
        awaitOrFail(isFinished, FaultInjector.RECOVERY_TIMEOUT_NANOS, "N cannot be lowered after healing");
    }

    /**
     * Whether the pending change is blocked because the cluster would have too few members. Nodes that the change
     * removes are not waited for, because they are dismissed whenever they try to join.
     */
    private boolean lacksMembers() {
        LayoutChange wanted = moves.newest().layout().wanted();
        return haveAllConvergedExcept(wanted == null ? List.of() : wanted.leaving())
                && statuses()
                        .anyMatch(
                                status -> status != null && status.detail().contains(", but the cluster would have "));
    }

    /** Whether every started node has found the cluster and has the latest topology. */
    private boolean haveAllConverged() {
        return haveAllConvergedExcept(List.of());
    }

    private boolean haveAllConvergedExcept(List<String> ids) {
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
                        .filter(id -> !outages.isDead(id))
                        .map(cluster::node)
                        .allMatch(node -> node.canVote()
                                && node.process().topology().digest().equals(newest.digest()));
    }

    private Stream<MoveStatus> statuses() {
        return cluster.running().stream()
                .filter(node -> moves.newest().isMember(node.id()))
                .map(node -> node.process().moveStatus());
    }

    private boolean await(BooleanSupplier condition, long timeoutNanos) {
        long deadline = cluster.time().nowNanos() + timeoutNanos;
        do {
            cluster.time().advance(POLL_NANOS);
            cluster.history().verify();
        } while (!condition.getAsBoolean() && cluster.time().nowNanos() < deadline);
        return condition.getAsBoolean();
    }

    private void awaitOrFail(BooleanSupplier condition, long timeoutNanos, String failureMessage) {
        if (!await(condition, timeoutNanos)) {
            List<String> nodes = cluster.nodes().stream()
                    .filter(SimNode::wasStarted)
                    .map(this::describe)
                    .toList();
            throw new Violation(
                    Promise.MOVES_END_ONCE,
                    failureMessage + ": " + moves.newest().memberIds() + " "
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
