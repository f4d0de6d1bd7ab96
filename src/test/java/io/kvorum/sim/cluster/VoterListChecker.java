package io.kvorum.sim.cluster;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.cluster.VoterState;
import io.kvorum.node.state.StateFile;
import io.kvorum.replication.paxos.voters.VoterCodec;
import io.kvorum.version.MalformedRecordException;
import java.util.Optional;

/**
 * Checks one start of a node that has other voters. If it has lost records, it must become a new voter and keep its voter
 * lists. Without them, a majority of such nodes would found a new list unasked.
 */
final class VoterListChecker {
    private final SimNode node;

    /** The voter state before the start, if it is this node's and names other nodes. */
    private final Optional<VoterState> before;

    /** Reads the disk of a node that is about to start. */
    VoterListChecker(SimNode node) {
        this.node = node;
        this.before = onDisk().filter(state -> state.voter().id().equals(node.id())
                && state.placement().equals(node.config().placement())
                && !state.lists().isEmpty()
                && state.lists().inForce().voters().size() > 1);
    }

    /** Returns the violation of the node that has now started, if any. */
    Optional<Violation> afterStart() {
        if (before.isEmpty() || !node.isRunning() || !node.process().storage().lostRecords()) {
            return Optional.empty();
        }
        return onDisk().filter(after -> after.lists().isEmpty()
                        || after.voter().equals(before.get().voter()))
                .map(after -> new Violation(Promise.LINEARIZABLE, node.id() + " lost records, and stores " + after));
    }

    private Optional<VoterState> onDisk() {
        byte[] file = node.disk().files().get(StateFile.VOTER.name());
        try {
            return file == null ? Optional.empty() : Optional.of(VoterCodec.state(file));
        } catch (MalformedRecordException damaged) {
            return Optional.empty();
        }
    }
}
