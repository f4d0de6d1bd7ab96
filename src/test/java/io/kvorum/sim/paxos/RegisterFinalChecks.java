package io.kvorum.sim.paxos;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Register;
import io.kvorum.check.RegisterOperation;
import io.kvorum.check.RegisterResult;
import io.kvorum.check.Registers;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.sim.cluster.LostVotes;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.faults.FaultInjector;
import io.kvorum.version.Expiry;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;

/**
 * The final checks of a {@link RegisterWorkload}, made after all faults have healed. Each register's history must be
 * linearizable, its replicas must converge, and it must accept reads and conditional writes again.
 */
public final class RegisterFinalChecks {
    private static final long SECOND = 1_000_000_000L;

    private final SimCluster cluster;
    private final Registers registers;
    private final List<SimNode> members;
    private final Random random;
    private final RegisterClient client;

    public RegisterFinalChecks(SimCluster cluster, Registers registers, List<SimNode> members, Random random) {
        this.cluster = cluster;
        this.registers = registers;
        this.members = members;
        this.random = random;
        this.client = new RegisterClient(cluster, random);
    }

    /**
     * Checks the final state of all registers.
     *
     * @param awaitsPurge whether deleted and expired keys must also be purged
     * @throws Violation for the first invariant that does not hold
     */
    public void check(boolean awaitsPurge) {
        LostVotes lost = cluster.lostVotes();
        boolean needsConfirmation =
                lost.mayNeedConfirmation() && !members.stream().allMatch(SimNode::canVote);
        // An operator who confirms the members accepts the loss of writes, so the checked history ends there.
        boolean mayHaveLostWrites = needsConfirmation && lost.mayHaveLostWrites();
        if (mayHaveLostWrites) {
            registers.judge(cluster.coverage());
        }
        if (needsConfirmation) {
            confirmMembers();
        }
        Optional<Register> unreadable = firstStillFailing(
                register -> !call(register, RegisterOperation.READ).isDefinite());
        if (!mayHaveLostWrites) {
            registers.judge(cluster.coverage());
        }
        if (unreadable.isPresent()) {
            throw new Violation(
                    Promise.SERVES_AGAIN,
                    "No linearizable read of " + unreadable.get().key() + " is answered: " + votingStatuses());
        }
        if (firstStillFailing(any -> !members.stream().allMatch(SimNode::canVote))
                .isPresent()) {
            throw new Violation(Promise.SERVES_AGAIN, "Not all members vote: " + votingStatuses());
        }
        checkConverged();
        if (awaitsPurge) {
            checkPurged();
        }
        registers.all().forEach(this::checkWritable);
    }

    private void confirmMembers() {
        cluster.coverage().count("confirmed");
        cluster.nodes().stream().filter(node -> !members.contains(node)).forEach(SimNode::kill);
        Future<?> confirmed =
                randomMember().process().request(new CoordinatorMessages.Confirm(), SimSettings.TIMEOUT_MILLIS);
        cluster.time().runUntil(confirmed::isComplete, FaultInjector.RECOVERY_TIMEOUT_NANOS);
        if (!confirmed.succeeded()) {
            throw new Violation(Promise.SERVES_AGAIN, "The members cannot be confirmed: " + confirmed.cause());
        }
    }

    private List<VotingStatus> votingStatuses() {
        return members.stream().map(node -> node.process().voting()).distinct().toList();
    }

    private SimNode randomMember() {
        return members.get(random.nextInt(members.size()));
    }

    private RegisterResult call(Register register, RegisterOperation operation) {
        Register.Call call = register.begin(operation);
        RegisterResult[] result = new RegisterResult[1];
        client.call(randomMember(), register.key(), operation, false, response -> result[0] = response);
        cluster.time().runUntil(() -> result[0] != null, FaultInjector.RECOVERY_TIMEOUT_NANOS);
        call.answered(result[0]);
        return result[0];
    }

    /** Polls each register until it is no longer failing, and returns the first that still fails at the deadline. */
    private Optional<Register> firstStillFailing(Predicate<Register> isFailing) {
        long deadline = cluster.time().nowNanos() + FaultInjector.RECOVERY_TIMEOUT_NANOS;
        for (Register register : registers.all()) {
            while (isFailing.test(register)) {
                if (cluster.time().nowNanos() > deadline) {
                    return Optional.of(register);
                }
                cluster.time().advance(SECOND);
            }
        }
        return Optional.empty();
    }

    /**
     * Checks that one read with {@code r=all} makes the replicas converge, whatever they have promised. A smaller
     * quorum is not enough: that read may skip the Paxos round, and leave the dot of a losing proposal in one replica's
     * context.
     */
    private void checkConverged() {
        registers.all().stream().filter(this::hasDiverged).forEach(register -> {
            client.readAll(randomMember(), register.key());
            // All reads at once could overflow the short queues of simulated nodes.
            cluster.time().advance(SECOND / 100);
        });
        Optional<Register> diverged = firstStillFailing(this::hasDiverged);
        if (diverged.isPresent()) {
            throw new Violation(
                    Promise.REPLICAS_AGREE,
                    "The replicas of " + diverged.get().key() + " hold " + replicaStates(diverged.get()));
        }
    }

    private boolean hasDiverged(Register register) {
        return replicaStates(register).stream().distinct().count() > 1;
    }

    private void checkPurged() {
        if (cluster.settings().keepSeconds() == 0) {
            return;
        }
        Optional<Register> unpurged = firstStillFailing(register -> replicaStates(register).stream()
                .anyMatch(state -> !state.isEmpty()
                        && state.values().stream().allMatch(value -> value.expiresMillis() != Expiry.NEVER_MILLIS)));
        if (unpurged.isPresent()) {
            throw new Violation(
                    Promise.SERVES_AGAIN,
                    "Nothing of " + unpurged.get().key() + " lasts, and this stays: " + replicaStates(unpurged.get()));
        }
    }

    private List<Versioned> replicaStates(Register register) {
        return cluster.replicas(members.get(0).process().topology(), register.key()).stream()
                .map(node -> node.storedState(register.key()))
                .toList();
    }

    /** Allows three attempts: the first learns the ETag, and the value may expire before the second. */
    private void checkWritable(Register register) {
        RegisterResult result = RegisterResult.ABSENT;
        for (int i = 0; i < 3 && result.isDefinite() && !result.isWritten(); i++) {
            result = call(register, RegisterOperation.after(result, "last"));
        }
        if (!result.isWritten()) {
            throw new Violation(
                    Promise.SERVES_AGAIN, "A conditional write of " + register.key() + " came to " + result);
        }
    }
}
