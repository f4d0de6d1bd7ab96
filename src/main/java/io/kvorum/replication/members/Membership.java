package io.kvorum.replication.members;

import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.TopologyStore;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.UnaryOperator;

/**
 * This node's current topology (the member list) and the layout that follows from it. Changes are applied one at a
 * time, and each takes effect once it is on disk. Listeners are notified before the change's future completes. Confined
 * to one event loop, except for {@link #topology}.
 */
public final class Membership {
    private final QuorumSpec configured;
    private final TopologyStore store;
    private final List<TopologyListener> listeners = new ArrayList<>();
    private final Queue<Change> waiting = new ArrayDeque<>();
    /** Written on the owner's event loop, and also read by metrics scrapes. */
    private volatile Topology topology;

    private volatile Layout layout;

    private boolean changing;

    /** A queued change of the topology. */
    private record Change(UnaryOperator<Topology> step, Promise<Topology> done) {}

    /**
     * Creates the membership without writing to disk.
     *
     * @param initial already on disk, or about to be written by the caller
     * @param configured N, W and R, until a move changes them
     */
    public Membership(Topology initial, QuorumSpec configured, int vnodes, TopologyStore store) {
        this.configured = configured;
        this.store = store;
        this.topology = initial;
        this.layout = Layout.of(initial, configured, vnodes);
    }

    public void addListener(TopologyListener listener) {
        listeners.add(listener);
    }

    /** The current topology. Callable from any thread. */
    public Topology topology() {
        return topology;
    }

    public Layout layout() {
        return layout;
    }

    public Ring ring() {
        return layout.ring();
    }

    /** Adds a member. Fails with {@code MEMBER_CONFLICT} if its id is known under another address. */
    public Future<Topology> join(Member member) {
        return change(current -> current.join(member));
    }

    /** Removes a member. Fails with {@code UNKNOWN_MEMBER} if there is no member with this id. */
    public Future<Topology> leave(String id) {
        return change(current -> current.leave(id));
    }

    /** Changes a member's address, even if another member is listed at the new address. */
    public Future<Topology> move(Member member) {
        return change(current -> current.move(member));
    }

    /** Sets a member's attributes. */
    public Future<Topology> describe(String id, Map<String, String> attributes) {
        return change(current -> current.isNode(id) ? current.describe(id, attributes) : current);
    }

    /** Merges another node's member list into the current list. */
    public Future<Topology> learn(Topology other) {
        return change(current -> current.merge(other).notingReturns(current).notingReturns(other));
    }

    /** Adopts a layout that the voters have elected, unless a later layout is already known. */
    public void adopt(ElectedLayout elected) {
        if (!topology.layout().or(elected).equals(topology.layout())) {
            change(current -> current.adopt(elected));
        }
    }

    /** Applies a change after all earlier changes have taken effect. Fails with whatever the step throws. */
    public Future<Topology> change(UnaryOperator<Topology> step) {
        Change change = new Change(step, Promise.promise());
        waiting.add(change);
        makeChanges();
        return change.done().future();
    }

    /**
     * Applies the queued changes in a loop rather than a chain of futures: while one change is being saved, thousands
     * of requests may queue the same change.
     */
    private void makeChanges() {
        while (!changing && !waiting.isEmpty()) {
            Change change = waiting.remove();
            changing = true;
            Future<Topology> made = make(change);
            if (made.isComplete()) {
                changing = false;
                made.onComplete(change.done());
            } else {
                made.onComplete(ended -> {
                    changing = false;
                    try {
                        made.onComplete(change.done());
                    } finally {
                        makeChanges();
                    }
                });
            }
        }
    }

    private Future<Topology> make(Change change) {
        return Future.succeededFuture(topology()).compose(current -> {
            Topology next = change.step().apply(current);
            return next.equals(current)
                    ? Future.succeededFuture(current)
                    : store.save(next).map(saved -> inForce(next));
        });
    }

    private Topology inForce(Topology next) {
        Ring before = ring();
        layout = layout.followedBy(next, configured);
        topology = next;
        Ring now = ring();
        RuntimeException broken = null;
        for (TopologyListener listener : listeners) {
            try {
                listener.changed(next, before, now);
            } catch (RuntimeException e) {
                // The change has taken effect even if one listener fails, so the other listeners must still be
                // notified.
                broken = e;
            }
        }
        if (broken != null) {
            throw broken;
        }
        return next;
    }
}
