package io.kvorum.replication.paxos;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.Step;
import io.kvorum.quorum.Vote;
import io.kvorum.replication.paxos.voters.VoteGate;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Lets this node take those steps of rounds on which it has a vote. Used on the coordinator's loop. */
final class LocalAcceptor {
    /** A round that has not written by then has lost its coordinator, or meets a disk that hangs. */
    private static final long LENT_MILLIS = 1_000;

    private final VoteGate voters;
    private final KeyQueues queues;
    private final Function<List<Step>, Future<List<Vote>>> storage;

    /** @param storage takes steps, and yields their votes when these are on disk */
    LocalAcceptor(VoteGate voters, KeyQueues queues, Function<List<Step>, Future<List<Vote>>> storage) {
        this.voters = voters;
        this.queues = queues;
        this.storage = storage;
    }

    /** One vote for each step, in their order. */
    Future<List<Vote>> cast(List<Step> steps) {
        List<KvorumException> refusals = new ArrayList<>(steps.size());
        List<Step> allowed = new ArrayList<>(steps.size());
        for (Step step : steps) {
            KvorumException refusal = voters.refusal(step.list(), step.key());
            if (refusal == null && step.borrowsTurn() && !queues.lend(step.key(), LENT_MILLIS)) {
                refusal = new KvorumException(FailureCode.OVERLOADED, "Another request has the key's turn");
            }
            refusals.add(refusal);
            if (refusal == null) {
                allowed.add(step);
            }
        }
        return storage.apply(allowed).map(taken -> {
            List<Vote> votes = new ArrayList<>(steps.size());
            int next = 0;
            for (int i = 0; i < steps.size(); i++) {
                votes.add(
                        refusals.get(i) == null
                                ? taken(steps.get(i), taken.get(next++))
                                : Vote.failed(refusals.get(i)));
            }
            return votes;
        });
    }

    private Vote taken(Step step, Vote stored) {
        Vote vote = ifStillVoter(step, stored);
        boolean roundIsOver = vote.isYes() ? step.record() != null : step.borrowsTurn();
        if (roundIsOver) {
            queues.takeBack(step.key());
        }
        return vote;
    }

    /** The node may have gone on to the next voter list while the disk worked, and handed the key over without this step. */
    private Vote ifStillVoter(Step step, Vote vote) {
        KvorumException since = voters.refusal(step.list(), step.key());
        return since == null ? vote : Vote.failed(since);
    }
}
