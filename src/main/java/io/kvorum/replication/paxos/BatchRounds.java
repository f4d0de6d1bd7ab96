package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.Retention;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.Waits;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Proposes adds and writes with ids in batches. The writes that wait for a key when its turn comes, and can share a
 * round, get one {@link Proposer}, which runs until the latest of their deadlines. Used on the coordinator's loop.
 */
final class BatchRounds {
    private final ProposerContext context;
    private final ReplicationPorts ports;
    private final LocalRecords local;

    /** What the rounds of one batch have in common. */
    private record Run(
            String key,
            List<PendingWrite> writes,
            QuorumLevel w,
            long deadlineNanos,
            Consumer<ReadAnswer> whenChosen) {}

    BatchRounds(ProposerContext context, LocalRecords local) {
        this.context = context;
        this.ports = context.ports();
        this.local = local;
    }

    /** Answers writes to one key from the same round, in which they keep their order. */
    void write(List<PendingWrite> together) {
        context.queues()
                .inBatch(
                        together.get(0).request().key(),
                        together,
                        writes -> chosen -> run(context.waitQueues().withSuccessor(writes), chosen))
                .onFailure(failure -> together.forEach(write -> write.answer().tryFail(failure)));
    }

    private Proposer proposer(Run run, Change change) {
        return new Proposer(run.key(), change, run.w(), run.deadlineNanos(), context);
    }

    private Future<Void> run(List<PendingWrite> writes, Consumer<ReadAnswer> whenChosen) {
        PendingWrite patient = writes.get(0);
        for (PendingWrite write : writes) {
            patient = write.deadlineNanos() - patient.deadlineNanos() > 0 ? write : patient;
        }
        Run run = new Run(patient.request().key(), writes, patient.request().w(), patient.deadlineNanos(), whenChosen);
        Retention retention = context.settings().retention();
        RateLimitEffects limits = new RateLimitEffects(retention.maxSkewMillis());
        if (patient.hasId()) {
            ReceiptBatch batch =
                    new ReceiptBatch(writes, limits, retention.longestRequestMillis(), () -> mintDots(run));
            boolean hasSuccessor = writes.size() > 1 && !batch.isShared();
            return untilDeadlines(
                    run, batch::expire, own -> hasSuccessor ? handOver(run, batch, own) : propose(run, batch, own));
        }
        ArithmeticBatch batch = new ArithmeticBatch(writes, limits);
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
        return Coordinator.guarded(() -> local.withState(run.key(), run.deadlineNanos(), work))
                .onComplete(ended -> deadlines.forEach(Scheduler.Cancellable::cancel))
                .onFailure(
                        failure -> run.writes().forEach(write -> write.answer().tryFail(failure)));
    }

    private Future<List<Dot>> mintDots(Run run) {
        run.writes().forEach(write -> write.request().waits().waitFor(Waits.Cause.DISK));
        List<Future<Dot>> dots = Stream.generate(() -> context.paxosPorts().mintDot(run.key(), run.deadlineNanos()))
                .limit(run.writes().size())
                .toList();
        return Future.all(dots).map(minted -> minted.list());
    }

    private Future<Void> propose(Run run, ReceiptBatch batch, Versioned own) {
        return batch.ready()
                .compose(minted -> proposer(run, batch).propose(batch.notBefore(), own))
                .map(chosen -> {
                    run.whenChosen().accept(chosen);
                    batch.answer(chosen, ports.clock().wallMillis());
                    return null;
                });
    }

    /** Proposes a release with its successor. Full nodes refuse that but still take a delete, so after a failure the release goes on alone. */
    private Future<Void> handOver(Run run, ReceiptBatch batch, Versioned own) {
        PendingWrite release = run.writes().get(0);
        PendingWrite successor = run.writes().get(1);
        return propose(run, batch, own).recover(together -> {
            successor.answer().tryFail(together);
            if (!release.isOpen() || ports.isOver(release.deadlineNanos())) {
                return Future.failedFuture(together);
            }
            // The outcome is unknown if either failure says so.
            return propose(run, batch, own)
                    .recover(alone -> Future.failedFuture(
                            ReplicaFailures.is(alone, FailureCode.OUTCOME_UNKNOWN) ? alone : together));
        });
    }

    /** The dots are minted first: once the sum is stored, nothing may fail that a response needs. */
    private Future<Void> propose(Run run, ArithmeticBatch batch, Versioned own) {
        return mintDots(run).compose(dots -> {
            batch.begin(dots);
            WriteWithoutId sum = WriteWithoutId.ofAdds(batch);
            return proposer(run, sum)
                    .propose(HybridTimestamp.ZERO, own)
                    .compose(chosen -> ended(run, batch, sum, chosen));
        });
    }

    private Future<Void> ended(Run run, ArithmeticBatch batch, WriteWithoutId sum, ReadAnswer chosen) {
        if (sum.isOutdatedIn(chosen.versioned())) {
            return propose(run, batch, chosen.versioned());
        }
        run.whenChosen().accept(chosen);
        if (sum.standsIn(chosen.versioned())) {
            batch.answerAsProposed(chosen, ports.clock().wallMillis());
        } else {
            batch.answerUnchanged(chosen, ports.clock().wallMillis());
        }
        return Future.succeededFuture();
    }
}
