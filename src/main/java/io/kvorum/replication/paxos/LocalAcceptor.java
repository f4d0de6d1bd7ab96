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
    private final VoteGate voters;
    private final LentTurns lent;
    private final Function<List<Step>, Future<List<Vote>>> storage;

    /** @param storage takes steps, and yields their votes when these are on disk */
    LocalAcceptor(VoteGate voters, LentTurns lent, Function<List<Step>, Future<List<Vote>>> storage) {
        this.voters = voters;
        this.lent = lent;
        this.storage = storage;
    }

    /** One vote for each step, in their order. */
    Future<List<Vote>> cast(List<Step> steps) {
        List<KvorumException> refusals = new ArrayList<>(steps.size());
        // A step ends only the loan that it found. The turn may be lent anew while the disk works.
        List<LentTurns.Loan> loans = new ArrayList<>(steps.size());
        List<Step> allowed = new ArrayList<>(steps.size());
        boolean combines = false;
        for (Step step : steps) {
            KvorumException refusal = voters.refusal(step.list(), step.key());
            if (refusal == null && step.borrowsTurn() && !lent.lendIfIdle(step.key())) {
                refusal = new KvorumException(FailureCode.OVERLOADED, "Another request for this key is in progress");
            }
            if (refusal == null && step.isCombined() && !voters.canKeepList()) {
                refusal = new KvorumException(
                        FailureCode.VOTERS_UNAVAILABLE, "The cluster is updating its list of voting nodes; try again");
            }
            refusals.add(refusal);
            loans.add(refusal != null && step.borrowsTurn() ? null : lent.of(step.key()));
            if (refusal == null) {
                allowed.add(step);
                combines |= step.isCombined();
            }
        }
        Future<List<Vote>> stored = storage.apply(allowed);
        if (combines) {
            // Withdrawing the vote afterwards would not do: the write would stay, without a majority's promise.
            voters.keepListDuring(stored);
        }
        return stored.map(taken -> {
            List<Vote> votes = new ArrayList<>(steps.size());
            int next = 0;
            for (int i = 0; i < steps.size(); i++) {
                Step step = steps.get(i);
                Vote vote =
                        refusals.get(i) == null ? ifStillVoter(step, taken.get(next++)) : Vote.failed(refusals.get(i));
                if (loans.get(i) != null && endsTurn(step, vote)) {
                    loans.get(i).end();
                }
                votes.add(vote);
            }
            return votes;
        });
    }

    /** A round that was overtaken tries again in the same turn, unless it has only just asked for that turn. */
    private static boolean endsTurn(Step step, Vote vote) {
        return step.record() != null ? vote.later() == null : (step.borrowsTurn() && !vote.isYes());
    }

    /** The node may have gone on to the next voter list while the disk worked, and handed the key over without this step. */
    private Vote ifStillVoter(Step step, Vote vote) {
        KvorumException since = voters.refusal(step.list(), step.key());
        return since == null ? vote : Vote.failed(since);
    }
}
