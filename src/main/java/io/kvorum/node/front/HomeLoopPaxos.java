package io.kvorum.node.front;

import io.kvorum.node.coordinator.FrontMessages;
import io.kvorum.replication.PaxosCoordinator;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.PreferenceList;
import io.kvorum.version.Sibling;
import io.vertx.core.Future;

/**
 * A front loop's proxy for the Paxos coordinator. All rounds run on the home loop, because the requests for a key must
 * wait in one queue.
 */
final class HomeLoopPaxos implements PaxosCoordinator {
    private final PaxosCoordinator paxos;
    private final HomeLoop home;

    HomeLoopPaxos(PaxosCoordinator paxos, HomeLoop home) {
        this.paxos = paxos;
        this.home = home;
    }

    @Override
    public void requirePossible() {
        paxos.requirePossible();
    }

    @Override
    public Future<WriteAnswer> write(WriteRequest request, PreferenceList replicas) {
        return home.ask(new FrontMessages.PaxosWrite(request, replicas));
    }

    @Override
    public Future<WriteAnswer> finish(WriteRequest request, Sibling sent) {
        return home.askAfterSending(new FrontMessages.PaxosFinish(request, sent));
    }

    @Override
    public Future<ReadAnswer> read(String key, long deadlineNanos) {
        return home.ask(new FrontMessages.PaxosRead(key, deadlineNanos));
    }

    @Override
    public Future<ReadAnswer> readReserved(String key, long deadlineNanos) {
        return home.ask(new FrontMessages.ReadReserved(key, deadlineNanos));
    }

    /** Always false, because only the home loop knows. A plain read discovers the promise by itself. */
    @Override
    public boolean isBeingReadAsReserved(String key) {
        return false;
    }
}
