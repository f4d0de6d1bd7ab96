package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.failure.Outcome;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.ReplicationListener.Kind;
import io.kvorum.replication.ReplicationListener.Result;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListRequest;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.PreferenceList;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Sibling;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** Turns a client's request into calls to the key's replicas and their answers into one answer. */
public final class Coordinator {
    /**
     * Less time is too little to tell anything: a disk or a processor that is well may need as long for once. When such a deadline
     * passes, that is the client's doing.
     */
    public static final long LEAST_MILLIS = 100;

    private final ReplicationSettings settings;
    private final ReplicationPorts ports;
    private final Supplier<Layout> layout;
    private final Hints hints;
    private final ReadCoordination.Shared reads;
    private final ListCoordination.Shared lists;
    private final WriteFanOut copies;
    private final Rounds rounds;

    /** @param layout the one in force */
    public Coordinator(
            ReplicationSettings settings,
            ReplicationPorts ports,
            Supplier<Layout> layout,
            Hints hints,
            Rounds rounds,
            LargeReads largeReads) {
        this.settings = settings;
        this.ports = ports;
        this.layout = layout;
        this.hints = hints;
        this.reads = new ReadCoordination.Shared(
                new ReadRepair(settings, ports),
                new ReplicaPace(settings.peerTimeoutMillis()),
                largeReads,
                new DeferredCalls(ports.scheduler(), settings.busy().reads()));
        this.lists = new ListCoordination.Shared(
                new ReplicaPace(settings.peerTimeoutMillis()), new PageTurns(settings, ports));
        this.copies = new WriteFanOut(settings.self(), settings.busy().writes(), ports);
        this.rounds = rounds;
    }

    /**
     * Writes under W replicas.
     *
     * @return fails with {@link KvorumException}: the codes of {@link Outcome#NOT_APPLIED} promise that no replica has
     *     the write, {@code OUTCOME_UNKNOWN} that it may appear later
     */
    public Future<WriteAnswer> write(WriteRequest request) {
        return ended(Kind.WRITE, request.deadlineNanos(), () -> writeUnder(layout.get(), request));
    }

    private Future<WriteAnswer> writeUnder(Layout asOf, WriteRequest request) {
        asOf.requirePossible(request.w());
        Quorum quorum = quorum(
                asOf, request.key(), Layout.required(request.w(), QuorumSpec::w), FailureCode.WRITE_QUORUM_UNAVAILABLE);
        PreferenceList replicas = new PreferenceList(quorum.replicas());
        requireTime(request.deadlineNanos());
        if (request.needsRounds() || (request.keepsExpiry() && settings.policy() == ConflictPolicy.LWW)) {
            rounds.requirePossible();
            return rounds.write(request, replicas);
        }
        if (!replicas.contains(settings.self())) {
            return forward(request, replicas, asOf);
        }
        requireReachable(quorum);
        if (request.keepsExpiry()) {
            return seen(request).compose(seen -> toReplicas(request.expiringWith(seen.versioned()), quorum, asOf));
        }
        if (request.changesEnd()) {
            return seen(request)
                    .compose(seen -> settings.goesByRounds(seen.versioned())
                            ? rounds.write(request, replicas)
                            : toReplicas(repeating(request, seen), quorum, asOf));
        }
        return settings.policy() == ConflictPolicy.SIBLINGS && request.isBlindDelete()
                ? readFirst(request).compose(seen -> toReplicas(seen, quorum, asOf))
                : toReplicas(request, quorum, asOf);
    }

    /**
     * A tombstone replaces only what it covers, and this replica may have missed what others acknowledged. Who deletes a
     * key unread wants all of that gone.
     */
    private Future<WriteRequest> readFirst(WriteRequest delete) {
        return seen(delete).map(seen -> delete.having(seen.versioned()));
    }

    /** What there is of a key before it is written. */
    private Future<ReadAnswer> seen(WriteRequest request) {
        return readFromReplicas(new ReadRequest(request.key(), RequestOptions.NONE, request.deadlineNanos()))
                .recover(failure -> Future.failedFuture(new KvorumException(
                        FailureCode.WRITE_QUORUM_UNAVAILABLE, whyReadFirst(request) + failure.getMessage())));
    }

    private static String whyReadFirst(WriteRequest request) {
        if (request.keepsExpiry()) {
            return "A write with ttl=keep reads first which expiry there is: ";
        }
        return request.changesEnd()
                ? "A change of the end reads first what is to end: "
                : "A delete without a context reads first what there is to delete: ";
    }

    /** @throws KvorumException when there is no value, or more than the one that an end can belong to */
    private static WriteRequest repeating(WriteRequest change, ReadAnswer seen) {
        if (!AnswerJson.isFound(seen)) {
            throw AnswerJson.notFound(seen, seen.contextOrNull());
        }
        Sibling only = AnswerJson.onlyValue(seen.versioned());
        if (only == null) {
            throw new KvorumException(
                    FailureCode.TOO_MANY_SIBLINGS,
                    "The key has " + seen.versioned().values().size()
                            + " values, of which each has its own end; write the one that is to stay, with the context of a GET");
        }
        return change.repeating(only, seen.versioned());
    }

    private Future<WriteAnswer> toReplicas(WriteRequest request, Quorum quorum, Layout asOf) {
        WriteCoordination write = new WriteCoordination(request, quorum, asOf.spec(), settings, ports, hints, copies);
        return write.start().transform((met, failure) -> {
            if (failure == null) {
                return onReplicasInForce(request, asOf, met);
            }
            PreferenceList replicas = new PreferenceList(quorum.replicas());
            if (ReplicaFailures.isReserved(failure)) {
                return rounds.write(request.asAsked(), replicas);
            }
            Sibling sent = write.leftToRounds();
            if (sent != null) {
                return rounds.finish(request, sent);
            }
            return write.isMinted()
                            && ReplicaFailures.is(failure, FailureCode.OUTCOME_UNKNOWN)
                            && mayRetry(asOf, request.deadlineNanos())
                    ? sendAgain(request, write.answer(), List.of())
                    : deleteThroughOthers(request, replicas, failure)
                            .compose(deleted -> onReplicasInForce(request, asOf, deleted));
        });
    }

    /** Whether a request that has failed gets another try, because another layout has been elected since it began. */
    private boolean mayRetry(Layout asOf, long deadlineNanos) {
        return layout.get().version() != asOf.version() && !ports.isOver(deadlineNanos);
    }

    /**
     * A full memory takes no tombstone of a key that it never held, and a disk may be too full for any. Another replica may hold
     * the key, and must get rid of it all the more.
     */
    private Future<WriteAnswer> deleteThroughOthers(WriteRequest request, PreferenceList replicas, Throwable failure) {
        boolean full = ReplicaFailures.isFull(failure);
        List<String> others = replicas.nodes().stream()
                .filter(node ->
                        !node.equals(settings.self()) && ports.replicas().admits(node))
                .toList();
        return full && request.isDelete() && !request.forwarded() && !others.isEmpty()
                ? forwardToNext(request, others, 0, failure)
                : Future.failedFuture(failure);
    }

    /** The replicas may have changed while they were asked; an ack speaks of those in force when it is given. */
    private Future<WriteAnswer> onReplicasInForce(WriteRequest request, Layout asOf, WriteAnswer met) {
        Layout inForce = layout.get();
        if (!inForce.hasMoved(request.key(), asOf)) {
            return Future.succeededFuture(met.shownAt(ports.clock().wallMillis()));
        }
        // A node may have dropped what it acknowledged under another elected layout.
        return sendAgain(
                request,
                met,
                inForce.version() == asOf.version() ? met.evidence().nodes() : List.of());
    }

    private Future<WriteAnswer> sendAgain(WriteRequest request, WriteAnswer written, List<String> acked) {
        Layout asOf = layout.get();
        MovedReplicas moved = new MovedReplicas(request, written, asOf, settings, ports, hints);
        return moved.start(acked).transform((met, failure) -> {
            if (failure == null) {
                return onReplicasInForce(request, asOf, met);
            }
            if (moved.isLeftToRounds()) {
                return rounds.finish(request, written.versioned().last());
            }
            return mayRetry(asOf, request.deadlineNanos())
                    ? sendAgain(request, written, List.of())
                    : Future.failedFuture(failure);
        });
    }

    /** Reads under R replicas; fails with {@link KvorumException} when too few answered before the deadline. */
    public Future<ReadAnswer> read(ReadRequest request) {
        return ended(Kind.READ, request.deadlineNanos(), () -> {
            if (request.isLinearizable()) {
                return readInRounds(request);
            }
            return rounds.isBeingReadAsReserved(request.key()) && isMetByMajority(request.r())
                    ? readReserved(request)
                    : readFromReplicas(request, true, null);
        });
    }

    private boolean isMetByMajority(QuorumLevel r) {
        Layout inForce = layout.get();
        inForce.requirePossible(r);
        return Layout.required(r, QuorumSpec::r).applyAsInt(inForce.spec())
                <= inForce.spec().majority();
    }

    private Future<ReadAnswer> readInRounds(ReadRequest request) {
        rounds.requirePossible();
        requireTime(request.deadlineNanos());
        return rounds.read(request.key(), request.deadlineNanos());
    }

    private Future<ReadAnswer> readReserved(ReadRequest request) {
        requireTime(request.deadlineNanos());
        return rounds.readReserved(request.key(), request.deadlineNanos());
    }

    /** Reads a key only for the read repair that follows. */
    public Future<ReadAnswer> repair(String key) {
        return guarded(() -> readFromReplicas(
                new ReadRequest(key, RequestOptions.NONE, ports.nanosIn(settings.peerTimeoutMillis()))));
    }

    /**
     * Reads a key for a watch. Whatever R and the mode of read repair are, the result has every acknowledged write, and no later read of
     * this kind shows anything older.
     */
    public Future<ReadAnswer> readMonotonically(String key, ReplicaObserver observer) {

        return guarded(() -> readFromReplicas(
                new ReadRequest(key, RequestOptions.NONE, ports.nanosIn(settings.peerTimeoutMillis())),
                true,
                observer));
    }

    private Future<ReadAnswer> readFromReplicas(ReadRequest request) {
        return readFromReplicas(request, false, null);
    }

    /**
     * @param heedsPromises whether a key that turns out to be reserved is read linearizably
     * @param observer null but for a monotonic read
     */
    private Future<ReadAnswer> readFromReplicas(ReadRequest request, boolean heedsPromises, ReplicaObserver observer) {
        Layout asOf = layout.get();
        asOf.requirePossible(request.r());
        ToIntFunction<QuorumSpec> required =
                observer == null ? Layout.required(request.r(), QuorumSpec::r) : QuorumSpec::monotonicR;
        Quorum quorum = quorum(asOf, request.key(), required, FailureCode.READ_QUORUM_UNAVAILABLE);
        requireTime(request.deadlineNanos());
        ReadCoordination read = new ReadCoordination(
                        request, askingOrder(quorum.nodes(), reads.pace()), quorum, asOf, settings, ports, reads)
                .monotonic(observer);
        return read.start().transform((answer, failure) -> {
            if (failure != null
                    && heedsPromises
                    && read.isOvertakenByRound()
                    && !ports.isOver(request.deadlineNanos())) {
                return readReserved(request);
            }
            if (failure != null && mayRetry(asOf, request.deadlineNanos())) {
                return readFromReplicas(request, heedsPromises, observer);
            }
            if (failure != null) {
                return read.needsRepairByMember()
                        ? repairByMember(request, quorum, failure)
                                .compose(repaired -> readFromReplicas(request, heedsPromises, observer))
                        : Future.failedFuture(failure);
            }
            if (heedsPromises && settings.goesByRounds(answer.versioned())) {
                return readReserved(request);
            }
            // The replicas that answered may be none any more, and newer writes have gone to others.
            return layout.get().hasMoved(request.key(), asOf)
                    ? readFromReplicas(request, heedsPromises, observer)
                    : Future.succeededFuture(answer.shownAt(ports.clock().wallMillis()));
        });
    }

    /**
     * Replicas take no old value from a node that has left, because it may have been deleted since. During a move the next replicas lack
     * most old values, so each blocking read at such a node would fail.
     *
     * @param failure of the read, which stands unless the repair leaves time for another try
     */
    private Future<Void> repairByMember(ReadRequest request, Quorum quorum, Throwable failure) {
        String member = askingOrder(quorum.replicas(), reads.pace()).get(0);
        return ports.replicas()
                .repair(member, request.key(), request.deadlineNanos())
                .transform(repaired -> repaired.succeeded() && !ports.isOver(request.deadlineNanos())
                        ? Future.succeededFuture()
                        : Future.failedFuture(failure));
    }

    /** Lists keys under R replicas of each; fails with {@link KvorumException} when too few members answered before the deadline. */
    public Future<ListAnswer> list(ListRequest request) {
        return guarded(() -> {
            requireTime(request.deadlineNanos());
            layout.get().requirePossible(request.options().get(RequestFields.R));
            return new ListCoordination(
                            request,
                            settings,
                            ports,
                            new ListCoordination.Cluster(
                                    layout, asOf -> askingOrder(asOf.nodes(), lists.pace()), this::readFromReplicas),
                            lists)
                    .start();
        });
    }

    /** Reads of large records that wait for memory. Callable from any thread. */
    public int waitingReads() {
        return reads.largeReads().waiting();
    }

    private static Quorum quorum(Layout asOf, String key, ToIntFunction<QuorumSpec> needed, FailureCode code) {
        Quorum quorum = asOf.quorum(key, needed);
        List<String> replicas = quorum.replicas();
        int required = quorum.required();
        if (replicas.size() < required) {
            throw new KvorumException(
                    code,
                    "The request needs " + required + " replicas and the cluster has " + replicas.size()
                            + (replicas.size() == 1 ? " member" : " members")
                            + "; add members or ask for a smaller quorum",
                    Map.of("required", required, "members", replicas.size()));
        }
        return quorum;
    }

    private void requireTime(long deadlineNanos) {
        if (ports.isOver(deadlineNanos)) {
            throw new KvorumException(
                    FailureCode.DEADLINE_EXPIRED, "The request's time was over before this node began to work on it");
        }
    }

    /** A write that cannot reach W must not leave traces on the replicas that it could reach. */
    private void requireReachable(Quorum quorum) {
        List<String> replicas = quorum.replicas();
        int required = quorum.required();
        List<String> down = new ArrayList<>();
        for (String node : replicas) {
            if (!node.equals(settings.self()) && !ports.replicas().admits(node)) {
                down.add(node);
            }
        }
        int reachable = replicas.size() - down.size();
        if (reachable < required) {
            throw new KvorumException(
                    FailureCode.WRITE_QUORUM_UNAVAILABLE,
                    "The write needs " + required + " replicas and " + reachable + " can be reached; down: " + down,
                    Map.of("required", required, "reachable", reachable, "down", down));
        }
        if (quorum.isJoint()) {
            requireReachable(quorum.next());
        }
    }

    /** This node first, for it answers soonest; nodes that keep being late after the others, nodes known to be down last. */
    private List<String> askingOrder(List<String> nodes, ReplicaPace pace) {
        List<String> order = new ArrayList<>(nodes.size());
        List<String> slow = new ArrayList<>(0);
        List<String> down = new ArrayList<>(0);
        if (nodes.contains(settings.self())) {
            order.add(settings.self());
        }
        for (String node : nodes) {
            if (!node.equals(settings.self())) {
                (!ports.replicas().admits(node) ? down : pace.isSlow(node) ? slow : order).add(node);
            }
        }
        reads.deferred().prefer(order, nodes.contains(settings.self()) ? 1 : 0);
        order.addAll(slow);
        order.addAll(down);
        return order;
    }

    /** A node learns what its caller knows before it answers. So after a switch it is the one that knows better, and passes the write on. */
    private Future<WriteAnswer> forward(WriteRequest request, PreferenceList replicas, Layout asOf) {
        if (request.forwarded() && asOf.version() == 0) {
            throw new KvorumException(
                    FailureCode.UNAVAILABLE,
                    "This node is no replica of the key in its ring of epoch "
                            + asOf.ring().epoch() + "; the sender's ring differs");
        }
        List<String> live = replicas.nodes().stream()
                .filter(ports.replicas()::admits)
                .sorted(Comparator.comparing(ports.replicas()::suspects))
                .toList();
        return forwardToNext(request, live, 0, null)
                .recover(failure -> ReplicaFailures.isForAnother(failure) && mayRetry(asOf, request.deadlineNanos())
                        ? writeUnder(layout.get(), request)
                        : Future.failedFuture(failure));
    }

    private Future<WriteAnswer> forwardToNext(WriteRequest request, List<String> live, int next, Throwable last) {
        boolean late = ports.isOver(request.deadlineNanos());
        if (next == live.size() || late) {
            return Future.failedFuture(new KvorumException(
                    FailureCode.WRITE_QUORUM_UNAVAILABLE,
                    "None of the key's replicas could take the write"
                            + (late ? " in time" : "")
                            + (last == null ? "; all are down" : "; the last said: " + last.getMessage())));
        }
        String node = live.get(next);
        ports.listener().forwarded(node);
        return ports.replicas()
                .forward(node, request)
                .recover(failure -> ReplicaFailures.isForAnother(failure)
                        ? forwardToNext(request, live, next + 1, failure)
                        : Future.failedFuture(failure));
    }

    /** What the work throws becomes its failure. */
    public static <T> Future<T> guarded(Supplier<Future<T>> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            return Future.failedFuture(e);
        }
    }

    private <T> Future<T> ended(Kind kind, long deadlineNanos, Supplier<Future<T>> work) {
        boolean hurried = ports.millisUntil(deadlineNanos) < LEAST_MILLIS;
        return guarded(work).onComplete(done -> {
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
        return known.code().retryable() ? Result.UNAVAILABLE : Result.REFUSED;
    }
}
