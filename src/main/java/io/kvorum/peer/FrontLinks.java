package io.kvorum.peer;

import io.kvorum.cluster.Incarnations;
import io.kvorum.cluster.Levels;
import io.kvorum.cluster.Topology;
import io.kvorum.port.Clock;
import io.kvorum.port.Entropy;
import io.kvorum.protocol.InternalHeaders;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A front loop's links to the other nodes: lanes and connections of its own, to the peers that {@link Peers} knows. An answer that tells
 * nothing new stays on this loop. Any other counts only when the home loop has learnt from it. Used on one loop, but for {@link #waiting}.
 */
public final class FrontLinks {
    private final Peers peers;
    private final Home home;
    private final Known known;
    private final Clock clock;
    private final Consumer<Runnable> soon;
    private final PeerHttp http;
    private final Map<String, PeerLink> links = new ConcurrentHashMap<>();

    /** Messages to the home loop, which takes them in their order. */
    public interface Home {
        /** See {@link Peers#observe}. */
        void observe(String address, Wire.Reply reply);

        /** See {@link Peers#learnt}. Completes on the front loop. */
        Future<Void> learnt(String address, Wire.Reply reply);
    }

    /** What the home loop has published. Each may be asked from any thread. */
    public record Known(Supplier<Topology> topology, Supplier<Incarnations> incarnations, Supplier<Levels> levels) {}

    /**
     * Wires a front loop.
     *
     * @param wire of this loop
     * @param soon runs a task when this loop has dealt with what has arrived by now
     */
    public FrontLinks(
            Peers peers, Home home, Known known, Wire wire, Clock clock, Consumer<Runnable> soon, Entropy entropy) {
        this.peers = peers;
        this.home = home;
        this.known = known;
        this.clock = clock;
        this.soon = soon;
        this.http = new PeerHttp(
                wire, peers.settings(), known.topology(), known.incarnations(), known.levels(), entropy, this::observe);
    }

    /** Empty when the node is no member any more. */
    Optional<PeerLink> link(String node) {
        PeerLink atHome = peers.link(node).orElse(null);
        if (atHome == null) {
            return Optional.empty();
        }
        PeerLink link = links.get(node);
        if (link == null || !link.peer().equals(atHome.peer())) {
            links.keySet().removeIf(former -> peers.link(former).isEmpty());
            link = new PeerLink(atHome.peer(), http, clock, soon, peers.settings(), this::learnt);
            links.put(node, link);
        }
        return Optional.of(link);
    }

    /** Items that wait to be sent, over all peers. Callable from any thread. */
    public int waiting() {
        return links.values().stream().mapToInt(PeerLink::waiting).sum();
    }

    private void observe(String address, Wire.Reply reply) {
        if (isNews(reply)) {
            home.observe(address, reply);
        }
    }

    private Future<Void> learnt(String address, Wire.Reply reply) {
        // In this order: the home loop publishes what it hears before that is on disk.
        return isNews(reply) || peers.isLearning() ? home.learnt(address, reply) : Future.succeededFuture();
    }

    private boolean isNews(Wire.Reply reply) {
        String node = reply.header(InternalHeaders.NODE);
        String incarnation = reply.header(InternalHeaders.INCARNATION);
        return node == null
                || incarnation == null
                || !Peers.tellsOf(known.topology().get(), reply)
                || !known.incarnations().get().agree(node, incarnation, reply.header(InternalHeaders.KNOWS))
                || !known.levels().get().agree(node, reply.header(InternalHeaders.LEVEL));
    }
}
