package io.kvorum.http.internal;

import io.kvorum.bus.CoordinatorMessages.CatchUp;
import io.kvorum.bus.CoordinatorMessages.CheckCluster;
import io.kvorum.bus.CoordinatorMessages.Hear;
import io.kvorum.bus.CoordinatorMessages.HearLevels;
import io.kvorum.bus.NodeBus;
import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.PeerIdentity;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.PublishedState;
import io.kvorum.protocol.InternalHeaders;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * The receiving side of gossip. Every call announces its sender's incarnation, levels and member list. Nearly always this
 * node knows them already, which a comparison of texts shows. Only news goes to the coordinator, over the event bus. Used
 * on one event loop, for calls that have passed {@link PeerGate#accept}.
 */
final class CallerSync {
    private static final Future<Void> DONE = Future.succeededFuture();

    private final NodeBus bus;
    private final PublishedState published;
    /** The member list that this loop last put in a response. It can change while a call waits for the coordinator. */
    private final Supplier<TopologyHeaders> announced;
    /** The timeout of a message for which no call waits. */
    private final long defaultTimeoutMillis;

    CallerSync(NodeBus bus, PublishedState published, Supplier<TopologyHeaders> announced, long defaultTimeoutMillis) {
        this.bus = bus;
        this.published = published;
        this.announced = announced;
        this.defaultTimeoutMillis = defaultTimeoutMillis;
    }

    /**
     * Records the caller's incarnations and levels. A caller that may belong to another cluster with the same name is
     * checked first, because nothing may be learned from such a node.
     */
    Future<Void> observe(Exchange exchange, long deadlineNanos) {
        String caller = exchange.header(PeerHeaders.NODE);
        String incarnation = exchange.header(PeerHeaders.INCARNATION);
        Incarnations incarnations = published.incarnations();
        if (caller == null || incarnation == null || incarnations == null) {
            return DONE;
        }
        String clusterId = announced.get().clusterId();
        if (clusterId == null || !clusterId.equals(exchange.header(PeerHeaders.CLUSTER_ID))) {
            PeerIdentity peer = InternalHeaders.identity(exchange::header, exchange.header(PeerHeaders.ADDRESS));
            if (peer.needsCheck(announced.get().topology(), incarnations)) {
                checkAddress(peer.address());
                return bus.ask(
                                new CheckCluster(peer, exchange.header(PeerHeaders.RECEIVER) != null),
                                exchange.busTimeoutMillis(deadlineNanos))
                        .compose(same -> recordIncarnations(exchange, caller, incarnation, deadlineNanos));
            }
        }
        return recordIncarnations(exchange, caller, incarnation, deadlineNanos);
    }

    private Future<Void> recordIncarnations(Exchange exchange, String caller, String incarnation, long deadlineNanos) {
        recordLevels(exchange, caller);
        String exclusions = exchange.header(PeerHeaders.EXCLUSIONS);
        Incarnations known = published.incarnations();
        if (known.agree(caller, incarnation, exchange.header(PeerHeaders.KNOWS))
                && known.exclusions().agree(exclusions)) {
            return DONE;
        }
        Hear message = new Hear(caller, incarnation, exchange.header(PeerHeaders.KNOWS), exclusions);
        return bus.ask(message, exchange.busTimeoutMillis(deadlineNanos));
    }

    /**
     * Passes the caller's levels to the coordinator without waiting. The levels of a caller with a different member
     * list are ignored for now, which is harmless because every call carries them.
     */
    private void recordLevels(Exchange exchange, String caller) {
        String callerLevels = exchange.header(PeerHeaders.LEVEL);
        String digest = exchange.header(PeerHeaders.TOPOLOGY);
        if (!published.levels().agree(caller, callerLevels)
                && announced.get().topology().digest().equals(digest)) {
            bus.ask(new HearLevels(caller, callerLevels, digest), defaultTimeoutMillis);
        }
    }

    /** Completes when this node has caught up with the caller's member list; at once if it has the same one. */
    Future<Void> syncTopology(Exchange exchange, long deadlineNanos) {
        String epoch = exchange.header(PeerHeaders.EPOCH);
        String digest = exchange.header(PeerHeaders.TOPOLOGY);
        if (epoch == null || digest == null || announced.get().matches(epoch, digest)) {
            return DONE;
        }
        String address = exchange.header(PeerHeaders.ADDRESS);
        if (address == null) {
            return DONE;
        }
        CatchUp catchUp = new CatchUp(PeerHeaders.number(InternalHeaders.EPOCH, epoch), digest, checkAddress(address));
        return bus.ask(catchUp, exchange.busTimeoutMillis(deadlineNanos)).map(done -> {
            PeerGate.checkDeadline(exchange, deadlineNanos);
            return null;
        });
    }

    static String checkAddress(String address) {
        try {
            return new Member("sender", address).address();
        } catch (IllegalArgumentException e) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "The header " + InternalHeaders.ADDRESS + " is invalid: " + e.getMessage());
        }
    }
}
