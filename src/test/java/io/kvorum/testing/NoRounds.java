package io.kvorum.testing;

import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.replication.KeyQueues;
import io.kvorum.replication.RoundPorts;
import io.kvorum.replication.Voters;
import io.kvorum.request.ReadAnswer;
import io.kvorum.version.Dot;
import io.vertx.core.Future;

/** For coordinators of plain requests: a round fails the test. */
public final class NoRounds implements RoundPorts {
    @Override
    public Voters.Electorate electorate(String key) {
        throw unexpected();
    }

    @Override
    public Future<Vote> vote(String node, Step step, long deadlineNanos) {
        throw unexpected();
    }

    @Override
    public Future<Dot> mintDot(String key) {
        throw unexpected();
    }

    @Override
    public Future<ReadAnswer> forwardRead(String node, String key, long deadlineNanos) {
        throw unexpected();
    }

    @Override
    public KeyQueues queues() {
        throw unexpected();
    }

    @Override
    public boolean purgesReservedKeys() {
        throw unexpected();
    }

    @Override
    public long pauseMillis(int failedRounds) {
        throw unexpected();
    }

    private static AssertionError unexpected() {
        return new AssertionError("A plain request of a key without a promise began a round");
    }
}
