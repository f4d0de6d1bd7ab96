package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.quorum.ReadTally;
import io.kvorum.quorum.RepairPlan;
import io.kvorum.quorum.Verdict;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.Waits;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Coordinates one quorum read. R replicas are contacted, plus one more for each replica that fails or takes longer than
 * usual. The client gets its response as soon as R replicas have responded. The remaining replicas are contacted afterward,
 * so that read repair reaches every replica of the key and not only those that were contacted first.
 */
final class ReadCoordination {
    private final ReadRequest request;

    /** The key's replicas in the order in which they are contacted. This node is first if it is one of them. */
    private final List<String> order;
    private final Quorum quorum;
    private final int required;
    private final Layout layout;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Shared shared;

    /** The machine's time when the read began, which limits how late it may repair; see {@link ReadRepair#ofRead}. */
    private final long beganMillis;
    private final ReadTally tally;
    private final Promise<ReadAnswer> answer = Promise.promise();

    /** The read's only timer, set for the next hedge or for the deadline, whichever comes first. */
    private Scheduler.Cancellable alarm = () -> {};

    /** The number of replicas contacted so far, which are a prefix of {@link #order}. */
    private int asked;

    /** The number of replicas that have been checked for lateness, each only once. Never exceeds {@link #asked}. */
    private int judged;

    /** The number of contacted replicas that have neither responded nor failed, including deferred fetches. */
    private int outstanding;

    /**
     * Whether the read has reached its quorum, failed, or yielded to Paxos. It is never reset. The client's response
     * may still be waiting for a blocking repair.
     */
    private boolean decided;

    /** Whether the final check for stale replicas has run. It runs once, after the last response of a decided read. */
    private boolean repaired;
    /** Whether many other reads were in flight when the first replicas were contacted. */
    private boolean crowded;

    /** The repair that delays the response; null before the quorum is reached, or if the read needs none. */
    private BlockingRepair blocking;

    /** Receives each replica's response in a monotonic read; null in any other read. */
    private ReplicaObserver observer;
    /** Whether the read ends immediately if a Paxos round wrote this node's own record. */
    private BooleanSupplier yieldsToRounds = () -> false;

    /** The local replica's failure, if any. It is reported separately, because a peer's later failure would hide it. */
    private Throwable ownFailure;

    /** The most recent failure of a peer or of the blocking repair, if any. */
    private Throwable lastFailure;

    /** The local record. Its digest lets peers with the same record respond without sending it. */
    private Replicas.Look own = Replicas.Look.UNKNOWN;
    /** The bytes that this read has reserved in {@link LargeReads}. */
    private long taken;

    /** The read's place in the queue for memory; null while it is not waiting. */
    private LargeReads.Turn turn;

    /** The state that all reads of one coordinator share. */
    record Shared(ReadRepair repair, HedgeDelay hedgeDelay, LargeReads largeReads, DeferredCalls deferred) {}

    ReadCoordination(
            ReadRequest request,
            List<String> order,
            Quorum quorum,
            Layout layout,
            ReplicationSettings settings,
            ReplicationPorts ports,
            Shared shared) {
        this.request = request;
        this.order = order;
        this.quorum = quorum;
        this.required = quorum.required();
        this.layout = layout;
        this.settings = settings;
        this.ports = ports;
        this.shared = shared;
        this.beganMillis = ports.clock().machineMillis();
        this.tally = new ReadTally(
                request.key(), quorum.isJoint() ? quorum : new Quorum(order, required), settings.policy());
    }

    /**
     * Makes the read monotonic if an observer is given: the observer gets every response, and read repair blocks
     * regardless of the configuration.
     */
    ReadCoordination monotonic(ReplicaObserver observerOrNull) {
        observer = observerOrNull;
        return this;
    }

    /**
     * Makes the read skip the other replicas if a Paxos round wrote this node's own record. The read then yields that
     * local record, which must not be returned to a client.
     */
    ReadCoordination yieldingToRounds(BooleanSupplier yields) {
        yieldsToRounds = yields;
        return this;
    }

    Future<ReadAnswer> start() {
        shared.deferred().requestBegan();
        answer.future().onComplete(ended -> shared.deferred().requestEnded());
        for (int i = 0;
                i < Math.min(required, order.size()) && shared.deferred().isBusy();
                i++) {
            // The next reads choose their replicas before this one has looked at its local record.
            shared.deferred().markCalled(order.get(i));
        }
        if (order.get(0).equals(settings.self())) {
            look(Record.SMALL_BYTES);
        } else {
            ask();
        }
        return answer.future();
    }

    /**
     * Whether the key's first Paxos round has overtaken the blocking repair. Paxos can then serve any read except a
     * monotonic one.
     */
    boolean isOvertakenByRound() {
        return observer == null && blocking != null && blocking.metPromise();
    }

    /**
     * Whether a replica refused the blocking repair because this node has left the cluster. A member can do that repair
     * instead.
     */
    boolean needsRepairByMember() {
        return blocking != null && blocking.isRefused() && !layout.nodes().contains(settings.self());
    }

    private void look(long maxBytes) {
        request.waits().waitFor(Waits.Cause.DISK);
        ports.replicas()
                .look(request.key(), maxBytes, order.size() > 1, request.deadlineNanos())
                // A failed local lookup is ignored here: the local fetch will fail for the same reason, and report it.
                .onComplete(look -> guarded(() -> looked(look)), failure -> guarded(this::ask));
    }

    /** Continues after the local lookup. If the record is large, the read first waits for memory. */
    private void looked(Replicas.Look look) {
        own = look;
        if (isWrittenByRound(look.record()) && yieldsToRounds.getAsBoolean()) {
            decided = true;
            complete(new ReadAnswer(request.key(), look.record().versioned(), null));
            return;
        }
        if (look.heldBack() == 0) {
            ask();
            return;
        }
        setAlarm(Long.MAX_VALUE);
        turn = shared.largeReads().enter(look.heldBack());
        turn.come().onSuccess(bytes -> {
            taken = bytes;
            turn = null;
            alarm.cancel();
            // Load the local record first, so that replicas with the same record need not send theirs.
            guarded(() -> look(Long.MAX_VALUE));
        });
    }

    /**
     * Whether a Paxos round wrote the record. A promise without its accepted write does not count: read repair has to
     * spread that promise, and the read step of Paxos does not spread this node's own.
     */
    private boolean isWrittenByRound(Record recordOrNull) {
        Versioned state = recordOrNull == null ? Versioned.empty() : recordOrNull.versioned();
        return settings.needsPaxos(state) && state.promised().equals(state.maxTimestamp());
    }

    /** Contacts the first R replicas, and starts the timer. */
    private void ask() {
        if (decided) {
            return;
        }
        request.waits().waitFor(Waits.Cause.PEER);
        crowded = shared.deferred().isBusy();
        // Moves are rare and short, so during a move all replicas are contacted rather than the fewest that reach both
        // quorums.
        int first = quorum.isJoint() ? order.size() : required;
        for (int i = 0; i < first && !decided; i++) {
            askNext();
        }
        if (!answer.future().isComplete()) {
            setAlarm(patienceMillis());
        }
    }

    private long patienceMillis() {
        return shared.hedgeDelay().patienceMillis(settings.busy().silenceMillis());
    }

    private void setAlarm(long patienceMillis) {
        long remaining = ports.millisUntil(request.deadlineNanos());
        if (patienceMillis < remaining) {
            alarm = ports.scheduler().after(patienceMillis, () -> guarded(this::impatient));
        } else {
            alarm = ports.scheduler().after(remaining, this::expired);
        }
    }

    /**
     * Hedges the read by asking one more replica for each late response. A late response still counts if it arrives.
     */
    private void impatient() {
        if (decided) {
            setAlarm(Long.MAX_VALUE);
            return;
        }
        List<String> silent = tally.pending();
        List<String> late = order.subList(judged, asked).stream()
                .filter(node -> silent.contains(node) && !node.equals(settings.self()))
                .toList();
        judged = asked;
        late.forEach(shared.hedgeDelay()::late);
        for (int i = 0; i < late.size() && asked < order.size() && !decided; i++) {
            ports.listener().hedged(late.get(i));
            askNext();
        }
        if (!answer.future().isComplete()) {
            setAlarm(asked == order.size() ? Long.MAX_VALUE : patienceMillis());
        }
    }

    /** Contacts the next replica, if any is left. A busy coordinator defers fetches that only serve read repair. */
    private void askNext() {
        if (asked == order.size()) {
            return;
        }
        String node = order.get(asked++);
        outstanding++;
        if (own.known() && node.equals(settings.self())) {
            guarded(() -> answered(node, own.record()));
            return;
        }
        if (crowded && answer.future().succeeded() && observer == null && taken == 0) {
            ports.listener().deferred(ReplicationListener.Kind.READ);
            shared.deferred().add(node, shared.hedgeDelay().patienceMillis(0), () -> guarded(() -> fetch(node)));
        } else {
            shared.deferred().send(node);
            fetch(node);
        }
    }

    private void fetch(String node) {
        // The call gets the peer timeout, not the client's deadline: a client's short timeout says nothing about the peer's
        // health.
        long since = ports.clock().nanoTime();
        long until = since + TimeUnit.MILLISECONDS.toNanos(settings.peerTimeoutMillis());
        ports.replicas()
                .fetch(node, request.key(), own.held(), until)
                .onComplete(
                        record -> guarded(() -> {
                            if (!node.equals(settings.self())) {
                                shared.hedgeDelay().answered(node, ports.clock().nanoTime() - since);
                            }
                            answered(node, record);
                        }),
                        failure -> guarded(() -> failed(node, failure)));
    }

    /**
     * Runs a step, and fails the request if the step throws. An exception from a callback might otherwise go unnoticed.
     */
    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            decided = true;
            alarm.cancel();
            answer.tryFail(e);
        } finally {
            leaveOnceAllAnswered();
        }
    }

    private void answered(String node, Record record) {
        outstanding--;
        tally.answered(node, record);
        if (observer != null) {
            observer.answered(node, record);
        }
        if (blocking != null) {
            blocking.answered(node, record);
        } else if (!decided && tally.verdict() == Verdict.MET) {
            onQuorumReached();
        }
        repairOnceAllAnswered();
    }

    private void failed(String node, Throwable failure) {
        outstanding--;
        if (node.equals(settings.self())) {
            ownFailure = failure;
        } else {
            lastFailure = failure;
        }
        tally.failed(node);
        if (observer != null) {
            observer.failed(node);
        }
        if (blocking != null) {
            blocking.failed(node);
        } else if (!decided && tally.verdict() == Verdict.IMPOSSIBLE) {
            fail("Too few replicas answered: " + shortfall());
        } else if (!decided) {
            askNext();
        }
        repairOnceAllAnswered();
    }

    /**
     * Releases the reserved memory after the last response, because responses that arrive after the deadline are held
     * too.
     */
    private void leaveOnceAllAnswered() {
        if (decided && outstanding == 0 && taken > 0) {
            long bytes = taken;
            taken = 0;
            shared.largeReads().leave(bytes);
        }
    }

    /** Responds to the client, after a blocking repair if one is needed, and contacts the remaining replicas. */
    private void onQuorumReached() {
        decided = true;
        QuorumSpec spec = layout.spec();
        boolean strict = QuorumSpec.isStrict(spec.n(), spec.w(), required);
        ReadAnswer met = new ReadAnswer(
                request.key(), tally.merged(), new QuorumResult(spec.n(), required, asked, tally.answeredBy(), strict));
        // Only strict quorums block. Without them a read may go back in time anyway, and must work with fewer than W
        // replicas left.
        if (strict
                && (settings.repair() == RepairMode.BLOCKING || observer != null)
                && !settings.needsPaxos(met.versioned())
                && shared.repair().isWorthwhile(tally.mergedRecord())) {
            RepairPlan plan = tally.repairPlan();

            Quorum holders = repairQuorum();
            blocking = new BlockingRepair(
                    shared.repair().ofRead(request.deadlineNanos(), beganMillis),
                    plan,
                    holders,
                    settings.policy());
            tally.failedNodes().forEach(blocking::failed);
            blocking.start().onComplete(held -> complete(met), failure -> {
                lastFailure = failure;
                fail("The read failed because read repair could not update enough replicas (" + holders.required() + " required)");
            });
        } else {
            complete(met);
        }
        // Count one extra call, so that immediate responses do not start the repair before all replicas have been
        // contacted.
        outstanding++;
        while (asked < order.size()) {
            askNext();
        }
        outstanding--;
    }

    /** The quorum that a blocking repair must reach: W replicas in each layout, or all of them if there are fewer. */
    private Quorum repairQuorum() {
        Quorum next = null;
        if (quorum.isJoint()) {
            List<String> nextReplicas = quorum.next().replicas();
            next = new Quorum(nextReplicas, Math.min(layout.next().spec().w(), nextReplicas.size()));
        }
        return new Quorum(quorum.replicas(), Math.min(layout.spec().w(), quorum.replicas().size()), next);
    }

    private void repairOnceAllAnswered() {
        if (!decided || outstanding > 0 || repaired) {
            return;
        }
        repaired = true;
        if (!tally.hasStale() || !shared.repair().isWorthwhile(tally.mergedRecord())) {
            return;
        }
        RepairPlan plan = tally.repairPlan();
        if (blocking == null || !blocking.coversAll(plan)) {
            shared.repair().ofRead(request.deadlineNanos(), beganMillis).run(plan);
        }
    }

    private void complete(ReadAnswer met) {
        alarm.cancel();
        answer.tryComplete(met);
    }

    private void expired() {
        if (turn != null) {
            decided = true;
            shared.largeReads().forget(turn);
            answer.tryFail(LargeReads.tooLate(own.heldBack()));
            return;
        }
        fail("Timed out waiting for replicas to answer: " + shortfall());
    }

    private String shortfall() {
        List<String> answeredBy = tally.answeredBy();
        if (quorum.isJoint()) {
            return quorum.shortfall(answeredBy);
        }
        return "needed " + required + ", got " + answeredBy.size()
                + (answeredBy.isEmpty() ? "" : " (" + String.join(", ", answeredBy) + ")");
    }

    private void fail(String reason) {
        decided = true;
        alarm.cancel();
        if (answer.future().isComplete()) {
            return;
        }
        List<String> answeredBy = tally.answeredBy();
        answer.tryFail(new KvorumException(
                FailureCode.READ_QUORUM_UNAVAILABLE,
                reason
                        + (ownFailure == null ? "" : ". " + ownFailure.getMessage())
                        + (lastFailure == null ? "" : ". Last error: " + lastFailure.getMessage()),
                Map.of("required", required, "answered", answeredBy.size())));
    }
}
