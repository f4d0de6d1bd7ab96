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
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Feeds the {@link ClusterClock} with the answers to pings, holds requests back until the clocks are compared, and refuses those that need
 * a time which the node does not have. Used on the coordinator's loop.
 */
public final class ClockMonitor implements TopologyListener {
    private final String self;
    private final ClusterClock clock;
    private final Ports ports;
    private List<String> others;
    /** What requests wait for; null while none does. */
    private Promise<Void> compared;

    private ClockState reported = ClockState.OK;

    /** Leads to the other members, and to the log. */
    public interface Ports {
        /** Pings every member, and passes the answers to {@link ClockMonitor#hear}; never fails. */
        Future<Void> pingAll();

        /** Whether the last call to the member succeeded. */
        boolean reachable(String member);

        /** The clock's state has become alarming, or right again. */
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

    /** Takes a member's answer to a ping; its time is empty when its version does not tell it. */
    public void hear(String member, OptionalLong wallMillis, long askedNanos) {
        clock.hear(member, wallMillis, askedNanos);
        if (compared != null && !isComparisonDue()) {
            release(compared);
        }
    }

    /** Whether the node's time lacks a majority, and a member that may answer has not told its clock. */
    public boolean isComparisonDue() {
        return !clock.state().hasMajority()
                && others.stream().anyMatch(member -> ports.reachable(member) && !clock.hasHeard(member));
    }

    /** Does the work at once, but after a start or a jump of the clock only when the members have been asked for theirs. */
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

    /** Throws UNAVAILABLE when the node has no time by which it could end a value */
    public void requireTime() {
        if (clock.state().isTimeUnknown()) {
            throw refusal("rejected the request because its clock may be wrong. "
                    + clock.status().detail());
        }
    }

    /** The same for a round, which cannot be taken back and therefore does not begin while a comparison is due. */
    public void requireTimeForRound() {
        requireTime();
        if (isComparisonDue()) {
            throw refusal("has not yet compared its clock with the other members' clocks; try again shortly");
        }
    }

    /** Throws UNAVAILABLE when the members that dispute the clock would refuse the timestamp of a write */
    public void requireNotAhead() {
        if (clock.state() == ClockState.DISPUTED && clock.offsetMillis() > 0) {
            requireTime();
        }
    }

    /** With a code that earlier versions know, so that their nodes and clients try another node too. */
    private KvorumException refusal(String predicate) {
        return new KvorumException(FailureCode.UNAVAILABLE, "Node " + self + " " + predicate);
    }

    /** Tells of a change of the clock's state; to be called now and then. */
    void report() {
        ClockState state = clock.state();
        if (state != reported && !isComparisonDue() && (state.isAlarming() || state == ClockState.OK)) {
            ports.clockChanged(state);
            reported = state;
        }
    }
}
