package io.kvorum.replication.members;

import io.kvorum.cluster.ClockState;
import io.kvorum.cluster.ClusterClock;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.TopologyListener;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.Supplier;

/**
 * Compares this node's clock with the other members' clocks. The monitor feeds ping responses to the
 * {@link ClusterClock}, holds requests back until the clocks have been compared, and refuses requests that need a
 * reliable time while the node has none. Used on the coordinator's event loop.
 */
public final class ClockMonitor implements TopologyListener {
    private final String self;
    private final ClusterClock clock;
    private final Ports ports;
    private List<String> others;
    /** Completes when the running comparison ends; null while no request is waiting for one. */
    private Promise<Void> compared;

    private ClockState reported = ClockState.OK;

    /** The monitor's access to the other members and to the log. */
    public interface Ports {
        /** Pings every member, and passes the responses to {@link ClockMonitor#hear}. Never fails. */
        Future<Void> pingAll();

        /** Whether the last call to the member succeeded. */
        boolean reachable(String member);

        /** Reports that the clock's state has become alarming, or has returned to normal. */
        void clockChanged(ClockState state);
    }

    ClockMonitor(String self, ClusterClock clock, Topology topology, Ports ports) {
        this.self = self;
        this.clock = clock;
        this.ports = ports;
        compareWith(topology);
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        compareWith(after);
    }

    private void compareWith(Topology topology) {
        others = topology.memberIds().stream().filter(id -> !id.equals(self)).toList();
        clock.members(others);
    }

    /** Records a member's response to a ping. */
    public void hear(String member, long wallMillis, long askedNanos) {
        clock.hear(member, wallMillis, askedNanos);
        if (compared != null && !isComparisonDue()) {
            release(compared);
        }
    }

    /** Whether no majority backs this node's time, and some reachable member has yet to report its clock. */
    public boolean isComparisonDue() {
        return !clock.state().hasMajority()
                && others.stream().anyMatch(member -> ports.reachable(member) && !clock.hasHeard(member));
    }

    /**
     * Runs the work immediately, except after a start or a clock jump, when it first waits until the members have been
     * asked for their clocks.
     */
    public <T> Future<T> onceCompared(Supplier<Future<T>> work) {
        if (compared == null && !isComparisonDue()) {
            return work.get();
        }
        Promise<Void> awaited = compared;
        if (awaited == null) {
            Promise<Void> begun = Promise.promise();
            compared = begun;
            awaited = begun;
            ports.pingAll().onComplete(asked -> release(begun));
        }
        return awaited.future().compose(done -> work.get());
    }

    @SuppressWarnings("ReferenceEquality") // a later wait may have begun
    private void release(Promise<Void> awaited) {
        if (compared == awaited) {
            compared = null;
            awaited.complete();
        }
    }

    /** Throws UNAVAILABLE if the node has no time that is reliable enough to expire a value. */
    public void requireTime() {
        if (clock.state().isTimeUnknown()) {
            throw refusal("rejected the request because its clock may be wrong. "
                    + clock.status().detail());
        }
    }

    /** Like {@link #requireTime}, but also throws while a comparison is due, because a Paxos round cannot be undone. */
    public void requireTimeForRound() {
        requireTime();
        if (isComparisonDue()) {
            throw refusal("has not yet compared its clock with the other members' clocks; try again shortly");
        }
    }

    /**
     * Throws UNAVAILABLE if the clock is disputed and ahead, because the members that dispute it would refuse a write's
     * timestamp.
     */
    public void requireNotAhead() {
        if (clock.state() == ClockState.DISPUTED && clock.offsetMillis() > 0) {
            requireTime();
        }
    }

    /**
     * Builds a refusal with a code that makes nodes and clients try another node.
     */
    private KvorumException refusal(String predicate) {
        return new KvorumException(FailureCode.UNAVAILABLE, "Node " + self + " " + predicate);
    }

    /** Reports a change of the clock's state. Call this periodically. */
    void report() {
        ClockState state = clock.state();
        if (state != reported && !isComparisonDue() && (state.isAlarming() || state == ClockState.OK)) {
            ports.clockChanged(state);
            reported = state;
        }
    }
}
