package io.kvorum.node.storage;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.storage.engine.PendingVote;
import io.kvorum.storage.engine.StorageEngine;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies Paxos steps to local storage, and returns the acceptor's votes once they are durable. Used on the store's
 * thread.
 */
final class StoredVotes {
    private final StorageEngine engine;
    private final Clock clock;

    StoredVotes(StorageEngine engine, Clock clock) {
        this.engine = engine;
        this.clock = clock;
    }

    Future<List<Vote>> take(List<Step> steps, long maxBytes) {
        List<PendingVote> pending = new ArrayList<>(steps.size());
        long bytes = 0;
        long last = 0;
        for (Step step : steps) {
            PendingVote one = take(step, bytes < maxBytes);
            Record held = one.vote().held();
            bytes += held == null || steps.size() == 1 ? 0 : held.line().length;
            last = Math.max(last, one.sequence());
            pending.add(one);
        }
        Promise<List<Vote>> votes = Promise.promise();
        engine.appender().whenDurable(last, failure -> votes.complete(told(pending, failure)));
        return votes.future();
    }

    private PendingVote take(Step step, boolean hasRoom) {
        try {
            if (!hasRoom && step.record() == null) {
                throw new KvorumException(
                        FailureCode.OVERLOADED, "Too many large records are being read at once; try again");
            }
            return engine.acceptor().vote(step, clock.wallMillis());
        } catch (KvorumException refused) {
            return new PendingVote(Vote.failed(refused), 0);
        }
    }

    private static List<Vote> told(List<PendingVote> pending, Throwable failureOrNull) {
        List<Vote> votes = new ArrayList<>(pending.size());
        for (PendingVote one : pending) {
            votes.add(failureOrNull == null || one.sequence() == 0 ? one.vote() : Vote.failed(failureOrNull));
        }
        return votes;
    }
}
