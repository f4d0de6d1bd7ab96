package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.PaxosMessage.Accept;
import io.kvorum.paxos.PaxosMessage.Prepare;
import io.kvorum.paxos.Vote;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.quorum.Verdict;
import io.kvorum.quorum.VoteTally;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.paxos.voters.VoteGate;
import io.kvorum.request.Waits;
import io.kvorum.text.ListFormat;
import io.kvorum.version.HybridTimestamp;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * The calls of one {@link Proposer} to the acceptors of its key. Each phase is a future of its votes, which the
 * proposer composes. This class backs off after a failed phase, and gives up at the deadline. Used on the coordinator's loop.
 */
final class AcceptorCalls {
    private final String key;
    private final ReceiptBatch change;
    private final ToIntFunction<QuorumSpec> w;
    private final long deadlineNanos;
    private final ProposerContext context;
    private final ReplicationPorts ports;
    private final String self;

    /** Completes when the proposer has learned a state, or has given up. */
    private final Promise<Proposer.Learned> decision = Promise.promise();

    /** The decision, limited by the deadline; null before {@link #start}. No step runs once it is complete. */
    private Future<Proposer.Learned> result;

    private VoteGate.Electorate electorate;
    private BiConsumer<String, Vote> observer = (node, vote) -> {};
    /** A timestamp that the next ballot must exceed. */
    private HybridTimestamp minBallot;
    /** Counts the phases that have begun or ended, so that late votes of an earlier phase are ignored. */
    private int phase;

    private int failedRounds;
    /** Why the request has not succeeded so far, for the client's error message. */
    private String obstacle = "Too few of the key's replicas answered in time";

    /** The failure of a phase that a later attempt may pass. It never reaches a client, so it has no stack trace. */
    private static final class NoQuorumException extends RuntimeException {
        NoQuorumException() {
            super("Too few acceptors granted the phase", null, false, false);
        }
    }

    AcceptorCalls(
            String key, ReceiptBatch change, ToIntFunction<QuorumSpec> w, long deadlineNanos, ProposerContext context) {
        this.key = key;
        this.change = change;
        this.w = w;
        this.deadlineNanos = deadlineNanos;
        this.context = context;
        this.ports = context.ports();
        this.self = context.settings().self();
    }

    /**
     * Runs the request's first step, and yields what is later passed to {@link #complete}. All phases, and the pauses
     * between rounds, share one deadline.
     */
    Future<Proposer.Learned> start(HybridTimestamp above, Runnable first) {
        minBallot = above;
        result = ports.withDeadline(decision.future(), deadlineNanos, () -> clientFailure(unavailable()));
        guarded(() -> attempt(first));
        return result;
    }

    void complete(Proposer.Learned learned) {
        decision.tryComplete(learned);
    }

    /** Looks up the key's present acceptors, and runs the step if enough of them are up. */
    void attempt(Runnable step) {
        // After a pause of the process, the timer of the retry fires before that of the deadline.
        if (failedRounds > 0 && ports.isOver(deadlineNanos)) {
            giveUp(unavailable());
            return;
        }
        try {
            context.members().clocks().requireTimeForRound();
            electorate = context.voters().of(key);
        } catch (KvorumException none) {
            obstacle = none.getMessage();
            retryLater(step);
            return;
        }
        Quorum quorum = writeQuorum();
        if (quorum.isReachedBy(ports.replicas()::isUp)) {
            step.run();
            return;
        }
        List<String> up = quorum.nodes().stream().filter(ports.replicas()::isUp).toList();
        obstacle = "The request needs "
                + (quorum.isJoint() ? quorum.toString() : quorum.required() + " of the key's replicas")
                + ", but " + (up.isEmpty() ? "none" : "only " + ListFormat.format(up)) + " can be reached";
        giveUp(unavailable());
    }

    VoteGate.Electorate electorate() {
        return electorate;
    }

    String voterList() {
        return electorate.list();
    }

    Quorum writeQuorum() {
        return electorate.layout().quorum(key, w);
    }

    HybridTimestamp nextBallot() {
        return context.ballots().tick(minBallot);
    }

    boolean isFirstRound() {
        return failedRounds == 0;
    }

    /** The observer gets every vote, even one that is too late to count. */
    void observeVotes(BiConsumer<String, Vote> votes) {
        observer = votes;
    }

    /** Passes on the result of these phases. If one of them misses its quorum, {@code retry} runs after a pause. */
    <T> void continueOrRetry(Future<T> phases, Consumer<T> next, Runnable retry) {
        phases.onComplete((value, failure) -> guarded(() -> {
            if (failure == null) {
                next.accept(value);
            } else if (failure instanceof NoQuorumException) {
                retryLater(retry);
            } else {
                decision.tryFail(failure);
            }
        }));
    }

    /** Runs a phase that sends the same message to all acceptors. */
    Future<VoteTally> broadcast(PaxosMessage message, ToIntFunction<QuorumSpec> required) {
        Quorum quorum = electorate.layout().quorum(key, required);
        return runPhase(message, quorum, node -> send(node, message));
    }

    /** Yields the votes once the quorum has granted the message, and fails as soon as waiting for that is futile. */
    Future<VoteTally> runPhase(PaxosMessage message, Quorum quorum, Function<String, Future<Vote>> ask) {
        Promise<VoteTally> granted = Promise.promise();
        collect(quorum, ask, votes -> {
            // After one rejection the others could still promise, but a higher ballot costs less than that wait.
            if (votes.verdict() != Verdict.PENDING || (message instanceof Prepare && votes.isOvertaken())) {
                granted.handle(endPhase(message, votes));
            }
        });
        return granted.future();
    }

    /** Begins a phase: asks each node of the quorum, and calls {@code counted} after each vote until the phase ends. */
    void collect(Quorum quorum, Function<String, Future<Vote>> ask, Consumer<VoteTally> counted) {
        VoteTally votes = new VoteTally(
                quorum,
                ports.clock().wallMillis(),
                context.settings().retention().maxSkewMillis());
        int thisPhase = ++phase;
        change.waitFor(quorum.nodes().contains(self) ? Waits.Cause.DISK : Waits.Cause.PEER);
        for (String node : quorum.nodes()) {
            ask.apply(node).onSuccess(vote -> {
                if (phase == thisPhase) {
                    if (node.equals(self)) {
                        change.waitFor(Waits.Cause.PEER);
                    }
                    guarded(() -> {
                        votes.count(node, vote);
                        counted.accept(votes);
                    });
                }
            });
        }
    }

    /** Sends the message to one acceptor, which may be this node's. A call that fails yields a failed vote. */
    Future<Vote> send(String node, PaxosMessage message) {
        long sentNanos = ports.clock().nanoTime();
        Future<Vote> call = node.equals(self)
                ? context.messageHandler().handle(List.of(message)).map(votes -> votes.get(0))
                : context.paxosPorts()
                        .send(node, message, ports.nanosIn(context.settings().peerTimeoutMillis()));
        return call.transform((response, failure) -> {
            Vote vote = failure == null ? response : Vote.Failed.of(failure);
            context.combining().heard(node, vote, ports.clock().nanoTime() - sentNanos);
            observer.accept(node, vote);
            noteRefusal(node, message, vote);
            if (showsFullReplica(vote)) {
                context.waitQueues().foundFullReplica(key);
            }
            return Future.succeededFuture(vote);
        });
    }

    private static boolean showsFullReplica(Vote vote) {
        return (vote instanceof Vote.State state && state.refusesValues())
                || (vote instanceof Vote.Failed failed && ReplicaFailures.isFull(failed.cause()));
    }

    private void noteRefusal(String node, PaxosMessage message, Vote vote) {
        if (vote instanceof Vote.Rejected rejected) {
            obstacle = "The request was preempted on " + node + " by a newer request for the same key";
            context.ballots().observe(rejected.highestSeen());
        } else if (vote instanceof Vote.Failed failed) {
            String error = String.valueOf(failed.cause().getMessage());
            obstacle = (error.startsWith("Node " + node + " ") ? "" : "The request failed on " + node + ": ") + error;
            // A hint of a PrepareAndAccept would spread a write that no majority may have promised.
            if (message instanceof Accept accept && ReplicaFailures.needsHint(failed.cause()) && !isAlone()) {
                context.hints().add(node, accept.record());
            }
        }
    }

    /** Ends the phase with these votes, which succeeds if they reach its quorum. */
    AsyncResult<VoteTally> endPhase(PaxosMessage message, VoteTally votes) {
        phase++;
        if (votes.verdict() == Verdict.REACHED) {
            return Future.succeededFuture(votes);
        }
        if (!(message instanceof PaxosMessage.Read)) {
            ports.listener().roundEnded(false);
        }
        change.waitFor(votes.isOvertaken() ? Waits.Cause.KEY : Waits.Cause.PEER);
        minBallot = minBallot.max(votes.ballotToExceed());
        return Future.failedFuture(votes.decisiveFailure(ReplicaFailures::isFull)
                .map(this::fullFailure)
                .orElseGet(NoQuorumException::new));
    }

    /** A lone acceptor's first refusal is definite, because no network could have delivered the proposal twice. */
    private Throwable fullFailure(KvorumException full) {
        return isAlone() && isFirstRound() ? full : clientFailure(full);
    }

    private boolean isAlone() {
        return electorate.nodes().equals(List.of(self));
    }

    /** Ends the present round without waiting for its votes. */
    void abandonRound(Runnable retry) {
        phase++;
        ports.listener().roundEnded(false);
        retryLater(retry);
    }

    private void retryLater(Runnable step) {
        Runnable retry = () ->
                change.ready().onComplete(ready -> guarded(() -> attempt(step)), failure -> giveUp(unavailable()));
        ports.scheduler().after(context.backoff().delayMillis(++failedRounds), () -> guarded(retry));
    }

    /** Runs a step unless the request has ended. Its client may have heard that nothing was written. */
    void guarded(Runnable step) {
        try {
            if (!result.isComplete()) {
                step.run();
            }
        } catch (RuntimeException e) {
            decision.tryFail(e);
        }
    }

    private KvorumException unavailable() {
        return new KvorumException(FailureCode.VOTERS_UNAVAILABLE, obstacle);
    }

    private void giveUp(KvorumException why) {
        decision.tryFail(clientFailure(why));
    }

    /** A failure is definite only while no acceptor can have the change. */
    private KvorumException clientFailure(KvorumException why) {
        return change.mayBeWritten() ? new KvorumException(FailureCode.OUTCOME_UNKNOWN, why.getMessage()) : why;
    }
}
