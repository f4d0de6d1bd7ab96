package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.LargeReads;
import io.kvorum.replication.Layout;
import io.kvorum.replication.PaxosCoordinator;
import io.kvorum.replication.PeerSuspicion;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.RequestFields;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.PreferenceList;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Conditional writes, linearizable reads, and all requests of reserved keys: when each begins, and what its client hears. */
public final class Proposer implements PaxosCoordinator {
    private static final int WAY_BACK_SHARE = 8;

    private final PaxosRound.Shared shared;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Supplier<Layout> layout;
    private final LargeReads largeReads;
    private final BatchRounds batches;
    private final Homes homes;
    private final PeerSuspicion suspicion;
    private final BorrowedTurns turns;
    /** Reads that this node coordinates wait here for each other, so that many of them make one look and one call to the key's home. */
    private final KeyQueues linearizableReads;
    /** The same for plain reads of reserved keys. They wait apart, because a key that is busy here is known to be reserved. */
    private final KeyQueues reservedReads;
    /** Reserved keys whose reads have just waited for each other. They are answered together, so their clients ask again together. */
    private final Set<String> crowded = new HashSet<>();

    Proposer(
            PaxosRound.Shared shared,
            Supplier<Layout> layout,
            LargeReads largeReads,
            PeerSuspicion suspicion,
            BorrowedTurns turns) {
        this.suspicion = suspicion;
        this.turns = turns;
        this.shared = shared;
        this.settings = shared.settings();
        this.ports = shared.ports();
        this.layout = layout;
        this.largeReads = largeReads;
        this.batches = new BatchRounds(shared, turns, this::withMemory);
        this.homes = new Homes(settings.self(), ports);
        this.linearizableReads = new KeyQueues(ports);
        this.reservedReads = new KeyQueues(ports);
    }

    @Override
    public void requirePossible() {
        if (settings.policy() != ConflictPolicy.LWW) {
            throw new KvorumException(
                    FailureCode.NEEDS_LWW,
                    "This request requires conflicts=lww, but the cluster uses conflicts=siblings."
                            + " To avoid losing concurrent updates, write with the \"context\" from a GET");
        }
    }

    /** Rounds are right wherever they run. They queue at one node only so that they do not cross. */
    @Override
    public Future<WriteAnswer> write(WriteRequest request, PreferenceList replicas) {
        request.waits().waitFor(Waits.Cause.PEER);
        // A borrowed turn ends when its lender has the write, and the next round could overtake it at further replicas.
        boolean borrows = replicas.contains(settings.self()) && turns.isPossible() && w(request) <= majority();
        Future<WriteAnswer> answer = request.forwarded() || borrows
                ? writeHere(request)
                : homes.ofWrite(request, replicas).compose(home -> forwardHome(request, home));
        return shared.voters().explaining(request.key(), answer);
    }

    private Future<WriteAnswer> forwardHome(WriteRequest request, String home) {
        if (home.equals(settings.self())) {
            return writeHere(request);
        }
        return homes.forward(home, request)
                .recover(failure -> ReplicaFailures.isForAnother(failure)
                                && !ReplicaFailures.is(failure, FailureCode.OVERLOADED)
                                && ports.millisUntil(request.deadlineNanos()) >= Coordinator.MIN_MILLIS
                        ? writeHere(request)
                        : Future.failedFuture(failure));
    }

    private String home(String key) {
        for (String node : layout.get().ring().replicas(key).nodes()) {
            if (!suspicion.isSilent(node)) {
                return node;
            }
        }
        return settings.self();
    }

    private Future<WriteAnswer> writeHere(WriteRequest request) {
        request.waits().waitFor(Waits.Cause.KEY);
        if (request.isAdd() || request.options().says(RequestFields.ID)) {
            return inBatch(request, null);
        }
        String key = request.key();
        KeyQueues.Work<WriteAnswer> work =
                decided -> withMemory(key, request.deadlineNanos(), own -> propose(request, own, decided));
        return request.isConditional() || request.dependsOnValue()
                ? shared.queues().inTurn(key, request.deadlineNanos(), work)
                : shared.queues()
                        .writePlainly(
                                key, request.deadlineNanos(), w(request), work, later -> replaced(request, later));
    }

    private Future<WriteAnswer> inBatch(WriteRequest request, Sibling sent) {
        return batches.write(request, sent, Math.max(w(request), majority()), deadlineOf(request));
    }

    /** The replicas that must hold the write, by the present layout. */
    private int w(WriteRequest request) {
        return Layout.required(request.w(), QuorumSpec::w)
                .applyAsInt(layout.get().spec());
    }

    private int majority() {
        return layout.get().spec().majority();
    }

    /** Dots are minted in turn: a later one of this actor would cover those that still wait. */
    private Future<WriteAnswer> propose(WriteRequest request, Versioned own, Consumer<ReadAnswer> whenDecided) {
        request.waits().waitFor(Waits.Cause.DISK);
        return shared.rounds()
                .mintDot(request.key(), request.deadlineNanos())
                .compose(dot -> write(request, Proposal.of(request, dot), seen(request), own, whenDecided));
    }

    /** The answer to a write that took effect just before the one that made this state. It gets an ETag that no replica ever holds. */
    private Future<WriteAnswer> replaced(WriteRequest request, ReadAnswer later) {
        HybridTimestamp round = later.versioned().maxTimestamp();
        return shared.rounds().mintDot(request.key(), request.deadlineNanos()).map(dot -> {
            Versioned state =
                    Proposal.of(request, dot).replacedAt(round, ports.clock().wallMillis());
            return new WriteAnswer(request.key(), state, round, later.quorumResult());
        });
    }

    private static HybridTimestamp seen(WriteRequest request) {
        return request.context() == null
                ? HybridTimestamp.ZERO
                : request.context().timestamp();
    }

    @Override
    public Future<WriteAnswer> finish(WriteRequest request, Sibling sent) {
        request.waits().waitFor(Waits.Cause.KEY);
        Future<WriteAnswer> finished = request.options().says(RequestFields.ID)
                ? inBatch(request, sent)
                : inTurn(
                        request.key(),
                        request.deadlineNanos(),
                        own -> write(request, Proposal.ofSent(request, sent), sent.timestamp(), own, decided -> {}));
        return shared.voters()
                .explaining(request.key(), finished)
                .recover(failure -> Future.failedFuture(
                        ReplicaFailures.is(failure, FailureCode.OUTCOME_UNKNOWN)
                                ? failure
                                : new KvorumException(
                                        FailureCode.OUTCOME_UNKNOWN, String.valueOf(failure.getMessage()))));
    }

    private Future<WriteAnswer> write(
            WriteRequest request,
            Proposal proposal,
            HybridTimestamp above,
            Versioned own,
            Consumer<ReadAnswer> whenDecided) {
        return turns.run(
                        new BorrowedTurns.Write(
                                request.key(), proposal, request.w(), deadlineOf(request), above, request.forwarded()),
                        own)
                .compose(decided -> {
                    if (proposal.isOutdatedIn(decided.versioned())) {
                        return propose(request, decided.versioned(), whenDecided);
                    }
                    whenDecided.accept(decided);
                    return Future.succeededFuture(answer(request, proposal, decided));
                });
    }

    /** @throws KvorumException when the key stays as it was */
    private WriteAnswer answer(WriteRequest request, Proposal proposal, ReadAnswer decided) {
        Versioned state = decided.versioned();
        if (!proposal.standsIn(state)) {
            throw Effects.refusal(request, decided, ports.clock().wallMillis());
        }
        return new WriteAnswer(request.key(), proposal.shown(state), state.maxTimestamp(), decided.quorumResult());
    }

    /** A node that forwarded the write must hear in time that nothing was written, or it has to call the outcome unknown. */
    private long deadlineOf(WriteRequest request) {
        long wayBack = request.forwarded() ? ports.millisUntil(request.deadlineNanos()) / WAY_BACK_SHARE : 0;
        return request.deadlineNanos() - TimeUnit.MILLISECONDS.toNanos(wayBack);
    }

    @Override
    public Future<ReadAnswer> read(String key, long deadlineNanos) {
        Future<ReadAnswer> answer =
                linearizableReads.read(key, deadlineNanos, () -> readOnce(key, PaxosRound::look, deadlineNanos));
        return shared.voters().explaining(key, answer);
    }

    @Override
    public Future<ReadAnswer> readReserved(String key, long deadlineNanos) {
        if (reservedReads.isBusy(key) && crowded.add(key)) {
            ports.scheduler().after(BorrowedTurns.BUSY_MILLIS, () -> crowded.remove(key));
        }
        Future<ReadAnswer> answer =
                reservedReads.read(key, deadlineNanos, () -> readOnce(key, PaxosRound::lookAndRepair, deadlineNanos));
        return shared.voters().explaining(key, answer);
    }

    @Override
    public boolean isBeingReadAsReserved(String key) {
        return reservedReads.isBusy(key) || crowded.contains(key);
    }

    /**
     * Replicas mostly differ because a write is under way. A round from here would cross that write, so the read
     * then queues behind it.
     */
    private Future<ReadAnswer> readOnce(String key, Function<PaxosRound, Future<ReadAnswer>> look, long deadlineNanos) {
        String home = home(key);
        return withMemory(
                        key,
                        deadlineNanos,
                        own -> isInRound(own)
                                ? Future.<ReadAnswer>succeededFuture()
                                : look.apply(reading(key, deadlineNanos)))
                .compose(settled -> {
                    if (settled != null) {
                        return Future.succeededFuture(settled);
                    }
                    if (home.equals(settings.self())) {
                        return readHere(key, deadlineNanos);
                    }
                    long halfTime = ports.nanosIn(ports.millisUntil(deadlineNanos) / 2);
                    return suspicion
                            .unlessSilent(home, shared.rounds().forwardRead(home, key, halfTime))
                            .transform((told, failure) -> {
                                if (failure != null) {
                                    return readHere(key, deadlineNanos);
                                }
                                return told.map(Future::succeededFuture)
                                        .orElseGet(() -> readOnce(key, look, deadlineNanos));
                            });
                });
    }

    /** Whether this node has promised a round that has not written yet. A look would only find that out again. */
    private static boolean isInRound(Versioned own) {
        return own.promised().compareTo(own.maxTimestamp()) > 0;
    }

    /** Reads linearizably for another node, which found the replicas unsettled. */
    public Future<ReadAnswer> readForwarded(String key, long deadlineNanos) {
        requirePossible();
        return readHere(key, deadlineNanos);
    }

    /** Reads linearizably, in turn with the writes that this node coordinates. */
    private Future<ReadAnswer> readHere(String key, long deadlineNanos) {
        Supplier<Future<ReadAnswer>> inOwnTurn = () -> withMemory(
                key, deadlineNanos, own -> reading(key, deadlineNanos).run(HybridTimestamp.ZERO, true));
        if (!shared.queues().isBusy(key)) {
            return shared.queues().read(key, deadlineNanos, inOwnTurn);
        }
        return withMemory(key, deadlineNanos, own -> reading(key, deadlineNanos).peek())
                .compose(seen -> shared.queues().read(key, deadlineNanos, seen, inOwnTurn));
    }

    /** Has a round write what stands, even if a majority agrees: the others may have promised more. */
    public Future<ReadAnswer> rewrite(String key) {
        long deadlineNanos = ports.nanosIn(2 * settings.peerTimeoutMillis());
        return inTurn(key, deadlineNanos, own -> reading(key, deadlineNanos).run(HybridTimestamp.ZERO, false));
    }

    private PaxosRound reading(String key, long deadlineNanos) {
        return new PaxosRound(key, Proposal.unchanged(), QuorumLevel.QUORUM, deadlineNanos, shared);
    }

    private <T> Future<T> inTurn(String key, long deadlineNanos, Function<Versioned, Future<T>> work) {
        return shared.queues().inTurn(key, deadlineNanos, decided -> withMemory(key, deadlineNanos, work));
    }

    /** Every vote brings a record, so large ones wait as plain reads do. The work is given this node's own state, as a guess. */
    private <T> Future<T> withMemory(String key, long deadlineNanos, Function<Versioned, Future<T>> work) {
        return ports.replicas()
                .look(key, Record.SMALL_BYTES, false, deadlineNanos)
                .otherwise(Replicas.Look.UNKNOWN)
                .compose(look -> {
                    Versioned own = look.record() == null
                            ? Versioned.empty()
                            : look.record().versioned();
                    shared.time().observe(own.latest());
                    return look.heldBack() == 0
                            ? work.apply(own)
                            : memory(look.heldBack(), deadlineNanos)
                                    .compose(taken -> Coordinator.guarded(() -> work.apply(own))
                                            .onComplete(ended -> largeReads.leave(taken)));
                });
    }

    private Future<Long> memory(long lineBytes, long deadlineNanos) {
        LargeReads.Turn turn = largeReads.enter(lineBytes);
        Promise<Long> taken = Promise.promise();
        Scheduler.Cancellable alarm = ports.scheduler().after(ports.millisUntil(deadlineNanos), () -> {
            largeReads.forget(turn);
            taken.fail(LargeReads.tooLate(lineBytes));
        });
        turn.come().onSuccess(bytes -> {
            alarm.cancel();
            ports.scheduler().soon(() -> taken.complete(bytes));
        });
        return taken.future();
    }
}
