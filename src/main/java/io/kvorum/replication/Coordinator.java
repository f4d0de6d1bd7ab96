package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.failure.Outcome;
import io.kvorum.replication.ReplicationListener.Kind;
import io.kvorum.replication.ReplicationListener.Result;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/** The coordinator of Dynamo: turns a client's request into calls to the key's replicas, and their responses into one. */
public final class Coordinator {
    /**
     * The shortest deadline whose expiry says something about the cluster. A healthy disk or CPU can take this long
     * now and then, so a request with less time counts as refused, not as a missed quorum.
     */
    public static final long MIN_FAIR_TIMEOUT_MILLIS = 100;

    private final ReplicationPorts ports;
    private final ReadPath reads;
    private final WritePath writes;

    /** Creates a coordinator that forwards writes without giving them ids. */
    public Coordinator(
            ReplicationSettings settings,
            ReplicationPorts ports,
            Supplier<Layout> layout,
            Hints hints,
            PaxosCoordinator paxos,
            LargeReads largeReads) {
        this(settings, ports, layout, hints, paxos, largeReads, new Forwarder(ports, false, false, () -> 0));
    }

    /** Creates a coordinator, which asks {@code layout} for the current layout at each request. */
    public Coordinator(
            ReplicationSettings settings,
            ReplicationPorts ports,
            Supplier<Layout> layout,
            Hints hints,
            PaxosCoordinator paxos,
            LargeReads largeReads,
            Forwarder forwarder) {
        this.ports = ports;
        this.reads = new ReadPath(settings, ports, layout, paxos, largeReads);
        this.writes = new WritePath(settings, ports, layout, paxos, hints, reads, forwarder);
    }

    /**
     * Writes to the key's replicas, and waits for W of them.
     *
     * @return fails with {@link KvorumException}: the codes of {@link Outcome#NOT_APPLIED} promise that no replica has
     *     the write, {@code OUTCOME_UNKNOWN} that it may appear later
     */
    public Future<WriteAnswer> write(WriteRequest request) {
        return runAndReport(Kind.WRITE, request.deadlineNanos(), request.waits(), request, () -> writes.write(request));
    }

    /**
     * Runs adds or rate limits of one key in a single round of this node, in their order. They must have the same W and timeout, and
     * either all have ids or none.
     *
     * @return the outcomes of the first adds, which are usually all. The others were not applied, and need a
     *     {@link #write} each: the round may belong at another node, or an add may need a check of its own
     */
    public Future<List<AsyncResult<WriteAnswer>>> writeTogether(List<WriteRequest> adds) {
        boolean hasShortDeadline = isShort(adds.get(0).deadlineNanos());
        List<Future<WriteAnswer>> answers = writes.writeTogether(adds);
        return Future.join(answers).transform(ended -> {
            int count = answers.size();
            while (count > 0
                    && WritePath.needsOwnWrite(
                            adds.get(count - 1), answers.get(count - 1).cause())) {
                count--;
            }
            for (int i = 0; i < count; i++) {
                WriteRequest add = adds.get(i);
                report(Kind.WRITE, hasShortDeadline, add.deadlineNanos(), add.waits(), add, answers.get(i));
            }
            return Future.succeededFuture(List.copyOf(answers.subList(0, count)));
        });
    }

    /** Reads from R replicas; fails with {@link KvorumException} if too few responded before the deadline. */
    public Future<ReadAnswer> read(ReadRequest request) {
        return runAndReport(Kind.READ, request.deadlineNanos(), request.waits(), null, () -> reads.read(request));
    }

    /** Reads a key only for the read repair that follows. */
    public Future<ReadAnswer> repair(String key) {
        return guarded(() -> reads.repair(key));
    }

    /**
     * Reads a key for a watch. Regardless of R and the read repair mode, the result includes every acknowledged write,
     * and no later monotonic read returns an older state.
     */
    public Future<ReadAnswer> readMonotonically(String key, ReplicaObserver observer) {
        return guarded(() -> reads.readMonotonically(key, observer));
    }

    /** Reads a key from its replicas as a step of a list, so the listener is told of no request. */
    public Future<ReadAnswer> readFromReplicas(ReadRequest request) {
        return reads.readFromReplicas(request);
    }

    /** Orders the nodes by how soon they are likely to respond. */
    public List<String> contactOrder(List<String> nodes, HedgeDelay hedgeDelay) {
        return reads.contactOrder(nodes, hedgeDelay);
    }

    /** The number of reads of large records that wait for memory. Callable from any thread. */
    public int waitingReads() {
        return reads.waitingReads();
    }

    /** Runs the work, and turns an exception that it throws into a failed future. */
    public static <T> Future<T> guarded(Supplier<Future<T>> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            return Future.failedFuture(e);
        }
    }

    /** Runs a request, and reports its result to the listener. */
    private <T> Future<T> runAndReport(
            Kind kind, long deadlineNanos, Waits waits, WriteRequest writeOrNull, Supplier<Future<T>> work) {
        boolean hasShortDeadline = isShort(deadlineNanos);
        return guarded(work)
                .onComplete(done -> report(kind, hasShortDeadline, deadlineNanos, waits, writeOrNull, done));
    }

    private boolean isShort(long deadlineNanos) {
        return ports.millisUntil(deadlineNanos) < MIN_FAIR_TIMEOUT_MILLIS;
    }

    private void report(
            Kind kind,
            boolean hasShortDeadline,
            long deadlineNanos,
            Waits waits,
            WriteRequest writeOrNull,
            AsyncResult<?> done) {
        waits.end();
        Result result = done.succeeded() ? Result.MET : resultOf(done.cause());
        boolean tooShort = done.failed() && hasShortDeadline && ports.millisUntil(deadlineNanos) == 0;
        boolean isCallersDoing = tooShort || (done.failed() && hasLeftQueue(writeOrNull));
        ports.listener().requestEnded(kind, isCallersDoing ? Result.REFUSED : result);
    }

    /** Hanging up is the usual way to leave a queue, and no sign of trouble. */
    private static boolean hasLeftQueue(WriteRequest writeOrNull) {
        return writeOrNull != null
                && writeOrNull.place() != null
                && writeOrNull.place().isCutShort()
                && writeOrNull.abandonment().isAbandoned();
    }

    private static Result resultOf(Throwable failure) {
        if (!(failure instanceof KvorumException known) || known.code().outcome() == Outcome.UNKNOWN) {
            return Result.UNKNOWN;
        }
        return known.code().retryable() && known.code() != FailureCode.ID_TOO_OLD ? Result.UNAVAILABLE : Result.REFUSED;
    }
}
