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

    /** The machine's time when the read began, which limits how late it may repair; see {@link ReadRepair#forRead}. */
    private final long beganMillis;

    private final ReadTally tally;
    private final Promise<ReadAnswer> response = Promise.promise();

    /** The read's only timer, set for the next hedge or for the deadline, whichever comes first. */
    private Scheduler.Cancellable timer = () -> {};

    /** The number of replicas contacted so far, which are a prefix of {@link #order}. */
    private int contacted;

    /** The number of replicas that have been checked for lateness, each only once. Never exceeds {@link #contacted}. */
    private int checkedForLateness;

    /** The number of contacted replicas that have neither responded nor failed, including deferred fetches. */
    private int outstanding;

    /**
     * Whether the read has reached its quorum, failed, or yielded to Paxos. It is never reset. The client's response
     * may still be waiting for a blocking repair.
     */
    private boolean decided;

    /** Whether the final check for stale replicas has run. It runs once, after the last response of a decided read. */
    private boolean repairChecked;
    /** Whether many other reads were in flight when the first replicas were contacted. */
    private boolean coordinatorBusy;

    /** The repair that delays the response; null before the quorum is reached, or if the read needs none. */
    private BlockingRepair blockingRepair;

    /** Receives each replica's response in a monotonic read; null in any other read. */
    private ReplicaObserver observer;
    /** Whether the read ends immediately if a Paxos round wrote this node's own record. */
    private BooleanSupplier yieldsToPaxos = () -> false;

    /** The local replica's failure, if any. It is reported separately, because a peer's later failure would hide it. */
    private Throwable localFailure;

    /** The most recent failure of a peer or of the blocking repair, if any. */
    private Throwable lastFailure;

    /** The local record. Its digest lets peers with the same record respond without sending it. */
    private Replicas.Lookup local = Replicas.Lookup.UNKNOWN;
    /** The bytes that this read has reserved in {@link LargeReads}. */
    private long reservedBytes;

    /** The read's place in the queue for memory; null while it is not waiting. */
    private LargeReads.Ticket memoryTicket;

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
    ReadCoordination yieldingToPaxos(BooleanSupplier yields) {
        yieldsToPaxos = yields;
        return this;
    }

    Future<ReadAnswer> start() {
        shared.deferred().requestBegan();
        response.future().onComplete(ended -> shared.deferred().requestEnded());
        for (int i = 0;
                i < Math.min(required, order.size()) && shared.deferred().isBusy();
                i++) {
            // The next reads choose their replicas before this one has looked at its local record.
            shared.deferred().markCalled(order.get(i));
        }
        if (order.get(0).equals(settings.self())) {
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
                .lookup(request.key(), maxBytes, order.size() > 1, request.deadlineNanos())
                // A failed local lookup is ignored here: the local fetch will fail for the same reason, and report it.
                .onComplete(lookup -> guarded(() -> onLocalLookup(lookup)), failure -> guarded(this::contactQuorum));
    }

    /** Continues after the local lookup. If the record is large, the read first waits for memory. */
    private void onLocalLookup(Replicas.Lookup lookup) {
        local = lookup;
        if (isWrittenByRound(lookup.record()) && yieldsToPaxos.getAsBoolean()) {
            decided = true;
            complete(new ReadAnswer(request.key(), lookup.record().versioned(), null));
            return;
        }
        if (lookup.omittedBytes() == 0) {
            contactQuorum();
            return;
        }
        scheduleTimer(Long.MAX_VALUE);
        memoryTicket = shared.largeReads().enqueue(lookup.omittedBytes());
        memoryTicket.admitted().onSuccess(bytes -> {
            reservedBytes = bytes;
            memoryTicket = null;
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
        if (decided) {
            return;
        }
        request.waits().waitFor(Waits.Cause.PEER);
        coordinatorBusy = shared.deferred().isBusy();
        // Moves are rare and short, so during a move all replicas are contacted rather than the fewest that reach both
        // quorums.
        int first = quorum.isJoint() ? order.size() : required;
        for (int i = 0; i < first && !decided; i++) {
            contactNext();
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
        if (decided) {
            scheduleTimer(Long.MAX_VALUE);
            return;
        }
        List<String> pending = tally.pending();
        List<String> late = order.subList(checkedForLateness, contacted).stream()
                .filter(node -> pending.contains(node) && !node.equals(settings.self()))
                .toList();
        checkedForLateness = contacted;
        late.forEach(shared.hedgeDelay()::recordLate);
        for (int i = 0; i < late.size() && contacted < order.size() && !decided; i++) {
            ports.listener().hedged(late.get(i));
            contactNext();
        }
        if (!response.future().isComplete()) {
            scheduleTimer(contacted == order.size() ? Long.MAX_VALUE : hedgeDelayMillis());
        }
    }

    /** Contacts the next replica, if any is left. A busy coordinator defers fetches that only serve read repair. */
    private void contactNext() {
        if (contacted == order.size()) {
            return;
        }
        String node = order.get(contacted++);
        outstanding++;
        if (local.known() && node.equals(settings.self())) {
            guarded(() -> responded(node, local.record()));
            return;
        }
        if (coordinatorBusy && response.future().succeeded() && observer == null && reservedBytes == 0) {
            ports.listener().deferred(ReplicationListener.Kind.READ);
            shared.deferred().add(node, shared.hedgeDelay().delayMillis(0), () -> guarded(() -> fetch(node)));
        } else {
            shared.deferred().flush(node);
            fetch(node);
        }
    }

    private void fetch(String node) {
        // The call gets the peer timeout, not the client's deadline: a client's short timeout says nothing about the
        // peer's
        // health.
        long startNanos = ports.clock().nanoTime();
        long callDeadlineNanos = startNanos + TimeUnit.MILLISECONDS.toNanos(settings.peerTimeoutMillis());
        ports.replicas()
                .fetch(node, request.key(), local.held(), callDeadlineNanos)
                .onComplete(
                        record -> guarded(() -> {
                            if (!node.equals(settings.self())) {
                                shared.hedgeDelay()
                                        .responded(node, ports.clock().nanoTime() - startNanos);
                            }
                            responded(node, record);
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
            timer.cancel();
            response.tryFail(e);
        } finally {
            releaseMemoryIfDone();
        }
    }

    private void responded(String node, Record record) {
        outstanding--;
        tally.responded(node, record);
        if (observer != null) {
            observer.responded(node, record);
        }
        if (blockingRepair != null) {
            blockingRepair.responded(node, record);
        } else if (!decided && tally.verdict() == Verdict.REACHED) {
            onQuorumReached();
        }
        repairIfDone();
    }

    private void failed(String node, Throwable failure) {
        outstanding--;
        if (node.equals(settings.self())) {
            localFailure = failure;
        } else {
            lastFailure = failure;
        }
        tally.failed(node);
        if (observer != null) {
            observer.failed(node);
        }
        if (blockingRepair != null) {
            blockingRepair.failed(node);
        } else if (!decided && tally.verdict() == Verdict.IMPOSSIBLE) {
            fail("Too few replicas answered: " + shortfall());
        } else if (!decided) {
            contactNext();
        }
        repairIfDone();
    }

    /**
     * Releases the reserved memory after the last response, because responses that arrive after the deadline are held
     * too.
     */
    private void releaseMemoryIfDone() {
        if (decided && outstanding == 0 && reservedBytes > 0) {
            long bytes = reservedBytes;
            reservedBytes = 0;
            shared.largeReads().release(bytes);
        }
    }

    /** Responds to the client, after a blocking repair if one is needed, and contacts the remaining replicas. */
    private void onQuorumReached() {
        decided = true;
        QuorumSpec spec = layout.spec();
        boolean strict = QuorumSpec.isStrict(spec.n(), spec.w(), required);
        ReadAnswer result = new ReadAnswer(
                request.key(),
                tally.merged(),
                new QuorumResult(spec.n(), required, contacted, tally.responders(), strict));
        // Only strict quorums block. Without them a read may go back in time anyway, and must work with fewer than W
        // replicas left.
        if (strict
                && (settings.repair() == RepairMode.BLOCKING || observer != null)
                && !settings.needsPaxos(result.versioned())
                && shared.repair().shouldRepair(tally.mergedRecord())) {
            RepairPlan plan = tally.repairPlan();

            Quorum holders = repairQuorum();
            blockingRepair = new BlockingRepair(
                    shared.repair().forRead(request.deadlineNanos(), beganMillis), plan, holders, settings.policy());
            tally.failedNodes().forEach(blockingRepair::failed);
            blockingRepair.start().onComplete(held -> complete(result), failure -> {
                lastFailure = failure;
                fail("The read failed because read repair could not update enough replicas (" + holders.required()
                        + " required)");
            });
        } else {
            complete(result);
        }
        // Count one extra call, so that immediate responses do not start the repair before all replicas have been
        // contacted.
        outstanding++;
        while (contacted < order.size()) {
            contactNext();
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
        return new Quorum(
                quorum.replicas(), Math.min(layout.spec().w(), quorum.replicas().size()), next);
    }

    private void repairIfDone() {
        if (!decided || outstanding > 0 || repairChecked) {
            return;
        }
        repairChecked = true;
        if (!tally.hasStale() || !shared.repair().shouldRepair(tally.mergedRecord())) {
            return;
        }
        RepairPlan plan = tally.repairPlan();
        if (blockingRepair == null || !blockingRepair.coversAll(plan)) {
            shared.repair().forRead(request.deadlineNanos(), beganMillis).run(plan);
        }
    }

    private void complete(ReadAnswer result) {
        timer.cancel();
        response.tryComplete(result);
    }

    private void onTimeout() {
        if (memoryTicket != null) {
            decided = true;
            shared.largeReads().cancel(memoryTicket);
            response.tryFail(LargeReads.timeoutFailure(local.omittedBytes()));
            return;
        }
        fail("Timed out waiting for replicas to answer: " + shortfall());
    }

    private String shortfall() {
        List<String> responders = tally.responders();
        if (quorum.isJoint()) {
            return quorum.shortfall(responders);
        }
        return "needed " + required + ", got " + responders.size()
                + (responders.isEmpty() ? "" : " (" + String.join(", ", responders) + ")");
    }

    private void fail(String reason) {
        decided = true;
        timer.cancel();
        if (response.future().isComplete()) {
            return;
        }
        List<String> responders = tally.responders();
        response.tryFail(new KvorumException(
                FailureCode.READ_QUORUM_UNAVAILABLE,
                reason
                        + (localFailure == null ? "" : ". " + localFailure.getMessage())
                        + (lastFailure == null ? "" : ". Last error: " + lastFailure.getMessage()),
                Map.of("required", required, "answered", responders.size())));
    }
}
