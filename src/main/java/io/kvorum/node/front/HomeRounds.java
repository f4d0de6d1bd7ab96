package io.kvorum.node.front;

import io.kvorum.node.coordinator.FrontMessages;
import io.kvorum.replication.Rounds;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.PreferenceList;
import io.kvorum.version.Sibling;
import io.vertx.core.Future;

/** Rounds as a front loop sees them. They all run on the home loop, because the requests of a key must wait in one queue. */
final class HomeRounds implements Rounds {
    private final Rounds rounds;
    private final HomeLoop home;

    HomeRounds(Rounds rounds, HomeLoop home) {
        this.rounds = rounds;
        this.home = home;
    }

    @Override
    public void requirePossible() {
        rounds.requirePossible();
    }

    @Override
    public Future<WriteAnswer> write(WriteRequest request, PreferenceList replicas) {
        return home.ask(new FrontMessages.WriteByRound(request, replicas));
    }

    @Override
    public Future<WriteAnswer> finish(WriteRequest request, Sibling sent) {
        return home.askAfterSending(new FrontMessages.FinishByRound(request, sent));
    }

    @Override
    public Future<ReadAnswer> read(String key, long deadlineNanos) {
        return home.ask(new FrontMessages.ReadByRound(key, deadlineNanos));
    }

    @Override
    public Future<ReadAnswer> readReserved(String key, long deadlineNanos) {
        return home.ask(new FrontMessages.ReadReserved(key, deadlineNanos));
    }

    /** Only the home loop knows. A plain read finds the promise by itself. */
    @Override
    public boolean isBeingReadAsReserved(String key) {
        return false;
    }
}
