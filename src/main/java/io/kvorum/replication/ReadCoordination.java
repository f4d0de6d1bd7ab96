package io.kvorum.replication;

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
import java.util.function.BooleanSupplier;

/**
 * Coordinates one quorum read. R replicas are contacted, plus one more for each replica that fails or takes longer than
 * usual. The client gets its response as soon as R replicas have responded. The remaining replicas are contacted afterward,
 * so that read repair reaches every replica of the key and not only those that were contacted first.
 *
 * <p>This class decides what happens next. {@link ReadFanOut} makes the calls, and {@link ReadTally} judges the responses.
 * A replica can respond before its call returns, so any step that contacts one may find the read decided afterward.
 */
final class ReadCoordination implements ReadFanOut.Listener {
    /** The hedge delay of a read that only waits for its deadline. */
    private static final long NO_HEDGE = Long.MAX_VALUE;

    /** A read may skip states. Its only step back is from {@link #AWAITING_MEMORY} to {@link #LOOKING_UP}. */
    private enum State {
        /** Loading this node's own record, if it is a replica. No replica has been contacted, and no timer is set. */
        LOOKING_UP,
        /** The local record is large, and is looked up again once there is memory. The timer is set for the deadline. */
        AWAITING_MEMORY,
        /** Waiting for R responses. Only in this state does a late or failed replica cause a call to another. */
        COLLECTING,
        /**
         * The read has reached its quorum, failed, or yielded to Paxos. Further responses only serve read repair. The
         * client has its response, unless a blocking repair holds it back.
         */
        DECIDED,
        /** Decided, and the last response has been followed by the check for stale replicas, which runs only once. */
        REPAIR_CHECKED
    }

    /** What all reads of one coordinator share. */
    record Shared(
            ReplicationSettings settings,
            ReplicationPorts ports,
            ReadRepair repair,
            HedgeDelay hedgeDelay,
            LargeReads largeReads,
            DeferredCalls deferred) {}

    private final ReadRequest request;
    private final Quorum quorum;
    private final Layout layout;
    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Shared shared;

    /** Gets every response of a monotonic read, whose repair blocks regardless of the configuration; null in other reads. */
    private final ReplicaObserver observer;

    /**
     * Whether to skip the other replicas if a Paxos round wrote this node's own record. The read then yields that local
     * record, which must not be returned to a client.
     */
    private final BooleanSupplier yieldsToPaxos;

    /** The machine's time when the read began, which limits how late it may repair; see {@link ReadRepair#forRead}. */
    private final long beganMillis;

    private final ReadFanOut fanOut;
    private final ReadTally tally;
    private final ReadFailures failures;

    /** The client's response. It completes only after the read is decided. */
    private final Promise<ReadAnswer> response = Promise.promise();

    private State state = State.LOOKING_UP;

    /**
     * The read's only timer, set for the next hedge or for the deadline, whichever comes first, and cancelled when the
     * response completes. {@link ReplicationPorts#withDeadline} would cost each read a second timer.
     */
    private Scheduler.Cancellable timer = () -> {};

    /** The memory for a large record; null unless the read has entered {@link State#AWAITING_MEMORY}. */
    private ReadMemory memory;

    /** The repair that delays the response; null before the quorum is reached, or if the read needs none. */
    private BlockingRepair blockingRepair;

    ReadCoordination(
            ReadRequest request,
            List<String> order,
            Quorum quorum,
            Layout layout,
            ReplicaObserver observerOrNull,
            BooleanSupplier yieldsToPaxos,
            Shared shared) {
        this.request = request;
        this.quorum = quorum;
        this.layout = layout;
        this.settings = shared.settings();
        this.ports = shared.ports();
        this.shared = shared;
        this.observer = observerOrNull;
        this.yieldsToPaxos = yieldsToPaxos;
        this.beganMillis = ports.clock().machineMillis();
        this.fanOut = new ReadFanOut(request.key(), order, shared, this);
        this.tally = new ReadTally(
                request.key(), quorum.isJoint() ? quorum : new Quorum(order, quorum.required()), settings.policy());
        this.failures = new ReadFailures(quorum, tally, settings.self());
    }

    Future<ReadAnswer> start() {
        fanOut.trackInFlight(response.future(), quorum.required());
        if (fanOut.includesSelf()) {
            lookUpLocal(Record.SMALL_BYTES);
        } else {
            contactQuorum();
        }
        return response.future();
    }

    /**
     * Whether the key's first Paxos round has overtaken the blocking repair. Paxos can then serve any read except a
     * monotonic one.
     */
    boolean isOvertakenByRound() {
        return observer == null && blockingRepair != null && blockingRepair.isKeyReserved();
    }

    /**
     * Whether a replica refused the blocking repair because this node has left the cluster. A member can do that repair
     * instead.
     */
    boolean needsRepairByMember() {
        return blockingRepair != null
                && blockingRepair.isRefused()
                && !layout.nodes().contains(settings.self());
    }

    private void lookUpLocal(long maxBytes) {
        request.waits().waitFor(Waits.Cause.DISK);
        ports.replicas()
                .lookup(request.key(), maxBytes, fanOut.replicaCount() > 1, request.deadlineNanos())
                // A failed local lookup is ignored here: the local fetch will fail for the same reason, and report it.
                .onComplete(lookup -> guarded(() -> onLocalLookup(lookup)), failure -> guarded(this::contactQuorum));
    }

    private void onLocalLookup(Replicas.Lookup lookup) {
        fanOut.useLocal(lookup);
        if (isWrittenByRound(lookup.record()) && yieldsToPaxos.getAsBoolean()) {
            complete(new ReadAnswer(request.key(), lookup.record().versioned(), null));
        } else if (lookup.omittedBytes() == 0) {
            contactQuorum();
        } else {
            awaitMemory(lookup.omittedBytes());
        }
    }

    private void awaitMemory(long recordBytes) {
        state = State.AWAITING_MEMORY;
        scheduleTimer(NO_HEDGE);
        memory = new ReadMemory(shared.largeReads(), recordBytes);
        memory.whenReserved(() -> {
            state = State.LOOKING_UP;
            timer.cancel();
            // Load the local record first, so that replicas with the same record need not send theirs.
            guarded(() -> lookUpLocal(Long.MAX_VALUE));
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
    private void contactQuorum() {
        if (isDecided()) {
            return;
        }
        state = State.COLLECTING;
        request.waits().waitFor(Waits.Cause.PEER);
        fanOut.noteLoad();
        // Moves are rare and short, so during a move all replicas are contacted rather than the fewest that reach both
        // quorums.
        int first = quorum.isJoint() ? fanOut.replicaCount() : quorum.required();
        for (int i = 0; i < first && state == State.COLLECTING; i++) {
            fanOut.contactNext();
        }
        if (!response.future().isComplete()) {
            scheduleTimer(hedgeDelayMillis());
        }
    }

    private long hedgeDelayMillis() {
        return shared.hedgeDelay().delayMillis(settings.busy().silenceMillis());
    }

    private void scheduleTimer(long hedgeDelayMillis) {
        long remaining = ports.millisUntil(request.deadlineNanos());
        if (hedgeDelayMillis < remaining) {
            timer = ports.scheduler().after(hedgeDelayMillis, () -> guarded(this::hedge));
        } else {
            timer = ports.scheduler().after(remaining, this::onTimeout);
        }
    }

    /**
     * Hedges the read by asking one more replica for each late response. A late response still counts if it arrives.
     */
    private void hedge() {
        if (isDecided()) {
            scheduleTimer(NO_HEDGE);
            return;
        }
        List<String> late = fanOut.markLate(tally.pending());
        for (int i = 0; i < late.size() && fanOut.hasUncontacted() && state == State.COLLECTING; i++) {
            ports.listener().hedged(late.get(i));
            fanOut.contactNext();
        }
        if (!response.future().isComplete()) {
            scheduleTimer(fanOut.hasUncontacted() ? hedgeDelayMillis() : NO_HEDGE);
        }
    }

    @Override
    public boolean mayDeferFetch() {
        // An observer waits for every response, and reserved memory is held until the last one.
        return response.future().succeeded() && observer == null && (memory == null || !memory.isReserved());
    }

    @Override
    public void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            fail(e);
        } finally {
            // Responses that arrive after the deadline take memory too, so it is held until the last one.
            if (memory != null && hasLastResponse()) {
                memory.release();
            }
        }
    }

    @Override
    public void responded(String node, Record record) {
        tally.responded(node, record);
        if (observer != null) {
            observer.responded(node, record);
        }
        if (blockingRepair != null) {
            blockingRepair.responded(node, record);
        } else if (state == State.COLLECTING && tally.verdict() == Verdict.REACHED) {
            onQuorumReached();
        }
        repairIfDone();
    }

    @Override
    public void failed(String node, Throwable failure) {
        failures.add(node, failure);
        tally.failed(node);
        if (observer != null) {
            observer.failed(node);
        }
        if (blockingRepair != null) {
            blockingRepair.failed(node);
        } else if (state == State.COLLECTING && tally.verdict() == Verdict.IMPOSSIBLE) {
            fail(failures.quorumImpossible());
        } else if (state == State.COLLECTING) {
            fanOut.contactNext();
        }
        repairIfDone();
    }

    /** Responds to the client, after a blocking repair if one is needed, and contacts the remaining replicas. */
    private void onQuorumReached() {
        markDecided();
        QuorumSpec spec = layout.spec();
        boolean strict = QuorumSpec.isStrict(spec.n(), spec.w(), quorum.required());
        ReadAnswer result = new ReadAnswer(
                request.key(),
                tally.merged(),
                new QuorumResult(spec.n(), quorum.required(), fanOut.contacted(), tally.responders(), strict));
        // Only strict quorums block. Without them a read may go back in time anyway, and must work with fewer than W
        // replicas left.
        if (strict
                && (settings.repair() == RepairMode.BLOCKING || observer != null)
                && !settings.needsPaxos(result.versioned())
                && shared.repair().shouldRepair(tally.mergedRecord())) {
            completeAfterRepair(result);
        } else {
            complete(result);
        }
        fanOut.contactRemaining();
    }

    private void completeAfterRepair(ReadAnswer result) {
        Quorum holders = repairQuorum();
        blockingRepair = new BlockingRepair(
                shared.repair().forRead(request.deadlineNanos(), beganMillis),
                tally.repairPlan(),
                holders,
                settings.policy());
        tally.failedNodes().forEach(blockingRepair::failed);
        Future<Void> repaired = blockingRepair.start();
        repaired.onComplete(held -> complete(result), failure -> fail(failures.repairFailed(holders, failure)));
    }

    /** The quorum that a blocking repair must reach: W replicas in each layout, or all of them if there are fewer. */
    private Quorum repairQuorum() {
        Quorum next = null;
        if (quorum.isJoint()) {
            List<String> nextReplicas = quorum.next().replicas();
            next = new Quorum(nextReplicas, Math.min(layout.next().spec().w(), nextReplicas.size()));
        }
        return new Quorum(
                quorum.replicas(), Math.min(layout.spec().w(), quorum.replicas().size()), next);
    }

    private void repairIfDone() {
        if (!hasLastResponse() || state == State.REPAIR_CHECKED) {
            return;
        }
        state = State.REPAIR_CHECKED;
        if (!tally.hasStale() || !shared.repair().shouldRepair(tally.mergedRecord())) {
            return;
        }
        RepairPlan plan = tally.repairPlan();
        if (blockingRepair == null || !blockingRepair.coversAll(plan)) {
            shared.repair().forRead(request.deadlineNanos(), beganMillis).run(plan);
        }
    }

    private void onTimeout() {
        if (state == State.AWAITING_MEMORY) {
            memory.stopWaiting();
            fail(memory.timeoutFailure());
        } else {
            fail(failures.timedOut());
        }
    }

    private void complete(ReadAnswer result) {
        markDecided();
        timer.cancel();
        response.tryComplete(result);
    }

    private void fail(Throwable failure) {
        markDecided();
        timer.cancel();
        response.tryFail(failure);
    }

    /** Never goes back from {@link State#REPAIR_CHECKED}, which a blocking repair can outlast. */
    private void markDecided() {
        if (!isDecided()) {
            state = State.DECIDED;
        }
    }

    private boolean isDecided() {
        return state == State.DECIDED || state == State.REPAIR_CHECKED;
    }

    /** Whether the read will hear from no further replica. */
    private boolean hasLastResponse() {
        return isDecided() && !fanOut.hasOutstanding();
    }
}
