package io.kvorum.node;

import io.kvorum.bus.Bus;
import io.kvorum.bus.BusMessage;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.coordinator.CoordinatorService;
import io.kvorum.node.front.FrontService;
import io.kvorum.node.front.HomeLoop;
import io.kvorum.node.state.NodeView;
import io.kvorum.replication.ReplicationListener;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/**
 * The verticle that runs one front loop's coordinator and its connections to other nodes. It serves the reads and
 * writes of that loop's HTTP server.
 */
final class FrontVerticle extends VerticleBase {
    private final int number;
    private final LoopPorts.Shared shared;
    private final NodeView view;
    private final ReplicationListener listener;
    private LoopPorts loop;
    private HomeLoop home;
    private Bus.Registration requests;
    /** Null until the home loop's coordinator has started. */
    private volatile FrontService service;

    /** Creates the verticle for the front loop with this number, counted from 1. */
    FrontVerticle(int number, LoopPorts.Shared shared, NodeView view, ReplicationListener listener) {
        this.number = number;
        this.shared = shared;
        this.view = view;
        this.listener = listener;
    }

    @Override
    public Future<?> start() {
        loop = new LoopPorts(context, number, shared);
        home = new HomeLoop(loop.ports().bus(), shared.config());
        requests = loop.serveRequests(this::request);
        return Future.succeededFuture();
    }

    /** Starts this loop's coordinator. Must be called on the home loop, before the node accepts client requests. */
    void begin(KvorumConfig inForce, CoordinatorService ofHome) {
        service = new FrontService(inForce, ofHome, view, loop.ports(), listener);
    }

    private Future<?> request(BusMessage<?> message) {
        FrontService begun = service;
        // Until this coordinator has started, the home loop responds, because it knows what the node is waiting for.
        return begun == null ? home.ask(message) : begun.request(message);
    }

    /** Callable from any thread after {@link #begin}. */
    FrontService service() {
        return service;
    }

    @Override
    public Future<?> stop() {
        requests.unregister();
        loop.close();
        return Future.succeededFuture();
    }
}
