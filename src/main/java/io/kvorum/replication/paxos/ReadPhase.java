package io.kvorum.replication.paxos;

import io.kvorum.paxos.PaxosMessage;
import io.kvorum.port.Scheduler;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.quorum.Verdict;
import io.kvorum.quorum.VoteTally;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * One attempt of a {@link Proposer} to read a majority without a round.
 *
 * <p>A read settles whether a write of unknown outcome counts, because that write's open promise makes it run a round.
 * An acceptor with a restart promise may have lost such a promise for any key. A round for each key would be costly, so
 * the read waits briefly for a majority without those acceptors.
 *
 * <p>Used once, on the coordinator's loop.
 */
final class ReadPhase {
    /** About as long as the round that the wait may save. That round also spares the key's later reads the wait. */
    private static final long WAIT_MILLIS = 10;

    /** The wait if the round would probably fail for lack of disk space. Long enough for a replica in another region. */
    private static final long FULL_WAIT_MILLIS = 200;

    private final AcceptorCalls acceptors;
    private final Scheduler scheduler;

    /** Completes when no further vote is worth waiting for. */
    private final Promise<VoteTally> enough = Promise.promise();

    ReadPhase(AcceptorCalls acceptors, Scheduler scheduler) {
        this.acceptors = acceptors;
        this.scheduler = scheduler;
    }

    /** Like {@link AcceptorCalls#broadcast}. */
    Future<VoteTally> start(String key) {
        PaxosMessage read = new PaxosMessage.Read(acceptors.voterList(), key);
        Quorum majority = acceptors.electorate().layout().quorum(key, QuorumSpec::majority);
        Promise<VoteTally> granted = Promise.promise();
        enough.future().onSuccess(votes -> acceptors.guarded(() -> granted.handle(acceptors.endPhase(read, votes))));
        acceptors.collect(majority, node -> acceptors.send(node, read), this::counted);
        return granted.future();
    }

    private void counted(VoteTally votes) {
        if (votes.verdict() == Verdict.PENDING) {
            return;
        }
        boolean mayBeSpared = votes.verdict() == Verdict.REACHED
                && votes.mayMissPromise()
                && votes.isReadableWithoutWriteBack()
                && votes.awaitsVotes();
        if (!mayBeSpared) {
            enough.tryComplete(votes);
        } else {
            long waitMillis = votes.hasRoomForRound() ? WAIT_MILLIS : FULL_WAIT_MILLIS;
            scheduler.after(waitMillis, () -> enough.tryComplete(votes));
        }
    }

    /**
     * Whether a lost promise may call for a round. Agreement of all acceptors does not rule that out, since the write
     * may still be in transit. But full disks must serve reads, so there it has to do. A plain read, which promises
     * less, is served there even while an acceptor is absent.
     */
    static boolean needsRound(VoteTally votes, boolean isPlain) {
        return votes.mayMissPromise() && (votes.hasRoomForRound() || (!isPlain && !votes.isGrantedByAll()));
    }
}
