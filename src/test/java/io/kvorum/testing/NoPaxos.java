package io.kvorum.testing;

import io.kvorum.replication.PaxosCoordinator;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.ring.PreferenceList;
import io.kvorum.version.Sibling;
import io.vertx.core.Future;

/** A stub for tests that send only plain requests. Any attempt to start a Paxos round fails the test. */
public final class NoPaxos implements PaxosCoordinator {
    @Override
    public void requirePossible() {
        throw unexpected();
    }

    @Override
    public Future<WriteAnswer> write(WriteRequest request, PreferenceList replicas) {
        throw unexpected();
    }

    @Override
    public Future<WriteAnswer> finish(WriteRequest request, Sibling sent) {
        throw unexpected();
    }

    @Override
    public Future<ReadAnswer> read(String key, long deadlineNanos) {
        throw unexpected();
    }

    @Override
    public Future<ReadAnswer> readReserved(String key, long deadlineNanos) {
        throw unexpected();
    }

    @Override
    public boolean isBeingReadAsReserved(String key) {
        return false;
    }

    private static AssertionError unexpected() {
        return new AssertionError("A plain request of a key without a promise began a round");
    }
}
