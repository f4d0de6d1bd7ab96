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
import java.util.Random;
import java.util.function.Predicate;

/** What must be true of the keys of a {@link RegisterLoad} once the cluster is whole again. */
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
     * @param awaitsPurge whether to wait until nothing is left of the keys that have no lasting value
     * @throws Violation for the first broken promise
     */
    public void judge(boolean awaitsPurge) {
        LostVotes lost = cluster.lostVotes();
        boolean confirms = lost.mayNeedConfirmation() && !members.stream().allMatch(SimNode::votes);
        // With the confirmation the operator accepts that loss. Until then no answer may show it.
        boolean endsEarly = confirms && lost.mayHaveLostWrites();
        if (endsEarly) {
            registers.judge(cluster.coverage());
        }
        if (confirms) {
            confirm();
        }
        Register silent = firstThatStays(register -> !call(register, Asked.READ).isDefinite());
        if (!endsEarly) {
            registers.judge(cluster.coverage());
        }
        if (silent != null) {
            throw new Violation(
                    Promise.SERVES_AGAIN, "No linearizable read of " + silent.key() + " is answered: " + voting());
        }
        if (firstThatStays(any -> !members.stream().allMatch(SimNode::votes)) != null) {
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

    /** The first key that is still so when the cluster has had its time; null when there is none. */
    private Register firstThatStays(Predicate<Register> wrong) {
        long end = cluster.time().nowNanos() + FaultPlayer.RECOVERS_WITHIN;
        for (Register register : registers.all()) {
            while (wrong.test(register)) {
                if (cluster.time().nowNanos() > end) {
                    return register;
                }
                cluster.time().run(SECOND);
            }
        }
        return null;
    }

    /**
     * One read of all replicas brings them together, whatever they have promised. A read of fewer may be a look, which leaves the dot of a
     * round that lost in the context of one replica.
     */
    private void requireAlike() {
        registers.all().stream().filter(this::differs).forEach(register -> client.readAll(anyMember(), register.key()));
        Register apart = firstThatStays(this::differs);
        if (apart != null) {
            throw new Violation(Promise.REPLICAS_AGREE, "The replicas of " + apart.key() + " hold " + held(apart));
        }
    }

    private boolean differs(Register register) {
        return held(register).stream().distinct().count() > 1;
    }

    private void requirePurged() {
        if (cluster.settings().keepSeconds() == 0) {
            return;
        }
        Register left = firstThatStays(register -> held(register).stream()
                .anyMatch(state -> !state.isEmpty()
                        && state.values().stream().allMatch(value -> value.expiresMillis() != Expiry.NEVER_MILLIS)));
        if (left != null) {
            throw new Violation(
                    Promise.SERVES_AGAIN, "Nothing of " + left.key() + " lasts, and this stays: " + held(left));
        }
    }

    private List<Versioned> held(Register register) {
        return cluster.replicas(members.get(0).process().topology(), register.key()).stream()
                .map(node -> node.state(register.key()))
                .toList();
    }

    /** The value may end between two calls, so it can take three to learn the ETag and write. */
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
