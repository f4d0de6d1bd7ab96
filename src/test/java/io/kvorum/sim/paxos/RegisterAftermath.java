package io.kvorum.sim.paxos;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.check.Asked;
import io.kvorum.check.Register;
import io.kvorum.check.Registers;
import io.kvorum.check.Told;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.sim.cluster.LostVotes;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.faults.FaultPlayer;
import io.kvorum.version.Expiry;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;

/**
 * The final checks of a {@link RegisterLoad}, made after all faults have healed. Each register's history must be
 * linearizable, its replicas must converge, and it must accept reads and conditional writes again.
 */
public final class RegisterAftermath {
    private static final long SECOND = 1_000_000_000L;

    private final SimCluster cluster;
    private final Registers registers;
    private final List<SimNode> members;
    private final Random random;
    private final RegisterClient client;

    public RegisterAftermath(SimCluster cluster, Registers registers, List<SimNode> members, Random random) {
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
    public void judge(boolean awaitsPurge) {
        LostVotes lost = cluster.lostVotes();
        boolean confirms = lost.mayNeedConfirmation() && !members.stream().allMatch(SimNode::votes);
        // An operator who confirms the members accepts the loss of writes, so the checked history ends there.
        boolean endsEarly = confirms && lost.mayHaveLostWrites();
        if (endsEarly) {
            registers.judge(cluster.coverage());
        }
        if (confirms) {
            confirm();
        }
        Optional<Register> silent = firstThatStays(register -> !call(register, Asked.READ).isDefinite());
        if (!endsEarly) {
            registers.judge(cluster.coverage());
        }
        if (silent.isPresent()) {
            throw new Violation(
                    Promise.SERVES_AGAIN, "No linearizable read of " + silent.get().key() + " is answered: " + voting());
        }
        if (firstThatStays(any -> !members.stream().allMatch(SimNode::votes)).isPresent()) {
            throw new Violation(Promise.SERVES_AGAIN, "Not all members vote: " + voting());
        }
        requireAlike();
        if (awaitsPurge) {
            requirePurged();
        }
        registers.all().forEach(this::requireWritable);
    }

    private void confirm() {
        cluster.coverage().count("confirmed");
        cluster.nodes().stream().filter(node -> !members.contains(node)).forEach(SimNode::kill);
        Future<?> confirmed =
                anyMember().process().request(new CoordinatorMessages.Confirm(), SimSettings.TIMEOUT_MILLIS);
        cluster.time().runUntil(confirmed::isComplete, FaultPlayer.RECOVERS_WITHIN);
        if (!confirmed.succeeded()) {
            throw new Violation(Promise.SERVES_AGAIN, "The members cannot be confirmed: " + confirmed.cause());
        }
    }

    private List<VotingStatus> voting() {
        return members.stream().map(node -> node.process().voting()).distinct().toList();
    }

    private SimNode anyMember() {
        return members.get(random.nextInt(members.size()));
    }

    private Told call(Register register, Asked asked) {
        Register.Call call = register.begin(asked);
        Told[] told = new Told[1];
        client.call(anyMember(), register.key(), asked, false, answer -> told[0] = answer);
        cluster.time().runUntil(() -> told[0] != null, FaultPlayer.RECOVERS_WITHIN);
        call.answered(told[0]);
        return told[0];
    }

    /** Polls each register until it is no longer failing, and returns the first that still fails at the deadline. */
    private Optional<Register> firstThatStays(Predicate<Register> wrong) {
        long end = cluster.time().nowNanos() + FaultPlayer.RECOVERS_WITHIN;
        for (Register register : registers.all()) {
            while (wrong.test(register)) {
                if (cluster.time().nowNanos() > end) {
                    return Optional.of(register);
                }
                cluster.time().run(SECOND);
            }
        }
        return Optional.empty();
    }

    /**
     * Checks that one read with {@code r=all} makes the replicas converge, whatever they have promised. A smaller
     * quorum is not enough: that read may skip the Paxos round, and leave the dot of a losing proposal in one replica's
     * context.
     */
    private void requireAlike() {
        registers.all().stream().filter(this::differs).forEach(register -> client.readAll(anyMember(), register.key()));
        Optional<Register> apart = firstThatStays(this::differs);
        if (apart.isPresent()) {
            throw new Violation(Promise.REPLICAS_AGREE, "The replicas of " + apart.get().key() + " hold " + held(apart.get()));
        }
    }

    private boolean differs(Register register) {
        return held(register).stream().distinct().count() > 1;
    }

    private void requirePurged() {
        if (cluster.settings().keepSeconds() == 0) {
            return;
        }
        Optional<Register> left = firstThatStays(register -> held(register).stream()
                .anyMatch(state -> !state.isEmpty()
                        && state.values().stream().allMatch(value -> value.expiresMillis() != Expiry.NEVER_MILLIS)));
        if (left.isPresent()) {
            throw new Violation(
                    Promise.SERVES_AGAIN, "Nothing of " + left.get().key() + " lasts, and this stays: " + held(left.get()));
        }
    }

    private List<Versioned> held(Register register) {
        return cluster.replicas(members.get(0).process().topology(), register.key()).stream()
                .map(node -> node.state(register.key()))
                .toList();
    }

    /** Allows three attempts: the first learns the ETag, and the value may expire before the second. */
    private void requireWritable(Register register) {
        Told told = Told.ABSENT;
        for (int i = 0; i < 3 && told.isDefinite() && !told.isWritten(); i++) {
            told = call(register, Asked.after(told, "last"));
        }
        if (!told.isWritten()) {
            throw new Violation(Promise.SERVES_AGAIN, "A conditional write of " + register.key() + " came to " + told);
        }
    }
}
