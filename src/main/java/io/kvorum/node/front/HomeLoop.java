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

/** A front loop's way over the event bus to the home loop, which has the members, the hints and all rounds. */
public final class HomeLoop implements FrontLinks.Home {
    private final NodeBus bus;
    /** No client waits longer. */
    private final long timeoutMillis;

    public HomeLoop(NodeBus ofFront, KvorumConfig config) {
        this.bus = ofFront.toHomeLoop();
        this.timeoutMillis = RequestRules.waitMillis(config.quorum().maxTimeoutMs());
    }

    /** Sends one of {@link FrontMessages}, or hands a client's request over. */
    public <A> Future<A> ask(BusMessage<A> message) {
        return bus.ask(message, timeoutMillis);
    }

    /** The same when a replica may already hold the write. The bus of a node that stops says NOT_READY, which would deny that. */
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
    public Future<Void> learnt(String address, Wire.Reply reply) {
        return askAfterSending(new FrontMessages.AwaitLearnt(address, reply));
    }
}
