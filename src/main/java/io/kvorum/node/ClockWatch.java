package io.kvorum.node;

import io.kvorum.cluster.ClockState;
import io.kvorum.cluster.ClusterClock;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.peer.Peers;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.members.Membership;
import io.kvorum.ring.Ring;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds the {@link ClusterClock} with the answers to pings, holds requests back until the clocks are compared, and refuses those that need
 * a time which the node does not have. Used on the coordinator's loop.
 */
final class ClockWatch implements TopologyListener {
    private static final Logger LOG = LoggerFactory.getLogger(ClockWatch.class);

    private final String self;
    private final ClusterClock clock;
    private final Peers peers;
    private List<String> others;
    /** What requests wait for; null while none does. */
    private Promise<Void> compared;

    private ClockState logged = ClockState.OK;

    ClockWatch(String self, ClusterClock clock, Peers peers, Membership membership) {
        this.self = self;
        this.clock = clock;
        this.peers = peers;
        changed(membership.topology(), membership.ring(), membership.ring());
        membership.addListener(this);
        peers.onClock(this::hear);
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        others = after.memberIds().stream().filter(id -> !id.equals(self)).toList();
        clock.members(others);
    }

    private void hear(String member, OptionalLong wallMillis, long askedNanos) {
        clock.hear(member, wallMillis, askedNanos);
        if (compared != null && !isComparisonDue()) {
            release(compared);
        }
    }

    /** Whether the node's time lacks a majority, and a member that may answer has not told its clock. */
    boolean isComparisonDue() {
        return !clock.state().hasMajority()
                && others.stream().anyMatch(member -> peers.reachable(member) && !clock.hasHeard(member));
    }

    /** Does the work at once, but after a start or a jump of the clock only when the members have been asked for theirs. */
    <T> Future<T> onceCompared(Supplier<Future<T>> work) {
        if (compared == null && !isComparisonDue()) {
            return work.get();
        }
        Promise<Void> awaited = compared;
        if (awaited == null) {
            Promise<Void> begun = Promise.promise();
            compared = begun;
            awaited = begun;
            peers.pingAll().onComplete(asked -> release(begun));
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

    /** @throws KvorumException UNAVAILABLE when the node has no time by which it could end a value */
    void requireTime() {
        if (clock.state().isTimeUnknown()) {
            throw refusal(clock.status().detail());
        }
    }

    /** The same for a round, which cannot be taken back and therefore does not begin while a comparison is due. */
    void requireTimeForRound() {
        requireTime();
        if (isComparisonDue()) {
            throw refusal("It has yet to compare its clock with those of the other members.");
        }
    }

    /** @throws KvorumException UNAVAILABLE when the members that dispute the clock would refuse the timestamp of a write */
    void requireNotAhead() {
        if (clock.state() == ClockState.DISPUTED && clock.offsetMillis() > 0) {
            requireTime();
        }
    }

    /** With a code that earlier versions know, so that their nodes and clients try another node too. */
    private KvorumException refusal(String why) {
        return new KvorumException(FailureCode.UNAVAILABLE, "Node " + self + " cannot tell the time. " + why);
    }

    /** Logs a change of the clock's state; to be called now and then. */
    void report() {
        ClockState state = clock.state();
        if (state == logged || isComparisonDue()) {
            return;
        }
        if (state.isAlarming()) {
            LOG.warn("{}", clock.status().detail());
            logged = state;
        } else if (state == ClockState.OK) {
            LOG.info("The node's clock agrees with most members again");
            logged = state;
        }
    }
}
