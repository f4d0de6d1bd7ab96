package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.replication.Layout;
import io.kvorum.replication.PeerSuspicion;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.Waits;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Level;
import io.kvorum.version.Record;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Runs the rounds of a write that has this node's turn of its key. A replica that is not the key's home borrows the turn there first. It
 * does not forward the write: a forwarded write is stuck when the home freezes, while a wait for the turn can be given up.
 *
 * <ul>
 *   <li>An idle key's turn is borrowed with the round's first step, which costs no call of its own. A write with an id skips
 *       this, because it would wait for the home's disk, and a crossed round cannot harm it.
 *   <li>For a busy key, the replica queues at the home.
 *   <li>A write that will probably change nothing needs no turn. A linearizable read shows whether it does.
 * </ul>
 *
 * <p>Used on the coordinator's loop.
 */
final class BorrowedTurns {
    /** A key that had a round so lately will probably have another one now. */
    static final long BUSY_MILLIS = 100;

    private final PaxosRound.Shared shared;
    private final ReplicationPorts ports;
    private final Supplier<Layout> layout;
    private final PeerSuspicion suspicion;
    /** The keys of which a round runs here in a borrowed turn. */
    private final Set<String> inUse = new HashSet<>();

    /**
     * What the rounds of one write have in common.
     *
     * @param w null for the layout's W
     * @param above what the first round's timestamp exceeds
     * @param forwarded whether another node has taken this one for the home. No turn is borrowed then
     */
    record Write(
            String key, Change proposal, QuorumLevel w, long deadlineNanos, HybridTimestamp above, boolean forwarded) {}

    BorrowedTurns(PaxosRound.Shared shared, Supplier<Layout> layout, PeerSuspicion suspicion) {
        this.shared = shared;
        this.ports = shared.ports();
        this.layout = layout;
        this.suspicion = suspicion;
    }

    /** Whether all members know how to lend the turn of a busy key. */
    boolean isPossible() {
        return shared.members().levels().isReached(Level.PROMISE_FLOOR);
    }

    boolean isInUse(String key) {
        return inUse.contains(key);
    }

    /** Asks the key's other replicas whether one uses a borrowed turn. Never fails. An earlier build cannot be asked, so it may. */
    Future<Boolean> isInUseElsewhere(String key) {
        if (!isPossible()) {
            return Future.succeededFuture(true);
        }
        List<Future<Boolean>> answers = layout.get().ring().replicas(key).nodes().stream()
                .filter(node -> !node.equals(shared.settings().self()) && !suspicion.isSilent(node))
                .map(node -> suspicion
                        .unlessSilent(node, shared.rounds().usesTurn(node, key))
                        .map(told -> told.orElse(false))
                        .otherwise(false))
                .toList();
        return Future.all(answers).map(all -> answers.stream().anyMatch(Future::result));
    }

    /**
     * Yields the state that a majority holds in the end, with the proposal or without.
     *
     * @param own this node's state of the key, as a guess
     */
    Future<ReadAnswer> run(Write write, Versioned own) {
        boolean changes = write.proposal().changes(own.last());
        boolean busy = ports.clock().wallMillis() - own.promised().millis() < BUSY_MILLIS;
        boolean needsNoTurn = write.forwarded() || (!busy && write.proposal().hasReceipts());
        List<String> lenders = needsNoTurn ? List.of() : answering(replicasAhead(write.key()), busy);
        if (lenders.isEmpty() && !needsNoTurn && busy && mayCrossLoanOfSickHome(write)) {
            return whenUnused(write).compose(unused -> afterWait(write));
        }
        if (lenders.isEmpty()) {
            return changes && !ReservedKeys.holdsPlainWrite(own)
                    ? rounds(write).runCombining(write.above())
                    : rounds(write).run(write.above(), !changes);
        }
        if (changes) {
            return inTurn(write, lenders, busy);
        }
        return read(write, lenders.get(0))
                .compose(state -> state != null ? Future.succeededFuture(state) : inTurn(write, lenders, busy));
    }

    /** A sick or stopping home still lends the turn to replicas that have not heard so. Only a receipt makes a crossing harmless. */
    private boolean mayCrossLoanOfSickHome(Write write) {
        return !write.proposal().hasReceipts()
                && replicasAhead(write.key()).stream().anyMatch(ports.replicas()::isSick);
    }

    /** The replicas that come before this node. A node borrows only from these, so that no two wait for each other. */
    private List<String> replicasAhead(String key) {
        List<String> replicas = layout.get().ring().replicas(key).nodes();
        int own = replicas.indexOf(shared.settings().self());
        return own > 0 && isPossible() ? replicas.subList(0, own) : List.of();
    }

    /** The nodes from the first one on that is worth asking. */
    private List<String> answering(List<String> nodes, boolean busy) {
        int first = 0;
        while (first < nodes.size()
                && (suspicion.isSilent(nodes.get(first))
                        || ports.replicas().isSick(nodes.get(first))
                        || (!busy && ports.replicas().suspects(nodes.get(first))))) {
            first++;
        }
        return nodes.subList(first, nodes.size());
    }

    /** Yields a state that the write leaves as it is; null when it takes a round to know. */
    private Future<ReadAnswer> read(Write write, String home) {
        return rounds(write).look().compose(settled -> {
            if (settled != null) {
                return Future.succeededFuture(settled);
            }
            long halfTime = ports.nanosIn(ports.millisUntil(write.deadlineNanos()) / 2);
            return suspicion
                    .unlessSilent(home, shared.rounds().forwardRead(home, write.key(), halfTime))
                    .map(told -> told.filter(state ->
                                    !write.proposal().changes(state.versioned().last()))
                            .orElse(null))
                    .otherwiseEmpty();
        });
    }

    private Future<ReadAnswer> inTurn(Write write, List<String> candidates, boolean busy) {
        List<String> lenders = answering(candidates, busy);
        if (lenders.isEmpty()) {
            return rounds(write).run(write.above(), false);
        }
        String home = lenders.get(0);
        List<String> others = lenders.subList(1, lenders.size());
        if (busy) {
            return queueAt(home, write, others);
        }
        return using(write, rounds(write).runInTurnOf(home, write.above())).compose(decided -> {
            if (decided != null) {
                return Future.succeededFuture(decided);
            }
            return ports.replicas().suspects(home) ? inTurn(write, others, false) : inTurn(write, lenders, true);
        });
    }

    /** @param others lend the turn if the home does not */
    private Future<ReadAnswer> queueAt(String home, Write write, List<String> others) {
        write.proposal().waitFor(Waits.Cause.KEY);
        Future<Void> lent = shared.rounds().borrowTurn(home, write.key(), write.deadlineNanos());
        return suspicion.unlessSilent(home, lent.map(home)).transform((lender, failure) -> {
            if (failure == null && lender.isPresent()) {
                return using(write, afterWait(write));
            }
            if (failure != null && ReplicaFailures.is(failure, FailureCode.OVERLOADED)) {
                return Future.failedFuture(failure);
            }
            if (!answering(others, true).isEmpty()) {
                return inTurn(write, others, true);
            }
            return whenUnused(write).compose(unused -> afterWait(write));
        });
    }

    /** A home that is gone may have lent the turn to a third replica, whose round must not be crossed. The write keeps half its time. */
    private Future<Void> whenUnused(Write write) {
        Promise<Void> over = Promise.promise();
        Scheduler.Cancellable halfTime =
                ports.scheduler().after(ports.millisUntil(write.deadlineNanos()) / 2, over::tryComplete);
        askUntilUnused(write.key(), over);
        return over.future().andThen(ended -> halfTime.cancel());
    }

    private void askUntilUnused(String key, Promise<Void> over) {
        isInUseElsewhere(key).onSuccess(used -> {
            if (used && !over.future().isComplete()) {
                ports.scheduler().after(PeerSuspicion.RECHECK_MILLIS, () -> askUntilUnused(key, over));
            } else {
                over.tryComplete();
            }
        });
    }

    /** Runs the rounds above the last one seen here. Other nodes had their turns meanwhile, and their clocks may be ahead. */
    private Future<ReadAnswer> afterWait(Write write) {
        return ports.replicas()
                .look(write.key(), Record.SMALL_BYTES, false, write.deadlineNanos())
                .andThen((look, failure) -> {
                    if (failure == null && look.record() != null) {
                        shared.time().observe(look.record().versioned().latest());
                    }
                })
                .transform(looked -> rounds(write).run(write.above(), false));
    }

    private Future<ReadAnswer> using(Write write, Future<ReadAnswer> rounds) {
        inUse.add(write.key());
        return rounds.andThen(ended -> inUse.remove(write.key()));
    }

    private PaxosRound rounds(Write write) {
        return new PaxosRound(write.key(), write.proposal(), write.w(), write.deadlineNanos(), shared);
    }
}
