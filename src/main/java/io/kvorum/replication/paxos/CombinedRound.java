package io.kvorum.replication.paxos;

import io.kvorum.paxos.Base;
import io.kvorum.paxos.PaxosMessage.Accept;
import io.kvorum.paxos.PaxosMessage.Prepare;
import io.kvorum.paxos.PaxosMessage.PrepareAndAccept;
import io.kvorum.paxos.Vote;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.Verdict;
import io.kvorum.quorum.VoteTally;
import io.kvorum.request.Waits;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;

/**
 * A first round that takes one round trip instead of two, for a proposer that is one of three replicas.
 *
 * <ol>
 *   <li>This node's acceptor promises the ballot, and the proposal is made from its state alone.
 *   <li>The other two get a {@link PrepareAndAccept}. The first that agrees completes a majority of promises.
 *   <li>Only then does this node, whose state may have been stale, get the usual {@link Accept}. So does a replica
 *       that has refused.
 * </ol>
 *
 * <p>The round depends on this node's disk, and after a refusal on the one remaining replica. If either takes too
 * long, the proposer starts over in two phases. Used on the coordinator's loop.
 */
final class CombinedRound {
    static final long PATIENCE_MILLIS = 200;

    private final Proposer proposer;
    private final AcceptorCalls acceptors;
    private final String key;
    private final ReceiptBatch change;
    private final ProposerContext context;
    private final String self;
    private final Promise<Void> majorityPromised = Promise.promise();
    private final Promise<Vote> ownVote = Promise.promise();
    private Runnable fallback;
    private Scheduler.Cancellable patience = () -> {};
    /** How many acceptors wait for {@link #majorityPromised}. */
    private int waiting;

    CombinedRound(
            Proposer proposer, AcceptorCalls acceptors, String key, ReceiptBatch change, ProposerContext context) {
        this.proposer = proposer;
        this.acceptors = acceptors;
        this.key = key;
        this.change = change;
        this.context = context;
        this.self = context.settings().self();
    }

    /** Runs the round. If it fails, {@code twoPhases} runs after a pause. */
    void start(Runnable twoPhases) {
        fallback = twoPhases;
        Prepare prepare = new Prepare(acceptors.voterList(), key, acceptors.nextBallot());
        limitWait();
        acceptors.collect(new Quorum(List.of(self), 1), node -> acceptors.send(node, prepare), own -> {
            patience.cancel();
            Optional<Base> base =
                    own.verdict() == Verdict.REACHED ? Base.of(own.merged(), own.nowMillis()) : Optional.empty();
            if (base.isPresent()
                    && change.changes(own.merged().shownAt(own.nowMillis()).last(), own.nowMillis())) {
                propose(proposer.applyChange(own, prepare.ballot()), base.get());
            } else {
                startOver();
            }
        });
    }

    private void propose(Versioned proposed, Base base) {
        Accept accept = new Accept(acceptors.voterList(), Record.of(key, proposed));
        Future<VoteTally> accepting = acceptors.runPhase(
                accept,
                acceptors.writeQuorum(),
                node -> node.equals(self)
                        ? sendOncePromised(node, accept).onSuccess(ownVote::complete)
                        : sendCombined(node, accept, base));
        acceptors.continueOrRetry(
                accepting,
                accepted -> {
                    keepTurnUntilStoredHere();
                    acceptors.complete(proposer.chosen(proposed, accepted));
                },
                fallback);
    }

    private Future<Vote> sendCombined(String node, Accept accept, Base base) {
        return acceptors
                .send(node, new PrepareAndAccept(accept.voterList(), accept.record(), base))
                .compose(vote -> {
                    if (!(vote instanceof Vote.Accepted)) {
                        return sendOncePromised(node, accept);
                    }
                    patience.cancel();
                    majorityPromised.tryComplete();
                    return Future.succeededFuture(vote);
                });
    }

    private Future<Vote> sendOncePromised(String node, Accept accept) {
        change.waitFor(Waits.Cause.PEER);
        if (++waiting == Combining.REPLICAS && acceptors.isFirstRound()) {
            startOver();
        } else if (!node.equals(self) && !majorityPromised.future().isComplete() && acceptors.isFirstRound()) {
            acceptors.guarded(this::limitWait);
        }
        return majorityPromised.future().compose(promised -> acceptors.send(node, accept));
    }

    /**
     * The other two replicas can choose the proposal before this node has stored it. Until then, the key's next write
     * would guess that its condition fails and read first, and a read would need a round to close the promise.
     */
    private void keepTurnUntilStoredHere() {
        if (ownVote.future().isComplete()) {
            return;
        }
        Promise<Void> over = Promise.promise();
        Scheduler.Cancellable limit = afterPatience(() -> {
            context.combining().pause();
            over.tryComplete();
        });
        ownVote.future().onComplete(stored -> {
            limit.cancel();
            over.tryComplete();
        });
        context.queues().keepTurnDuring(key, over.future());
    }

    private void limitWait() {
        patience = afterPatience(() -> acceptors.guarded(() -> {
            context.combining().pause();
            startOver();
        }));
    }

    private Scheduler.Cancellable afterPatience(Runnable then) {
        return context.ports().scheduler().after(PATIENCE_MILLIS, then);
    }

    private void startOver() {
        patience.cancel();
        acceptors.abandonRound(fallback);
    }
}
