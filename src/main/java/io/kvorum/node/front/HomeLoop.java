package io.kvorum.node.front;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.NodeBus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.node.coordinator.FrontMessages;
import io.kvorum.peer.FrontLinks;
import io.kvorum.peer.Wire;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.request.RequestRules;
import io.vertx.core.Future;

/** A front loop's event bus client for the home loop, which owns membership, hints and all Paxos rounds. */
public final class HomeLoop implements FrontLinks.Home {
    private final NodeBus bus;
    /** The longest time that any client waits. */
    private final long timeoutMillis;

    public HomeLoop(NodeBus frontBus, KvorumConfig config) {
        this.bus = frontBus.toHomeLoop();
        this.timeoutMillis = RequestRules.busTimeoutMillis(config.quorum().maxTimeoutMs());
    }

    /** Sends one of the {@link FrontMessages}, or hands over a client's request. */
    public <A> Future<A> ask(BusMessage<A> message) {
        return bus.ask(message, timeoutMillis);
    }

    /**
     * Like {@link #ask}, for when a replica may already hold the write. A stopping node's bus fails with NOT_READY,
     * which would wrongly claim that nothing was written, so this reports an unknown outcome instead.
     */
    <A> Future<A> askAfterSending(BusMessage<A> message) {
        return ask(message)
                .recover(failure -> Future.failedFuture(
                        ReplicaFailures.is(failure, FailureCode.NOT_READY)
                                ? new KvorumException(FailureCode.OUTCOME_UNKNOWN, failure.getMessage())
                                : failure));
    }

    @Override
    public void observe(String address, Wire.Reply reply) {
        ask(new FrontMessages.Observe(address, reply));
    }

    @Override
    public Future<Void> awaitTopology(String address, Wire.Reply reply) {
        return askAfterSending(new FrontMessages.AwaitLearnt(address, reply));
    }
}
