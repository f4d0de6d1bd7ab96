package io.kvorum.node.coordinator;

import io.kvorum.bus.HandlerTable;
import io.kvorum.peer.Peers;
import io.kvorum.replication.PaxosCoordinator;
import io.kvorum.replication.repair.Repair;
import io.vertx.core.Future;

/** The home loop's handlers for {@link FrontMessages}. */
record HomeService(PaxosCoordinator paxos, Repair repair, Peers peers, OwnStorage storage) {
    void addTo(HandlerTable clusterHandlers) {
        clusterHandlers
                .on(FrontMessages.PaxosWrite.class, write -> paxos.write(write.request(), write.replicas()))
                .on(FrontMessages.PaxosFinish.class, write -> paxos.finish(write.request(), write.sent()))
                .on(FrontMessages.PaxosRead.class, read -> paxos.read(read.key(), read.deadlineNanos()))
                .on(FrontMessages.ReadReserved.class, read -> paxos.readReserved(read.key(), read.deadlineNanos()))
                .on(
                        FrontMessages.Settle.class,
                        settle -> repair.openPromises().settle(settle.key()).mapEmpty())
                .on(FrontMessages.AddHint.class, this::addHint)
                .on(FrontMessages.AwaitActor.class, await -> storage.renewed())
                .on(FrontMessages.Observe.class, this::observe)
                .on(FrontMessages.AwaitLearnt.class, await -> peers.awaitTopology(await.address(), await.reply()));
    }

    private Future<Void> addHint(FrontMessages.AddHint hint) {
        repair.hintedHandoff().add(hint.node(), hint.record());
        return Future.succeededFuture();
    }

    private Future<Void> observe(FrontMessages.Observe news) {
        peers.observe(news.address(), news.reply());
        return Future.succeededFuture();
    }
}
