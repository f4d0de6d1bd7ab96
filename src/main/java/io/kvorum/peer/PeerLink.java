package io.kvorum.peer;

import io.kvorum.cluster.Sickness;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.paxos.PaxosMessage;
import io.kvorum.paxos.Vote;
import io.kvorum.port.Clock;
import io.kvorum.protocol.FetchCodec;
import io.kvorum.protocol.PeerCall;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.protocol.VoteCodec;
import io.kvorum.protocol.WatchCalls;
import io.kvorum.replication.Replicas;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * One event loop's link to a peer. It batches calls by kind, and reports their outcomes to the peer's failure detector.
 */
final class PeerLink {
    private final Peer peer;
    private final PeerHttp http;
    private final Clock clock;
    private final BiFunction<String, Wire.Reply, Future<Void>> awaitTopology;
    /**
     * The minimum timeout whose expiry counts against the peer. A call with less time lost the rest while its items
     * were queued.
     */
    private final long minFairTimeoutMillis;

    private final PeerBatcher.Memory memory;
    private final PipelinePermits permits;
    private final PeerBatcher<Record, Void> stores;
    /** A separate batcher for large records, so that a megabyte in transit does not delay small records. */
    private final PeerBatcher<Record, Void> largeStores;

    private final PeerBatcher<FetchCodec.FetchItem, Record> fetches;
    private final PeerBatcher<PaxosMessage, Vote> paxosWrites;
    private final PeerBatcher<PaxosMessage, Vote> largePaxosWrites;
    /** A separate batcher for Paxos reads, which need no disk write and must not wait behind messages that do. */
    private final PeerBatcher<PaxosMessage, Vote> paxosReads;

    private final long timeoutMillis;

    /** The most recent probe. At most one is in flight. */
    private Future<?> probe = Future.succeededFuture();

    /** The earliest time at which {@link #recheck} sends another ping. */
    private long nextRecheckNanos;

    /** The forwarded inserts that may be waiting at the peer. Each holds a connection. */
    private int queuedInserts;

    private int pingsInFlight;

    /**
     * @param backlog shared by all links of the loop
     * @param soon runs a task after the loop has handled the events that have already arrived
     * @param awaitTopology completes when this node has learned the topology that a response from an address announced; fails
     *     if it could not
     */
    PeerLink(
            Peer peer,
            PeerHttp http,
            CallBacklog backlog,
            Clock clock,
            Consumer<Runnable> soon,
            PeerSettings settings,
            BiFunction<String, Wire.Reply, Future<Void>> awaitTopology) {
        this.peer = peer;
        this.http = http;
        this.memory = backlog.of(peer::isResponsive);
        this.permits = backlog.newPermits();
        this.clock = clock;
        this.awaitTopology = awaitTopology;
        this.nextRecheckNanos = clock.nanoTime();
        this.timeoutMillis = settings.peerTimeoutMillis();
        this.minFairTimeoutMillis = settings.peerTimeoutMillis() / 2;
        this.stores = newBatcher(PeerCalls.REPLICATE, record -> record.line().length + 1, soon, settings);
        this.largeStores = newBatcher(PeerCalls.REPLICATE, record -> record.line().length + 1, soon, settings);
        this.fetches = newBatcher(PeerCalls.FETCH, FetchCodec.FetchItem::length, soon, settings);
        this.paxosWrites = newBatcher(PeerCalls.VOTE, VoteCodec::length, soon, settings);
        this.paxosReads = newBatcher(PeerCalls.VOTE, VoteCodec::length, soon, settings);
        this.largePaxosWrites = newBatcher(PeerCalls.VOTE, VoteCodec::length, soon, settings);
    }

    private <I, O> PeerBatcher<I, O> newBatcher(
            PeerCall<List<I>, List<Future<O>>> call,
            ToIntFunction<I> weigher,
            Consumer<Runnable> soon,
            PeerSettings settings) {
        return new PeerBatcher<>(
                (items, timeout) -> peer.track(true, () -> send(call, items, timeout)),
                weigher,
                PeerLink::isUnsized,
                memory,
                permits,
                clock,
                soon,
                settings.batchRecords(),
                settings.batchBytes());
    }

    /**
     * Whether the item is a fetch for which no memory is reserved. A read sizes its reservation by the local record, so
     * it has none if this node lacks the key.
     */
    private static boolean isUnsized(Object item) {
        return item instanceof FetchCodec.FetchItem fetchItem && fetchItem.held() == null;
    }

    Peer peer() {
        return peer;
    }

    void moveTo(String newAddress) {
        peer.moveTo(newAddress);
    }

    void presumeUp() {
        peer.presumeUp();
    }

    Future<Void> store(Record record, long deadlineNanos) {
        PeerBatcher<Record, Void> batcher = record.line().length > Record.SMALL_BYTES ? largeStores : stores;
        return ifAdmitted(() -> batcher.submit(record, deadlineNanos));
    }

    /**
     * Fetches the peer's record of a key, and yields null if the peer has none.
     *
     * @param held this node's own record of the key; null if it has none
     */
    Future<Record> fetch(String key, Replicas.DigestedRecord held, long deadlineNanos) {
        return ifAdmitted(() -> fetches.submit(new FetchCodec.FetchItem(key, held), deadlineNanos))
                // Every response contains at least one record, so these retries terminate.
                .recover(failure ->
                        failure == FetchCodec.OMITTED ? fetch(key, held, deadlineNanos) : Future.failedFuture(failure));
    }

    Future<Vote> vote(PaxosMessage message, long deadlineNanos) {
        PeerBatcher<PaxosMessage, Vote> batcher = message instanceof PaxosMessage.Read
                ? paxosReads
                : VoteCodec.length(message) > Record.SMALL_BYTES ? largePaxosWrites : paxosWrites;
        return ifAdmitted(() -> batcher.submit(message, deadlineNanos));
    }

    /** An insert that cannot wait at the peer, which may be too old for that, runs there at once. */
    Future<WriteAnswer> forward(WriteRequest request) {
        if (request.place() == null) {
            return peer.track(false, () -> request(PeerCalls.COORDINATE, request, remainingMillis(request)));
        }
        if (queuedInserts >= HttpWire.QUEUED_PER_PEER
                || (request.mayWait() && request.place().isCutShort())) {
            return forward(request.withPlace(null));
        }
        Future<Void> hangUp =
                request.mayWait() ? Future.future(cut -> request.place().whenCutShort(cut::complete)) : null;
        // The call is not tracked, because its duration says nothing about the peer.
        Future<WriteAnswer> call = ifAdmitted(() -> send(PeerCalls.QUEUE, request, remainingMillis(request), hangUp));
        queuedInserts++;
        return call.andThen(ended -> queuedInserts--);
    }

    private long remainingMillis(WriteRequest request) {
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(request.deadlineNanos() - clock.nanoTime()));
    }

    /** Pings the peer, and yields its wall clock time. */
    Future<Long> ping(long timeoutMillis) {
        pingsInFlight++;
        Future<Long> response = peer.track(
                true,
                () -> peer.tryAdmitCall()
                        ? send(PeerCalls.PING, null, timeoutMillis)
                        : Future.failedFuture(peer.downFailure()));
        return response.onComplete(ended -> pingsInFlight--);
    }

    int pingsInFlight() {
        return pingsInFlight;
    }

    /** Pings the peer, unless the previous probe is still in flight. */
    void probe() {
        if (probe.isComplete()) {
            probe = ping(timeoutMillis);
        }
    }

    /** Like {@link #probe}, but ignores the backoff of a peer that is down. */
    void recheck() {
        long now = clock.nanoTime();
        if (probe.isComplete() && now - nextRecheckNanos >= 0) {
            nextRecheckNanos = now + TimeUnit.MILLISECONDS.toNanos(Peers.RECHECK_MILLIS);
            probe = peer.track(true, () -> send(PeerCalls.PING, null, timeoutMillis));
        }
    }

    /** The timeout for a call that has no deadline of its own. */
    long timeoutMillis() {
        return timeoutMillis;
    }

    /** Calls the peer, unless it is down. */
    <Q, A> Future<A> request(PeerCall<Q, A> call, Q message, long timeoutMillis) {
        return ifAdmitted(() -> send(call, message, timeoutMillis));
    }

    /** Makes the call if the failure detector admits it, and otherwise fails fast. */
    private <T> Future<T> ifAdmitted(Supplier<Future<T>> call) {
        if (peer.isPingOnly()) {
            probe();
            return Future.failedFuture(peer.downFailure());
        }
        return peer.tryAdmitCall() ? call.get() : Future.failedFuture(peer.downFailure());
    }

    /** Calls the peer even if it is down, and records the outcome in its health. */
    <Q, A> Future<A> send(PeerCall<Q, A> call, Q message, long timeoutMillis) {
        return send(call, message, timeoutMillis, null);
    }

    private <Q, A> Future<A> send(PeerCall<Q, A> call, Q message, long timeoutMillis, Future<Void> hangUp) {
        long beganNanos = clock.nanoTime();
        boolean isProbe = !peer.reachable();
        return http.call(call, message, peer.node(), peer.address(), timeoutMillis, hangUp)
                .compose(reply -> PeerHttp.requireFrom(peer.node(), reply))
                .onSuccess(reply -> peer.responded(reply.header(Sickness.HEADER)))
                .recover(failure -> {
                    KvorumException known = http.translateFailure(peer.node(), peer.address(), failure);
                    if (countsAgainstPeer(failure, call, timeoutMillis)) {
                        long tookMillis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - beganNanos);
                        boolean wasSlow = tookMillis >= minFairTimeoutMillis;
                        // A TCP proxy sends no response of its own, but keeps accepting connections and dropping them.
                        boolean wasDropped = isProbe && !wasSlow && known.code() == FailureCode.OUTCOME_UNKNOWN;
                        boolean viaProxy = failure instanceof ProxyReplyException || wasDropped;
                        peer.failed(new Peer.FailedCall(known, beganNanos, wasSlow, viaProxy), failure);
                        failWaiting();
                    } else if (failure instanceof KvorumException) {
                        peer.responded();
                    }
                    return Future.failedFuture(known);
                })
                // A response about keys, given under a newer topology, must not be counted under the old topology.
                .compose(reply -> call.isAboutKeys()
                        ? awaitTopology.apply(peer.address(), reply).map(reply)
                        : Future.succeededFuture(reply))
                .map(reply -> PeerHttp.decodeResponse(call, message, reply));
    }

    /** Whether a failed call is evidence that the peer is down. */
    private boolean countsAgainstPeer(Throwable failure, PeerCall<?, ?> call, long timeoutMillis) {
        if (failure instanceof ProxyReplyException proxy && proxy.isTooLarge()) {
            // Smaller calls may still get through the proxy, and a ping finds out whether they do.
            return call.route().type() == null;
        }
        // The duration of a forwarded write depends on the client's timeout and the other replicas, not on the peer. A
        // node that lists its keys for the first time has to sort them.
        boolean mayTakeLonger = PeerCalls.isForward(call.route().path())
                || call.equals(PeerCalls.PACKED_KEYS)
                || call.equals(WatchCalls.SWEEP)
                || call.equals(WatchCalls.REPLAY)
                || (call.isAboutKeys() && timeoutMillis < minFairTimeoutMillis);
        // A peer that responds to other calls is only busy. Marking it down would fail everything queued for it, and
        // the retries would make it busier.
        return PeerHttp.meansDown(failure)
                && !(failure instanceof TimeoutException
                        && (mayTakeLonger || peer.wasHealthyWithin(minFairTimeoutMillis)));
    }

    private void failWaiting() {
        stores.failWaiting(peer.downFailure());
        largeStores.failWaiting(peer.downFailure());
        fetches.failWaiting(peer.downFailure());
        paxosWrites.failWaiting(peer.downFailure());
        largePaxosWrites.failWaiting(peer.downFailure());
        paxosReads.failWaiting(peer.downFailure());
    }

    /** Whether the last call succeeded. If it did not, pings detect when the peer is back. */
    boolean reachable() {
        return peer.reachable();
    }

    boolean isSuspected() {
        return peer.isSuspected();
    }

    OptionalLong lastContactNanos() {
        return peer.lastContactNanos();
    }

    int waiting() {
        return stores.waiting()
                + largeStores.waiting()
                + fetches.waiting()
                + paxosWrites.waiting()
                + largePaxosWrites.waiting()
                + paxosReads.waiting();
    }
}
