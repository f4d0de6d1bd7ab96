package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.failure.Outcome;
import io.kvorum.replication.ReplicationListener.Kind;
import io.kvorum.replication.ReplicationListener.Result;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListRequest;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.Waits;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** Turns a client's request into calls to the key's replicas and their answers into one answer. */
public final class Coordinator {
    /**
     * Less time is too little to tell anything: a disk or a processor that is well may need as long for once. When such a deadline
     * passes, that is the client's doing.
     */
    public static final long MIN_MILLIS = 100;

    private final ReplicationPorts ports;
    private final ReadPath reads;
    private final WritePath writes;

    /** One that forwards writes as they are. */
    public Coordinator(
            ReplicationSettings settings,
            ReplicationPorts ports,
            Supplier<Layout> layout,
            Hints hints,
            PaxosCoordinator rounds,
            LargeReads largeReads) {
        this(settings, ports, layout, hints, rounds, largeReads, new Forwarder(ports, () -> false, () -> 0));
    }

    /** @param layout the one in force */
    public Coordinator(
            ReplicationSettings settings,
            ReplicationPorts ports,
            Supplier<Layout> layout,
            Hints hints,
            PaxosCoordinator rounds,
            LargeReads largeReads,
            Forwarder forwarder) {
        this.ports = ports;
        this.reads = new ReadPath(settings, ports, layout, rounds, largeReads);
        this.writes = new WritePath(settings, ports, layout, rounds, hints, reads, forwarder);
    }

    /**
     * Writes under W replicas.
     *
     * @return fails with {@link KvorumException}: the codes of {@link Outcome#NOT_APPLIED} promise that no replica has
     *     the write, {@code OUTCOME_UNKNOWN} that it may appear later
     */
    public Future<WriteAnswer> write(WriteRequest request) {
        return ended(Kind.WRITE, request.deadlineNanos(), request.waits(), () -> writes.write(request));
    }

    /** Reads under R replicas; fails with {@link KvorumException} when too few answered before the deadline. */
    public Future<ReadAnswer> read(ReadRequest request) {
        return ended(Kind.READ, request.deadlineNanos(), request.waits(), () -> reads.read(request));
    }

    /** Reads a key only for the read repair that follows. */
    public Future<ReadAnswer> repair(String key) {
        return guarded(() -> reads.repair(key));
    }

    /**
     * Reads a key for a watch. Whatever R and the mode of read repair are, the result has every acknowledged write, and no later read of
     * this kind shows anything older.
     */
    public Future<ReadAnswer> readMonotonically(String key, ReplicaObserver observer) {
        return guarded(() -> reads.readMonotonically(key, observer));
    }

    /** Lists keys under R replicas of each; fails with {@link KvorumException} when too few members answered before the deadline. */
    public Future<ListAnswer> list(ListRequest request) {
        return guarded(() -> reads.list(request));
    }

    /** Reads of large records that wait for memory. Callable from any thread. */
    public int waitingReads() {
        return reads.waitingReads();
    }

    /** What the work throws becomes its failure. */
    public static <T> Future<T> guarded(Supplier<Future<T>> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            return Future.failedFuture(e);
        }
    }

    private <T> Future<T> ended(Kind kind, long deadlineNanos, Waits waits, Supplier<Future<T>> work) {
        boolean hurried = ports.millisUntil(deadlineNanos) < MIN_MILLIS;
        return guarded(work).onComplete(done -> {
            waits.end();
            boolean tooShort = done.failed() && hurried && ports.millisUntil(deadlineNanos) == 0;
            ports.listener().requestEnded(kind, tooShort ? Result.REFUSED : resultOf(done.cause()));
        });
    }

    private static Result resultOf(Throwable failure) {
        if (failure == null) {
            return Result.MET;
        }
        if (!(failure instanceof KvorumException known) || known.code().outcome() == Outcome.UNKNOWN) {
            return Result.UNKNOWN;
        }
        return known.code().retryable() && known.code() != FailureCode.ID_TOO_OLD ? Result.UNAVAILABLE : Result.REFUSED;
    }
}
