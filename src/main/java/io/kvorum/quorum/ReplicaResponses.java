package io.kvorum.quorum;

import io.kvorum.failure.Invariant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The status of each replica in one request, which is the bookkeeping common to {@link ReadTally} and
 * {@link WriteTally}. A success is final and counts once. A failure only means that no response is expected any more,
 * so a late success overrides it.
 */
final class ReplicaResponses {
    enum State {
        PENDING,
        SUCCEEDED,
        FAILED
    }

    private final List<String> replicas;

    /** The state of each replica, by its index in {@link #replicas}. */
    private final State[] states;

    private final Quorum quorum;

    /** The number of replicas in the state SUCCEEDED. It never decreases. */
    private int succeeded;

    /** The number of replicas in the state FAILED. Invariant: {@code succeeded + failed <= replicas.size()}. */
    private int failed;

    ReplicaResponses(Quorum quorum) {
        this.quorum = quorum;
        this.replicas = quorum.nodes();
        this.states = new State[replicas.size()];
        Arrays.fill(states, State.PENDING);
    }

    /** Counts a success; returns the replica's index, or -1 when it had succeeded before. */
    int recordSuccess(String node) {
        int index = indexOf(node);
        if (states[index] == State.SUCCEEDED) {
            return -1;
        }
        if (states[index] == State.FAILED) {
            failed--;
        }
        states[index] = State.SUCCEEDED;
        succeeded++;
        return index;
    }

    /** Counts a failure, unless the replica has succeeded or failed before. */
    void recordFailure(String node) {
        int index = indexOf(node);
        if (states[index] == State.PENDING) {
            states[index] = State.FAILED;
            failed++;
        }
    }

    private int indexOf(String node) {
        int index = replicas.indexOf(node);
        Invariant.check(index >= 0, "one of the replicas", () -> node + " beside " + replicas);
        return index;
    }

    Verdict verdict() {
        if (quorum.isJoint()) {
            return jointVerdict();
        }
        int required = quorum.required();
        if (succeeded >= required) {
            return Verdict.REACHED;
        }
        return replicas.size() - failed < required ? Verdict.IMPOSSIBLE : Verdict.PENDING;
    }

    private Verdict jointVerdict() {
        if (quorum.isReachedBy(node -> states[indexOf(node)] == State.SUCCEEDED)) {
            return Verdict.REACHED;
        }
        return quorum.isReachedBy(node -> states[indexOf(node)] != State.FAILED) ? Verdict.PENDING : Verdict.IMPOSSIBLE;
    }

    List<String> replicas() {
        return replicas;
    }

    int required() {
        return quorum.required();
    }

    boolean hasSucceeded(int index) {
        return states[index] == State.SUCCEEDED;
    }

    /** The replicas in this state, in preference order. */
    List<String> nodesIn(State state) {
        List<String> found = new ArrayList<>(replicas.size());
        for (int i = 0; i < states.length; i++) {
            if (states[i] == state) {
                found.add(replicas.get(i));
            }
        }
        return found;
    }
}
