package io.kvorum.replication.paxos;

import io.kvorum.cluster.Backoff;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.quorum.Step;
import io.kvorum.quorum.Verdict;
import io.kvorum.quorum.Vote;
import io.kvorum.quorum.VoteTally;
import io.kvorum.replication.Hints;
import io.kvorum.replication.Layout;
import io.kvorum.replication.PeerSuspicion;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.ReplicationSettings;
import io.kvorum.replication.members.Members;
import io.kvorum.replication.paxos.voters.VoteGate;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.Waits;
import io.kvorum.text.ListFormat;
import io.kvorum.version.Base;
import io.kvorum.version.HybridClock;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Level;
import io.kvorum.version.Receipts;
import io.kvorum.version.Record;
import io.kvorum.version.ReservedKeys;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** One request that goes by rounds: its steps and their retries, until the deadline. */
final class PaxosRound {
    private final String key;
    private final Change proposal;
    private final ToIntFunction<QuorumSpec> w;
    private final long deadlineNanos;
    private final Shared shared;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Promise<ReadAnswer> answer = Promise.promise();

    private VoteGate.Electorate electorate;
    private HybridTimestamp floor = HybridTimestamp.ZERO;
    /** Of the step whose votes count; null between steps. */
    private VoteTally tally;
    /** The node whose turn the first round borrows, until it has promised; else null. */
    private String lender;

    private Scheduler.Cancellable silenceCheck = () -> {};

    /** Null but for the look of a plain read. */
    private LookRepair repair;

    private int failedRounds;
    private String obstacle = "Too few of the key's replicas answered in time";

    /**
     * What all rounds of one coordinator have in common.
     *
     * @param queues where the requests of each key wait for their turn at this node
     * @param pauses how long to wait after so many rounds of one request have failed
     */
    record Shared(
            ReplicationSettings settings,
            ReplicationPorts ports,
            PaxosPorts rounds,
            Members members,
            VoteGate voters,
            LocalAcceptor acceptor,
            KeyQueues queues,
            Combining combining,
            Hints hints,
            HybridClock time,
            Backoff pauses) {
        /** Asks one replica, this node's own included. */
        Future<Vote> vote(String node, Step step, long deadlineNanos) {
            return node.equals(settings.self())
                    ? acceptor.cast(List.of(step)).map(votes -> votes.get(0))
                    : rounds.vote(node, step, deadlineNanos);
        }
    }

    /** @param w replicas that must hold a change, if that is more than a majority; null for the layout's W */
    PaxosRound(String key, Change proposal, QuorumLevel w, long deadlineNanos, Shared shared) {
        this.key = key;
        this.proposal = proposal;
        ToIntFunction<QuorumSpec> asked = Layout.required(w, QuorumSpec::w);
        this.w = spec -> Math.max(asked.applyAsInt(spec), spec.majority());
        this.deadlineNanos = deadlineNanos;
        this.shared = shared;
        this.settings = shared.settings();
        this.ports = shared.ports();
    }

    /** Yields the state on which a majority has settled; null when it takes a round to know. */
    Future<ReadAnswer> look() {
        return start(() -> look(() -> answer.tryComplete(null)));
    }

    /** As {@link #look}, for a plain read, which also repairs stale replicas. */
    Future<ReadAnswer> lookAndRepair() {
        return start(() -> {
            repair = new LookRepair(key, electorate.nodes(), settings, ports);
            look(() -> answer.tryComplete(null));
        });
    }

    /** Yields the join of what a majority holds, settled or not. No client may be told that. */
    Future<Versioned> peek() {
        return start(this::peekOnce).map(ReadAnswer::versioned);
    }

    private void peekOnce() {
        ask(
                Step.read(electorate.list(), key),
                QuorumSpec::majority,
                this::peekOnce,
                votes -> end(votes.merged(), votes));
    }

    /**
     * Yields the state that a majority holds in the end, with the proposal or without.
     *
     * @param above what the first round's timestamp exceeds
     * @param looksFirst whether the key will probably stay as it is, which a look shows without a round
     */
    Future<ReadAnswer> run(HybridTimestamp above, boolean looksFirst) {
        floor = above;
        return start(looksFirst ? () -> look(() -> attempt(this::reserve)) : this::reserve);
    }

    /** As {@link #run}, if the first round gets the key's turn from that node; else it yields null, and has written nothing. */
    Future<ReadAnswer> runInTurnOf(String home, HybridTimestamp above) {
        lender = home;
        return run(above, false);
    }

    /** As {@link #run}, for a write that will probably change the key. Its first round takes one round trip if {@link Combining} agrees. */
    Future<ReadAnswer> runCombining(HybridTimestamp above) {
        floor = above;
        return start(() -> {
            if (failedRounds == 0
                    && !proposal.mayBeWritten()
                    && shared.combining().suits(key, proposal, electorate)) {
                reserveHere();
            } else {
                reserve();
            }
        });
    }

    private Future<ReadAnswer> start(Runnable first) {
        Scheduler.Cancellable deadline =
                ports.scheduler().after(ports.millisUntil(deadlineNanos), () -> giveUp(unavailable()));
        guarded(() -> attempt(first));
        return answer.future().onComplete(ended -> {
            deadline.cancel();
            silenceCheck.cancel();
        });
    }

    private void attempt(Runnable step) {
        // After a pause of the process, the timer of the retry comes before that of the deadline.
        if (failedRounds > 0 && ports.isOver(deadlineNanos)) {
            giveUp(unavailable());
            return;
        }
        try {
            shared.members().clocks().requireTimeForRound();
            electorate = shared.voters().of(key);
        } catch (KvorumException none) {
            obstacle = none.getMessage();
            again(step);
            return;
        }
        Quorum quorum = electorate.layout().quorum(key, w);
        if (lender != null && quorum.isJoint()) {
            // A round in a borrowed turn asks the fewest replicas, which a joint quorum does not allow.
            answer.tryComplete(null);
        } else if (!quorum.isMetBy(ports.replicas()::isUp)) {
            List<String> up =
                    quorum.nodes().stream().filter(ports.replicas()::isUp).toList();
            obstacle = "The request needs "
                    + (quorum.isJoint() ? quorum.toString() : quorum.required() + " of the key's replicas")
                    + ", but " + (up.isEmpty() ? "none" : "only " + ListFormat.format(up)) + " can be reached";
            giveUp(unavailable());
        } else {
            step.run();
        }
    }

    private void look(Runnable unsettled) {
        ask(Step.read(electorate.list(), key), QuorumSpec::majority, () -> look(unsettled), votes -> {
            if (votes.isSettled()
                    && outlastsChanges(votes.merged())
                    && !proposal.changes(votes.merged().last())) {
                end(votes.merged(), votes);
            } else {
                shared.time().observe(votes.merged().latest());
                unsettled.run();
            }
        });
    }

    /** A new replica is sure to receive a record without a promise only if W replicas hold it, which may be more than were asked. */
    private boolean outlastsChanges(Versioned held) {
        Layout layout = electorate.layout();
        return held.isReserved()
                || held.isEmpty()
                || (isWMetByMajority(layout) && (!layout.isMoving() || isWMetByMajority(layout.next())));
    }

    private static boolean isWMetByMajority(Layout layout) {
        return layout.spec().w() <= layout.spec().majority();
    }

    private void reserve() {
        HybridTimestamp round = shared.time().tick(floor);
        ask(
                Step.prepare(electorate.list(), key, round),
                QuorumSpec::majority,
                this::reserve,
                votes -> write(next(votes, round)));
    }

    private Versioned next(VoteTally votes, HybridTimestamp round) {
        Versioned found = votes.merged();
        Versioned next = proposal.next(found, round, votes.nowMillis(), votes.promiseFloorMillis());
        if (!proposal.hasReceipts() && shared.members().levels().isReached(Level.RETRYABLE_WRITES)) {
            next = Receipts.of(found, votes.promiseFloorMillis())
                    .attachTo(next, votes.nowMillis() - settings.retention().longestRequestMillis());
        }
        // From this level on reserved keys are purged early, so a round notes whether its key had plain writes.
        return shared.members().levels().isReached(Level.PROMISE_FLOOR)
                ? ReservedKeys.withPlainUntil(next, proposal.plainUntilMillis(found))
                : next;
    }

    private void write(Versioned next) {
        lender = null;
        silenceCheck.cancel();
        ToIntFunction<QuorumSpec> required = proposal.standsIn(next) ? w : QuorumSpec::majority;
        ask(
                Step.accept(electorate.list(), Record.of(key, next)),
                required,
                this::reserve,
                votes -> written(next, votes));
    }

    /** This node's promise is on disk before a combined step leaves, so the promise of any other replica completes a majority. */
    private void reserveHere() {
        HybridTimestamp round = shared.time().tick(floor);
        limitWait();
        Step step = Step.prepare(electorate.list(), key, round);
        collect(new Quorum(List.of(settings.self()), 1), node -> send(node, step), own -> {
            Base base = own.verdict() == Verdict.MET ? Base.of(own.merged(), own.nowMillis()) : null;
            if (base != null
                    && proposal.changes(own.merged().shownAt(own.nowMillis()).last())) {
                writeCombined(next(own, round), base);
            } else {
                startOver();
            }
        });
    }

    /** The first yes shows that a majority has promised. Only then do this node and any replica that refused get the write as usual. */
    private void writeCombined(Versioned next, Base base) {
        silenceCheck.cancel();
        Step write = Step.accept(electorate.list(), Record.of(key, next));
        Step combined = Step.combined(electorate.list(), write.record(), base);
        Quorum quorum = electorate.layout().quorum(key, w);
        Promise<Void> promised = Promise.promise();
        List<String> waiting = new ArrayList<>();
        Function<String, Future<Vote>> oncePromised = node -> {
            waiting.add(node);
            proposal.waitFor(Waits.Cause.PEER);
            if (waiting.size() == quorum.nodes().size() && failedRounds == 0) {
                startOver();
            } else if (!node.equals(settings.self()) && !promised.future().isComplete() && failedRounds == 0) {
                guarded(this::limitWait);
            }
            return promised.future().compose(now -> send(node, write));
        };
        Function<String, Future<Vote>> atOnce = node -> send(node, combined).compose(vote -> {
            if (!vote.isYes()) {
                return oncePromised.apply(node);
            }
            silenceCheck.cancel();
            promised.tryComplete();
            return Future.succeededFuture(vote);
        });
        Promise<Vote> own = Promise.promise();
        collect(
                quorum,
                node -> node.equals(settings.self())
                        ? oncePromised.apply(node).onSuccess(own::complete)
                        : atOnce.apply(node),
                votes -> judge(write, votes, this::reserve, met -> {
                    keepTurnUntil(own.future());
                    written(next, met);
                }));
    }

    /**
     * The other replicas can choose a combined write before this one has stored it. Until then, the key's next write would take its
     * condition for failed and look first, and a read would need a round to close the promise.
     */
    private void keepTurnUntil(Future<Vote> own) {
        if (own.isComplete()) {
            return;
        }
        Promise<Void> over = Promise.promise();
        Scheduler.Cancellable limit = ports.scheduler().after(Combining.PATIENCE_MILLIS, () -> {
            shared.combining().pause();
            over.tryComplete();
        });
        own.onComplete(stored -> {
            limit.cancel();
            over.tryComplete();
        });
        shared.queues().keepTurnDuring(key, over.future());
    }

    /** The round now depends on a single replica, which a round of two steps never does. */
    private void limitWait() {
        silenceCheck = ports.scheduler().after(Combining.PATIENCE_MILLIS, () -> {
            shared.combining().pause();
            startOver();
        });
    }

    /** Gives a combined round up for one of two steps. */
    private void startOver() {
        tally = null;
        silenceCheck.cancel();
        ports.listener().roundEnded(false);
        again(this::reserve);
    }

    private void written(Versioned next, VoteTally votes) {
        ports.listener().roundEnded(true);
        end(next, votes);
    }

    private void ask(Step step, ToIntFunction<QuorumSpec> required, Runnable retry, Consumer<VoteTally> met) {
        Quorum all = electorate.layout().quorum(key, required);
        Quorum asked = lender == null ? all : new Quorum(leastMajority(), all.required());
        if (lender != null) {
            checkForSilence(asked.nodes(), ports.nanosIn(settings.peerTimeoutMillis()));
        }
        collect(
                asked,
                node -> send(node, node.equals(lender) ? step.borrowingTurn() : step),
                votes -> judge(step, votes, retry, met));
    }

    /** @param counted is called after each vote, until another step has begun */
    private void collect(Quorum asked, Function<String, Future<Vote>> voter, Consumer<VoteTally> counted) {
        VoteTally votes = new VoteTally(
                asked, ports.clock().wallMillis(), settings.retention().maxSkewMillis());
        tally = votes;
        proposal.waitFor(asked.nodes().contains(settings.self()) ? Waits.Cause.DISK : Waits.Cause.PEER);
        for (String node : asked.nodes()) {
            voter.apply(node).onSuccess(vote -> {
                if (tally == votes) {
                    if (node.equals(settings.self())) {
                        proposal.waitFor(Waits.Cause.PEER);
                    }
                    guarded(() -> {
                        votes.count(node, vote);
                        counted.accept(votes);
                    });
                }
            });
        }
    }

    /** A call that fails yields a failed vote. */
    private Future<Vote> send(String node, Step step) {
        long sentNanos = ports.clock().nanoTime();
        return shared.vote(node, step, ports.nanosIn(settings.peerTimeoutMillis()))
                .transform((said, failure) -> {
                    Vote vote = failure == null ? said : Vote.failed(failure);
                    shared.combining().heard(node, step, vote, ports.clock().nanoTime() - sentNanos);
                    note(node, step, vote);
                    return Future.succeededFuture(vote);
                });
    }

    /** A round in a borrowed turn needs every replica that it asks. It has written nothing yet, so it can give up on a silent one. */
    private void checkForSilence(List<String> asked, long untilNanos) {
        silenceCheck = ports.scheduler().after(PeerSuspicion.RECHECK_MILLIS, () -> {
            if (ports.isOver(untilNanos) || asked.stream().anyMatch(ports.replicas()::suspects)) {
                answer.tryComplete(null);
            } else {
                checkForSilence(asked, untilNanos);
            }
        });
    }

    /** The lender, this node, and as few others as will do: their promises would disturb a round that has the turn. */
    private List<String> leastMajority() {
        List<String> nodes = new ArrayList<>(electorate.nodes());
        nodes.sort(Comparator.comparing((String node) -> !node.equals(lender))
                .thenComparing(node -> !node.equals(settings.self()))
                .thenComparing(node -> !ports.replicas().isUp(node))
                .thenComparing(ports.replicas()::suspects));
        return nodes.subList(0, electorate.layout().spec().majority());
    }

    /** What matters of a vote even when it comes too late to count. */
    private void note(String node, Step step, Vote vote) {
        if (repair != null) {
            repair.heard(node, vote);
        }
        if (vote.later() != null) {
            obstacle = "The request was preempted on " + node + " by a newer request for the same key";
            shared.time().observe(vote.later());
        } else if (vote.failure() != null) {
            String error = String.valueOf(vote.failure().getMessage());
            obstacle = (error.startsWith("Node " + node + " ") ? "" : "The request failed on " + node + ": ") + error;
            // A hint of a combined step would spread a write that no majority may have promised.
            boolean isWrite = step.record() != null && !step.isCombined();
            if (isWrite && ReplicaFailures.isForLater(vote.failure()) && !isAlone()) {
                shared.hints().add(node, step.record());
            }
        }
    }

    private void judge(Step step, VoteTally votes, Runnable retry, Consumer<VoteTally> met) {
        // A silent replica could still make a majority, but a new timestamp costs less than the wait for it.
        boolean hopeless = votes.verdict() == Verdict.IMPOSSIBLE || (step.promise() != null && votes.isOvertaken());
        if (votes.verdict() == Verdict.MET) {
            tally = null;
            met.accept(votes);
        } else if (hopeless) {
            tally = null;
            if (!step.isRead()) {
                ports.listener().roundEnded(false);
            }
            proposal.waitFor(votes.isOvertaken() ? Waits.Cause.KEY : Waits.Cause.PEER);
            floor = floor.max(votes.floor());
            afterFailure(votes.decisiveFailure(ReplicaFailures::isFull), retry);
        }
    }

    private void afterFailure(KvorumException fullOrNull, Runnable retry) {
        if (lender != null) {
            answer.tryComplete(null);
        } else if (fullOrNull == null) {
            again(retry);
        } else if (isAlone() && failedRounds == 0) {
            // No network is in between that could have delivered the write a second time.
            answer.tryFail(fullOrNull);
        } else {
            giveUp(fullOrNull);
        }
    }

    private boolean isAlone() {
        return electorate.nodes().equals(List.of(settings.self()));
    }

    private void again(Runnable step) {
        ports.scheduler()
                .after(
                        shared.pauses().delayMillis(++failedRounds),
                        () -> guarded(() -> proposal.ready()
                                .onComplete(ready -> guarded(() -> attempt(step)), failure -> giveUp(unavailable()))));
    }

    /** Nothing is sent once the client has its answer: it may have heard that nothing was written. */
    private void guarded(Runnable step) {
        try {
            if (!answer.future().isComplete()) {
                step.run();
            }
        } catch (RuntimeException e) {
            answer.tryFail(e);
        }
    }

    private void end(Versioned state, VoteTally votes) {
        QuorumResult quorumResult = new QuorumResult(
                electorate.layout().spec().n(),
                votes.required(),
                electorate.nodes().size(),
                votes.agreed(),
                true);
        answer.tryComplete(new ReadAnswer(key, state, quorumResult));
    }

    private KvorumException unavailable() {
        return new KvorumException(FailureCode.VOTERS_UNAVAILABLE, obstacle);
    }

    private void giveUp(KvorumException why) {
        answer.tryFail(
                proposal.mayBeWritten() ? new KvorumException(FailureCode.OUTCOME_UNKNOWN, why.getMessage()) : why);
    }
}
