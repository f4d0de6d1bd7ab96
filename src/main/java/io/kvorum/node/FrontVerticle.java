package io.kvorum.node;

import io.kvorum.bus.Bus;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.Question;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.ReplicationListener;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/** Owns the coordinator of one front loop and its wire to the other nodes; serves the reads and writes of that loop's HTTP server. */
final class FrontVerticle extends VerticleBase {
    private final int number;
    private final LoopPorts.Shared shared;
    private final NodeView view;
    private final ReplicationListener listener;
    private LoopPorts loop;
    private Bus.Registration requests;
    /** Null until the home loop's coordinator has begun. */
    private volatile FrontService service;

    /** @param number of the front loop, from 1 on */
    FrontVerticle(int number, LoopPorts.Shared shared, NodeView view, ReplicationListener listener) {
        this.number = number;
        this.shared = shared;
        this.view = view;
        this.listener = listener;
    }

    @Override
    public Future<?> start() {
        loop = new LoopPorts(context, number, shared);
        requests = loop.ports().bus().serve(NodeBus.Part.REQUESTS, this::request);
        return Future.succeededFuture();
    }

    /** Coordinates from now on. To be called on the home loop, before the node takes clients' requests. */
    void begin(CoordinatorService home) {
        service = new FrontService(shared.config(), home, view, loop.ports(), listener);
    }

    private Future<?> request(Question<?> question) {
        FrontService begun = service;
        if (begun == null) {
            throw new KvorumException(FailureCode.NOT_READY, "The node is starting, and has not found its cluster yet");
        }
        return begun.request(question);
    }

    /** Callable from any thread after {@link #begin}. */
    FrontService service() {
        return service;
    }

    @Override
    public Future<?> stop() {
        return requests.unregister().onComplete(done -> loop.close());
    }
}
