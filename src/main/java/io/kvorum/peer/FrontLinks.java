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
 * A front loop's own batchers and connections to the peers that {@link Peers} knows. A response that carries no new
 * members, incarnations or levels is handled entirely on the front loop. Any other response counts only after the home
 * loop has applied what it carries. Used on one loop, except for {@link #waiting}.
 */
public final class FrontLinks {
    private final Peers peers;
    private final Home home;
    private final Known known;
    private final Clock clock;
    private final Consumer<Runnable> soon;
    private final PeerHttp http;
    private final CallBacklog backlog;
    private final Map<String, PeerLink> links = new ConcurrentHashMap<>();

    /** The messages that a front loop sends to the home loop, which handles them in order. */
    public interface Home {
        /** See {@link Peers#observe}. */
        void observe(String address, Wire.Reply reply);

        /** See {@link Peers#awaitTopology}. Completes on the front loop. */
        Future<Void> awaitTopology(String address, Wire.Reply reply);
    }

    /** The cluster state that the home loop has published. Each supplier may be called from any thread. */
    public record Known(Supplier<Topology> topology, Supplier<Incarnations> incarnations, Supplier<Levels> levels) {}

    /**
     * Creates the links of one front loop.
     *
     * @param wire the front loop's own transport
     * @param soon runs a task after the front loop has handled the events that have already arrived
     */
    public FrontLinks(
            Peers peers, Home home, Known known, Wire wire, Clock clock, Consumer<Runnable> soon, Entropy entropy) {
        this.peers = peers;
        this.home = home;
        this.known = known;
        this.clock = clock;
        this.soon = soon;
        this.backlog = CallBacklog.ofLinks(peers.settings(), links.values());
        this.http = new PeerHttp(
                wire, peers.settings(), known.topology(), known.incarnations(), known.levels(), entropy, this::observe);
    }

    /** Returns this loop's link to a node, or empty if the node is no longer a member. */
    Optional<PeerLink> link(String node) {
        PeerLink atHome = peers.link(node).orElse(null);
        if (atHome == null) {
            return Optional.empty();
        }
        PeerLink link = links.get(node);
        if (link == null || !link.peer().equals(atHome.peer())) {
            links.keySet().removeIf(former -> peers.link(former).isEmpty());
            link = new PeerLink(atHome.peer(), http, backlog, clock, soon, peers.settings(), this::awaitTopology);
            links.put(node, link);
        }
        return Optional.of(link);
    }

    /** The number of items waiting to be sent, over all peers. Callable from any thread. */
    public int waiting() {
        return links.values().stream().mapToInt(PeerLink::waiting).sum();
    }

    private void observe(String address, Wire.Reply reply) {
        peers.noteResponse(reply);
        if (hasNewClusterState(reply)) {
            home.observe(address, reply);
        }
    }

    private Future<Void> awaitTopology(String address, Wire.Reply reply) {
        // The order of the two checks matters: the home loop publishes new information before it is on disk.
        return hasNewClusterState(reply) || peers.isLearning()
                ? home.awaitTopology(address, reply)
                : Future.succeededFuture();
    }

    private boolean hasNewClusterState(Wire.Reply reply) {
        String node = reply.header(InternalHeaders.NODE);
        String incarnation = reply.header(InternalHeaders.INCARNATION);
        return node == null
                || incarnation == null
                || !Peers.reportsTopology(known.topology().get(), reply)
                || !known.incarnations().get().agree(node, incarnation, reply.header(InternalHeaders.KNOWS))
                || !known.incarnations().get().exclusions().agree(reply.header(InternalHeaders.EXCLUSIONS))
                || !known.levels().get().agree(node, reply.header(InternalHeaders.LEVEL));
    }
}
