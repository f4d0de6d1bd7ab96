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

/** This node's state as a voter. A change takes force once it is on disk, one change after the other. */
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

    /** The voter that this node was when it found that it had lost data; else null. */
    private Voter lost;

    private record Change(UnaryOperator<VoterState> step, Promise<VoterState> done) {}

    /** @param stored null when there is no file */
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

    /** As it is on disk; null while there is none, or it is that of a voter who lost data. */
    VoterState state() {
        return isLost() ? null : state;
    }

    private boolean isLost() {
        return state != null && state.voter().equals(lost);
    }

    /** Whether no change is under way. */
    boolean isIdle() {
        return !changing;
    }

    /** Whether the disk did not take the last change. */
    boolean isFailing() {
        return failing;
    }

    /** This node lost data. It is no voter until its new mark is on disk. */
    void lose() {
        lost = state == null ? null : state.voter();
    }

    /** Completes when the disk does not name a voter who lost data. */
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

    /** Yields the state after the step, once that is on disk. */
    Future<VoterState> change(UnaryOperator<VoterState> step) {
        Change change = new Change(step, Promise.promise());
        waiting.add(change);
        makeChanges();
        return change.done().future();
    }

    /** Puts all changes off until the work has ended. Legal only while {@link #isIdle}. */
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
