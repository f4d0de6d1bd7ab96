package io.kvorum.node.coordinator;

import io.kvorum.bus.CoordinatorMessages.ClusterView;
import io.kvorum.bus.CoordinatorMessages.MemberView;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.peer.Peers;
import io.kvorum.port.Clock;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.moves.MoveStatus;
import io.kvorum.replication.transfer.RangeTransfer;
import io.kvorum.text.NodeNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Builds the view of the cluster that this node shows to operators. Used on the coordinator's loop. */
public final class ClusterViews {
    private final KvorumConfig config;
    private final Membership membership;
    private final Peers peers;
    private final Supplier<MoveStatus> move;
    private final RangeTransfer transfer;
    private final Clock clock;

    ClusterViews(
            KvorumConfig config,
            Membership membership,
            Peers peers,
            Supplier<MoveStatus> move,
            RangeTransfer transfer,
            Clock clock) {
        this.transfer = transfer;
        this.move = move;
        this.config = config;
        this.membership = membership;
        this.peers = peers;
        this.clock = clock;
    }

    ClusterView current() {
        Topology topology = membership.topology();
        return new ClusterView(
                config.cluster().name(),
                topology,
                views(topology.members()),
                views(topology.joining()),
                membership.layout(),
                move.get(),
                List.copyOf(transfer.awaited()),
                clock.fastestMillis());
    }

    private List<MemberView> views(List<Member> nodes) {
        List<MemberView> members = new ArrayList<>();
        for (Member member : nodes) {
            boolean self = member.id().equals(config.node().id());
            members.add(new MemberView(
                    member, self, peers.reachable(member.id()), self ? now() : lastContact(member.id())));
        }
        members.sort(Comparator.comparing(view -> view.member().id(), NodeNames.ORDER));
        return members;
    }

    private Instant now() {
        return Instant.ofEpochMilli(clock.wallMillis());
    }

    /** Returns the time of the last contact with a peer, or null if there was none since this node started. */
    private Instant lastContact(String node) {
        OptionalLong last = peers.lastContactNanos(node);
        return last.isEmpty()
                ? null
                : now().minusMillis(TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - last.getAsLong()));
    }
}
