package io.kvorum.replication.paxos;

import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs the rounds of adds: all that wait for a key when its turn comes go together, for as long as the most patient of them waits. */
final class AddRounds {
    private final RoundCoordination.Shared shared;
    private final ReplicationPorts ports;
    private final BorrowedTurns turns;
    private final Memory memory;

    /** Begins work when there is memory for the key's record, and gives it this node's own state of the key. */
    @FunctionalInterface
    interface Memory {
        Future<Void> with(String key, long deadlineNanos, Function<Versioned, Future<Void>> work);
    }

    /** What the rounds of one batch have in common. */
    private record Run(
            String key,
            AddBatch batch,
            QuorumLevel w,
            long deadlineNanos,
            boolean forwarded,
            Consumer<ReadAnswer> whenDecided) {}

    AddRounds(RoundCoordination.Shared shared, BorrowedTurns turns, Memory memory) {
        this.turns = turns;
        this.shared = shared;
        this.ports = shared.ports();
        this.memory = memory;
    }

    /** @param w replicas that must hold the sum */
    Future<WriteAnswer> add(WriteRequest request, int w, long deadlineNanos) {
        PendingAdd add = new PendingAdd(request, w, deadlineNanos, Promise.promise());
        shared.queues()
                .add(request.key(), add, adds -> decided -> run(adds, decided))
                .onFailure(add.answer()::tryFail);
        return add.answer().future();
    }

    private Future<Void> run(List<PendingAdd> adds, Consumer<ReadAnswer> whenDecided) {
        PendingAdd patient = adds.get(0);
        for (PendingAdd add : adds) {
            patient = add.deadlineNanos() - patient.deadlineNanos() > 0 ? add : patient;
        }
        AddBatch batch = new AddBatch(adds);
        boolean forwarded = adds.stream().allMatch(add -> add.request().forwarded());
        Run run = new Run(
                patient.request().key(), batch, patient.request().w(), patient.deadlineNanos(), forwarded, whenDecided);
        List<Scheduler.Cancellable> deadlines = new ArrayList<>();
        for (PendingAdd add : adds) {
            if (add.deadlineNanos() != run.deadlineNanos()) {
                deadlines.add(ports.scheduler().after(ports.millisUntil(add.deadlineNanos()), () -> batch.expire(add)));
            }
        }
        return Coordinator.guarded(() -> memory.with(run.key(), run.deadlineNanos(), own -> propose(run, own)))
                .onComplete(ended -> deadlines.forEach(Scheduler.Cancellable::cancel))
                .onFailure(batch::fail);
    }

    /** The dots are minted first: once the sum is stored, nothing may fail that an answer needs. */
    private Future<Void> propose(Run run, Versioned own) {
        List<Future<Dot>> dots = Stream.generate(() -> shared.rounds().mintDot(run.key(), run.deadlineNanos()))
                .limit(run.batch().size())
                .toList();
        return Future.all(dots).compose(minted -> {
            run.batch().begin(minted.list());
            Proposal proposal = Proposal.ofAdds(run.batch());
            BorrowedTurns.Write write = new BorrowedTurns.Write(
                    run.key(), proposal, run.w(), run.deadlineNanos(), HybridTimestamp.ZERO, run.forwarded());
            return turns.run(write, own).compose(decided -> ended(run, proposal, decided));
        });
    }

    private Future<Void> ended(Run run, Proposal proposal, ReadAnswer decided) {
        if (proposal.isOutdatedIn(decided.versioned())) {
            return propose(run, decided.versioned());
        }
        run.whenDecided().accept(decided);
        answer(run.batch(), proposal, decided);
        return Future.succeededFuture();
    }

    private void answer(AddBatch batch, Proposal proposal, ReadAnswer decided) {
        if (proposal.standsIn(decided.versioned())) {
            batch.answerAsProposed(decided, ports.clock().wallMillis());
        } else {
            batch.refuseAll(decided, ports.clock().wallMillis());
        }
    }
}
