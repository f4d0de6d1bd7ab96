package io.kvorum.replication.paxos;

import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs the rounds of adds and of writes with ids. Those that wait for a key when its turn comes, and can share a round, go together for as
 * long as the most patient of them waits.
 */
final class BatchRounds {
    private final PaxosRound.Shared shared;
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
            List<PendingWrite> writes,
            QuorumLevel w,
            long deadlineNanos,
            Consumer<ReadAnswer> whenDecided) {
        BorrowedTurns.Write of(Change change, HybridTimestamp above) {
            boolean forwarded =
                    writes.stream().allMatch(write -> write.request().forwarded());
            return new BorrowedTurns.Write(key, change, w, deadlineNanos, above, forwarded);
        }
    }

    BatchRounds(PaxosRound.Shared shared, BorrowedTurns turns, Memory memory) {
        this.turns = turns;
        this.shared = shared;
        this.ports = shared.ports();
        this.memory = memory;
    }

    /** The parameters are those of {@link PendingWrite}. */
    Future<WriteAnswer> write(WriteRequest request, Sibling sent, int w, long deadlineNanos) {
        PendingWrite write = new PendingWrite(request, sent, w, deadlineNanos, Promise.promise());
        shared.queues()
                .inBatch(request.key(), write, writes -> decided -> run(writes, decided))
                .onFailure(write.answer()::tryFail);
        return write.answer().future();
    }

    private Future<Void> run(List<PendingWrite> writes, Consumer<ReadAnswer> whenDecided) {
        PendingWrite patient = writes.get(0);
        for (PendingWrite write : writes) {
            patient = write.deadlineNanos() - patient.deadlineNanos() > 0 ? write : patient;
        }
        Run run = new Run(patient.request().key(), writes, patient.request().w(), patient.deadlineNanos(), whenDecided);
        if (patient.hasId()) {
            ReceiptBatch batch =
                    new ReceiptBatch(writes, shared.settings().retention().longestRequestMillis(), () -> mintDots(run));
            return untilDeadlines(run, batch::expire, own -> propose(run, batch, own));
        }
        AddBatch batch = new AddBatch(writes);
        return untilDeadlines(run, batch::expire, own -> propose(run, batch, own));
    }

    private Future<Void> untilDeadlines(
            Run run, Consumer<PendingWrite> expire, Function<Versioned, Future<Void>> work) {
        List<Scheduler.Cancellable> deadlines = new ArrayList<>();
        for (PendingWrite write : run.writes()) {
            if (write.deadlineNanos() != run.deadlineNanos()) {
                deadlines.add(
                        ports.scheduler().after(ports.millisUntil(write.deadlineNanos()), () -> expire.accept(write)));
            }
        }
        return Coordinator.guarded(() -> memory.with(run.key(), run.deadlineNanos(), work))
                .onComplete(ended -> deadlines.forEach(Scheduler.Cancellable::cancel))
                .onFailure(
                        failure -> run.writes().forEach(write -> write.answer().tryFail(failure)));
    }

    private Future<List<Dot>> mintDots(Run run) {
        run.writes().forEach(write -> write.request().waits().waitFor(Waits.Cause.DISK));
        List<Future<Dot>> dots = Stream.generate(() -> shared.rounds().mintDot(run.key(), run.deadlineNanos()))
                .limit(run.writes().size())
                .toList();
        return Future.all(dots).map(minted -> minted.list());
    }

    private Future<Void> propose(Run run, ReceiptBatch batch, Versioned own) {
        return batch.ready()
                .compose(minted -> turns.run(run.of(batch, batch.notBefore()), own))
                .map(decided -> {
                    run.whenDecided().accept(decided);
                    batch.answer(decided, ports.clock().wallMillis());
                    return null;
                });
    }

    /** The dots are minted first: once the sum is stored, nothing may fail that an answer needs. */
    private Future<Void> propose(Run run, AddBatch batch, Versioned own) {
        return mintDots(run).compose(dots -> {
            batch.begin(dots);
            Proposal proposal = Proposal.ofAdds(batch);
            return turns.run(run.of(proposal, HybridTimestamp.ZERO), own)
                    .compose(decided -> ended(run, batch, proposal, decided));
        });
    }

    private Future<Void> ended(Run run, AddBatch batch, Proposal proposal, ReadAnswer decided) {
        if (proposal.isOutdatedIn(decided.versioned())) {
            return propose(run, batch, decided.versioned());
        }
        run.whenDecided().accept(decided);
        if (proposal.standsIn(decided.versioned())) {
            batch.answerAsProposed(decided, ports.clock().wallMillis());
        } else {
            batch.refuseAll(decided, ports.clock().wallMillis());
        }
        return Future.succeededFuture();
    }
}
