package io.kvorum.node.coordinator;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.bus.HandlerTable;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StatusMessages;
import io.kvorum.cluster.ElectedLayout;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.QuorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.peer.Peers;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.moves.MovePorts;
import io.kvorum.replication.moves.Moves;
import io.kvorum.ring.Ring;
import io.kvorum.text.NodeNames;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The adapter that connects {@link Moves} (layout changes) to this node's logging and the other nodes.
 * Used on the coordinator's loop.
 */
final class ClusterMoves implements MovePorts, TopologyListener {
    private static final Logger LOG = LoggerFactory.getLogger("io.kvorum.moves");

    private final KvorumConfig config;
    private final NodeBus bus;
    private final Peers peers;
    private final Runnable wakeVoters;
    private ElectedLayout logged;

    ClusterMoves(KvorumConfig config, Topology topology, NodeBus bus, Peers peers, Runnable wakeVoters) {
        this.config = config;
        this.bus = bus;
        this.peers = peers;
        this.wakeVoters = wakeVoters;
        this.logged = topology.layout();
        warnOfFlags(logged.quorum());
    }

    /** Registers the handlers for operators' requests to change the layout, remove a node or cancel a change. */
    void addTo(
            HandlerTable handlers,
            Moves moves,
            Membership membership,
            ReplicationPorts ports,
            Supplier<ClusterView> view) {
        // An election takes two disk writes at each voter, and may have to wait for the previous election.
        LongSupplier deadline = () -> ports.nanosIn(
                Math.min(5 * config.quorum().timeoutMs(), config.quorum().maxTimeoutMs() / 2));
        handlers.on(CoordinatorMessages.SetLayout.class, set -> moves.set(
                                set.request(), set.dryRun(), deadline.getAsLong())
                        .compose(plan -> announce().map(plan)))
                .on(CoordinatorMessages.Leave.class, leave -> {
                    Future<?> left = leave.force()
                            ? membership.leave(leave.id())
                            : moves.leave(leave.id(), deadline.getAsLong());
                    return left.compose(changed -> announce()).map(told -> view.get());
                })
                .on(CoordinatorMessages.CancelMove.class, cancel -> cancel(moves, deadline.getAsLong(), view));
    }

    /**
     * Cancels a move. The cancellation competes with the switch to the new layout in one election, and fails if the
     * switch wins.
     */
    private Future<ClusterView> cancel(Moves moves, long deadlineNanos, Supplier<ClusterView> view) {
        Move before = view.get().topology().layout().last();
        return moves.cancel(deadlineNanos).compose(done -> announce()).map(told -> {
            ClusterView after = view.get();
            Move last = after.topology().layout().last();
            if (!Objects.equals(last, before)) {
                throw new KvorumException(
                        FailureCode.MEMBER_CONFLICT,
                        "It is too late to cancel: the cluster has already switched to the new layout ("
                                + described(last)
                                + "). To go back, request the old layout with \"kvorum cluster set\"");
            }
            return after;
        });
    }

    @Override
    public void changed(Topology after, Ring before, Ring now) {
        ElectedLayout layout = after.layout();
        if (!Objects.equals(layout.last(), logged.last())) {
            LOG.info("The cluster has switched to the new layout ({})", described(layout.last()));
            if (!Objects.equals(layout.quorum(), logged.quorum())) {
                warnOfFlags(layout.quorum());
            }
        } else if (logged.isMoving() && !logged.next().equals(layout.next())) {
            LOG.info("Layout change cancelled (proposed {})", described(logged.next()));
        }
        if (layout.isMoving() && !layout.next().equals(logged.next())) {
            LOG.info("Layout change started (proposed {})", described(layout.next()));
        }
        if (!layout.absent().isEmpty() && !layout.absent().equals(logged.absent())) {
            LOG.warn("The layout change goes on without {}, which did not respond", NodeNames.format(layout.absent()));
        }
        logged = layout;
    }

    private static String described(Move move) {
        TreeSet<String> zones = new TreeSet<>(move.members().zones().values());
        return "members: " + NodeNames.join(move.members().ids())
                + (zones.isEmpty() ? "" : "; zones: " + String.join(", ", zones))
                + (move.quorum() == null
                        ? ""
                        : "; quorum settings: " + move.quorum().text());
    }

    private void warnOfFlags(QuorumSpec electedOrNull) {
        QuorumConfig own = config.quorum();
        boolean isGiven = own.isNGiven() || !own.spec().equals(QuorumSpec.majoritiesOf(own.n()));
        if (electedOrNull != null && isGiven && !own.spec().equals(electedOrNull)) {
            LOG.warn(
                    "Ignoring the configured quorum settings ({}) because the cluster now uses {}. Remove quorum.n, quorum.w and"
                            + " quorum.r from the configuration, and use \"kvorum cluster set\" to change them",
                    own.spec().text(),
                    electedOrNull.text());
        }
    }

    @Override
    public boolean reachable(String node) {
        return peers.reachable(node);
    }

    @Override
    public boolean answers(String node) {
        return peers.answers(node);
    }

    @Override
    public Future<NodeStatus> status(Member node) {
        return node.id().equals(config.node().id())
                ? bus.ask(new StatusMessages.GetStatus(), config.quorum().peerTimeoutMs())
                : peers.ask(node, PeerCalls.STATUS, null);
    }

    @Override
    public void emptied(long records) {
        LOG.info("Removed {} leftover records because this node does not own any key ranges", records);
    }

    @Override
    public Future<Void> announce() {
        return peers.announce();
    }

    @Override
    public void wakeVoters() {
        wakeVoters.run();
    }
}
