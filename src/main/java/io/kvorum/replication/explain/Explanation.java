package io.kvorum.replication.explain;

import io.kvorum.replication.explain.Findings.Hint;
import io.kvorum.replication.explain.Findings.Silence;
import java.util.List;
import java.util.Map;

/**
 * The complete report on one key.
 *
 * @param atMillis the time that determines which values count as expired
 * @param next null outside a move
 * @param replicas the replicas in both layouts, those of the current layout first
 * @param merged the merge of all states that the replicas reported
 * @param hintsUnknown the members that did not report their hints
 */
public record Explanation(
        String key,
        long atMillis,
        RingWalk present,
        RingWalk next,
        List<Replica> replicas,
        Excerpt merged,
        Read read,
        List<Hint> hints,
        Map<String, Silence> hintsUnknown) {

    /** How a replica's state compares with the merge of all replicas' states. */
    public enum State {
        CURRENT,
        STALE,
        UNKNOWN
    }

    /** The mechanism that will bring a replica up to date. */
    public enum Mend {
        HINT,
        MOVE,
        READ_REPAIR
    }

    /**
     * One replica of the key.
     *
     * @param held the replica's state; null if that is unknown
     * @param silence why the replica's state is unknown; null if it is known
     * @param mend null if the replica is not known to lack anything
     */
    public record Replica(String id, State state, Excerpt held, Silence silence, Mend mend) {}

    /** What a read finds. */
    public enum Outcome {
        VALUE,
        SIBLINGS,
        DELETED,
        EXPIRED,
        ABSENT,
        UNAVAILABLE
    }

    /**
     * The result that a read with the cluster's R would have.
     *
     * @param mayBeStale whether the stale replicas alone could form the read's quorum
     */
    public record Read(Outcome outcome, boolean mayBeStale) {}

    /** Whether all replicas hold the same state. */
    public enum Agreement {
        AGREE,
        DIFFER,
        /** The replicas that responded agree, but not all responded. */
        UNKNOWN
    }

    public Agreement agreement() {
        if (!in(State.STALE).isEmpty()) {
            return Agreement.DIFFER;
        }
        return replicas.isEmpty() || !in(State.UNKNOWN).isEmpty() ? Agreement.UNKNOWN : Agreement.AGREE;
    }

    /** A short, human-readable summary. */
    public String summary() {
        return ExplanationText.of(this);
    }

    List<Replica> in(State state) {
        return replicas.stream().filter(replica -> replica.state() == state).toList();
    }
}
