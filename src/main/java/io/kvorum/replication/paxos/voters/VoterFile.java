package io.kvorum.replication.paxos.voters;

import io.kvorum.cluster.AcceptorState;
import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VoterState;
import io.kvorum.cluster.VotingRights;
import io.kvorum.failure.Invariant;
import io.kvorum.port.Entropy;
import io.kvorum.ring.Placement;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * This node's durable state as a voter. Changes are applied one at a time, and each takes effect once it is on disk.
 */
final class VoterFile {
    private final String self;
    private final Placement placement;
    private final Function<VoterState, Future<Void>> save;
    private final Entropy entropy;
    private final Runnable whenChanged;
    private final Queue<Change> waiting = new ArrayDeque<>();
    private VoterState state;
    private boolean changing;
    private boolean failing;

    /** The work that a change has to wait for. */
    private final List<Future<?>> pins = new ArrayList<>();

    /** The voter that this node was when it detected a loss of data; otherwise null. */
    private Voter lost;

    /** A queued change of the voter state. */
    private record Change(UnaryOperator<VoterState> step, Promise<VoterState> done) {}

    /**
     * Creates the file's in-memory state.
     *
     * @param stored the state on disk; null if there is no file
     */
    VoterFile(
            String self,
            Placement placement,
            VoterState stored,
            Function<VoterState, Future<Void>> save,
            Entropy entropy,
            Runnable whenChanged) {
        this.self = self;
        this.placement = placement;
        this.state = stored;
        this.save = save;
        this.entropy = entropy;
        this.whenChanged = whenChanged;
    }

    /** The state on disk; null if there is none, or if it belongs to a voter that lost data. */
    VoterState state() {
        return isLost() ? null : state;
    }

    private boolean isLost() {
        return state != null && state.voter().equals(lost);
    }

    /** Whether no change is in progress. */
    boolean isIdle() {
        return !changing;
    }

    /** Whether the last change could not be written to disk. */
    boolean isFailing() {
        return failing;
    }

    /** Notes that this node has lost data. It is not a voter until its new mark is on disk. */
    void lose() {
        lost = state == null ? null : state.voter();
    }

    /** Completes when the disk no longer names a voter that lost data. */
    Future<Void> saveLoss() {
        return isLost() ? create().mapEmpty() : Future.succeededFuture();
    }

    /** Makes this node a new voter, unless it has a {@link #state}. */
    Future<VoterState> create() {
        return change(UnaryOperator.identity());
    }

    Future<VoterState> learn(VoterLists lists) {
        return change(now -> now.with(now.rights().learn(lists, placement, entropy)));
    }

    /** Applies a step, and yields the resulting state once that is on disk. */
    Future<VoterState> change(UnaryOperator<VoterState> step) {
        Change change = new Change(step, Promise.promise());
        waiting.add(change);
        makeChanges();
        return change.done().future();
    }

    /** Postpones all changes until the work has ended. Allowed only while {@link #isIdle}. */
    void pinDuring(Future<?> work) {
        Invariant.check(isIdle(), "a voter state at rest", () -> "a change under way");
        pins.add(work);
        work.onComplete(ended -> pins.remove(work));
    }

    private Future<?> unpinned() {
        return Future.join(List.copyOf(pins)).otherwiseEmpty();
    }

    private void makeChanges() {
        while (!changing && !waiting.isEmpty()) {
            Change change = waiting.remove();
            VoterState next = change.step().apply(state() == null ? newVoter() : state);
            if (next.equals(state)) {
                change.done().complete(state);
            } else {
                changing = true;
                unpinned().compose(now -> save.apply(next)).onComplete(saved -> ended(change, next, saved.cause()));
            }
        }
    }

    private VoterState newVoter() {
        VoterLists known = state == null ? VoterLists.NONE : state.lists();
        return new VoterState(placement, VotingRights.fresh(self, known, entropy), AcceptorState.NONE);
    }

    private void ended(Change change, VoterState next, Throwable failureOrNull) {
        changing = false;
        failing = failureOrNull != null;
        if (failing) {
            change.done().fail(failureOrNull);
        } else {
            state = next;
            whenChanged.run();
            change.done().complete(next);
        }
        makeChanges();
    }
}
