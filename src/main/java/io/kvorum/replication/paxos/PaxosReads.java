package io.kvorum.replication.paxos;

import io.kvorum.replication.Layout;
import io.kvorum.replication.PeerSuspicion;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.request.ReadAnswer;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Linearizable reads, and plain reads of reserved keys. A read ends without a round if a majority holds a chosen state.
 * Otherwise a write is usually under way, with which a round from here would compete, so the read queues at the key's
 * home. Used on the coordinator's loop.
 */
final class PaxosReads {
    private final ProposerContext context;
    private final ReplicationPorts ports;
    private final Supplier<Layout> layout;
    private final LocalRecords local;
    private final PeerSuspicion suspicion;
    /** The reads of a key wait here for each other, so that many share one read of a majority and one call to the home. */
    private final KeyQueues linearizableReads;
    /** The queues of plain reads. They are kept apart, because a key that is busy here is known to be reserved. */
    private final KeyQueues reservedReads;
    /** Reserved keys whose reads have just waited for each other. Their clients are answered together, and return together. */
    private final Set<String> crowded = new HashSet<>();

    PaxosReads(ProposerContext context, Supplier<Layout> layout, LocalRecords local) {
        this.context = context;
        this.ports = context.ports();
        this.layout = layout;
        this.local = local;
        this.suspicion = new PeerSuspicion(ports);
        this.linearizableReads = new KeyQueues(ports);
        this.reservedReads = new KeyQueues(ports);
    }

    Future<ReadAnswer> read(String key, long deadlineNanos) {
        return linearizableReads.read(key, deadlineNanos, () -> readOnce(key, false, deadlineNanos));
    }

    Future<ReadAnswer> readReserved(String key, long deadlineNanos) {
        if (reservedReads.isBusy(key) && crowded.add(key)) {
            ports.scheduler().after(BusyKeys.BUSY_MILLIS, () -> crowded.remove(key));
        }
        return reservedReads.read(key, deadlineNanos, () -> readOnce(key, true, deadlineNanos));
    }

    boolean isBeingReadAsReserved(String key) {
        return reservedReads.isBusy(key) || crowded.contains(key);
    }

    private Future<ReadAnswer> readOnce(String key, boolean repairs, long deadlineNanos) {
        Future<Optional<ReadAnswer>> chosen = local.withState(
                key,
                deadlineNanos,
                own -> hasOpenPromise(own)
                        ? Future.succeededFuture(Optional.empty())
                        : Proposer.ofRead(key, deadlineNanos, context)
                                .read(repairs)
                                .map(learned -> learned.isChosen() ? Optional.of(learned.state()) : Optional.empty()));
        return chosen.compose(
                state -> state.map(Future::succeededFuture).orElseGet(() -> readAtHome(key, repairs, deadlineNanos)));
    }

    /** Whether this node has promised a ballot and accepted nothing since. A read of a majority would only confirm that. */
    private static boolean hasOpenPromise(Versioned own) {
        return own.promised().compareTo(own.maxTimestamp()) > 0;
    }

    private Future<ReadAnswer> readAtHome(String key, boolean repairs, long deadlineNanos) {
        String self = context.settings().self();
        String home = layout.get().ring().replicas(key).nodes().stream()
                .filter(node -> !suspicion.pollUnresponsive(node))
                .findFirst()
                .orElse(self);
        if (home.equals(self)) {
            return readHere(key, deadlineNanos);
        }
        long halfTime = ports.nanosIn(ports.millisUntil(deadlineNanos) / 2);
        return suspicion
                .awaitUnlessUnresponsive(home, context.paxosPorts().forwardRead(home, key, halfTime))
                .transform((response, failure) -> failure != null
                        ? readHere(key, deadlineNanos)
                        : response.map(Future::succeededFuture).orElseGet(() -> readOnce(key, repairs, deadlineNanos)));
    }

    /** Reads in turn with the writes that this node proposes. At a busy key, one of their rounds may answer the read. */
    Future<ReadAnswer> readHere(String key, long deadlineNanos) {
        Supplier<Future<ReadAnswer>> inOwnTurn =
                () -> local.withState(key, deadlineNanos, own -> Proposer.ofRead(key, deadlineNanos, context)
                        .propose(HybridTimestamp.ZERO, own));
        if (!context.queues().isBusy(key)) {
            return context.queues().read(key, deadlineNanos, inOwnTurn);
        }
        return local.withState(key, deadlineNanos, own -> Proposer.ofRead(key, deadlineNanos, context)
                        .read(false))
                .compose(seen -> context.queues()
                        .read(key, deadlineNanos, Optional.of(seen.state().versioned()), inOwnTurn));
    }

    /** See {@link Proposer#rewrite}. */
    Future<ReadAnswer> rewrite(String key) {
        long deadlineNanos = ports.nanosIn(2 * context.settings().peerTimeoutMillis());
        Proposer proposer = Proposer.ofRead(key, deadlineNanos, context);
        return context.queues()
                .inTurn(key, deadlineNanos, chosen -> local.withState(key, deadlineNanos, own -> proposer.rewrite()));
    }
}
