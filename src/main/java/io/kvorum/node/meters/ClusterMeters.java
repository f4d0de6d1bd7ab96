package io.kvorum.node.meters;

import io.kvorum.cluster.ClusterClock;
import io.kvorum.cluster.NodeHealth;
import io.kvorum.cluster.Sickness;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.config.NodeConfig;
import io.kvorum.peer.Peers;
import io.kvorum.replication.TopologyListener;
import io.kvorum.replication.members.LevelMonitor;
import io.kvorum.replication.members.Membership;
import io.kvorum.replication.paxos.voters.VoterMonitor;
import io.kvorum.replication.repair.AntiEntropy;
import io.kvorum.replication.repair.HintedHandoff;
import io.kvorum.ring.Ring;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** The metrics of the cluster as this node sees it: membership, peers, voters, clocks and health. */
public final class ClusterMeters {
    private ClusterMeters() {}

    /**
     * Registers the membership and peer metrics. Call this on the coordinator's loop. Scrapes read the arguments from
     * any thread.
     */
    public static void register(
            MeterRegistry registry,
            Peers peers,
            Supplier<Number> waitingForPeers,
            Membership membership,
            LevelMonitor levels,
            HintedHandoff hintedHandoff,
            AntiEntropy antiEntropy) {
        Gauge.builder("kvorum.topology.epoch", membership, held ->
                        (double) held.topology().epoch())
                .description("Epoch (version) of the current member list")
                .register(registry);
        Gauge.builder("kvorum.cluster.level", levels, held ->
                        (double) held.levels().own().uses())
                .description("This node's compatibility level (wire protocol and disk format)")
                .register(registry);
        Gauge.builder("kvorum.peer.waiting", waitingForPeers)
                .description("Replica requests queued for peers")
                .register(registry);
        PerMember members = new PerMember(registry, peers, hintedHandoff, antiEntropy);
        members.changed(membership.topology(), membership.ring(), membership.ring());
        membership.addListener(members);
    }

    /**
     * Registers the metrics of layout changes. A node that has left the cluster does not learn how a change ends, so it
     * shows none.
     */
    public static void register(MeterRegistry registry, Membership membership, String self) {
        Gauge.builder(
                        "kvorum.move.pending",
                        membership,
                        held -> held.topology().isNode(self) && isChanging(held.topology()) ? 1 : 0)
                .description("1 while a layout change is pending or in progress")
                .register(registry);
        Gauge.builder("kvorum.nodes.joining", membership, held -> held.topology()
                        .joining()
                        .size())
                .description("Nodes waiting to become members")
                .register(registry);
    }

    /** Registers the metric by which alerts find the id and zone of a scrape target. */
    public static void register(MeterRegistry registry, NodeConfig node) {
        Gauge.builder("kvorum.node.info", () -> 1)
                .description("Always 1; the labels give this node's id and zone")
                .tag("node", node.id())
                .tag("zone", Objects.requireNonNullElse(node.zone(), ""))
                .register(registry);
    }

    private static boolean isChanging(Topology topology) {
        return topology.layout().isMoving()
                || topology.layout().wanted() != null
                || !topology.joining().isEmpty();
    }

    /** Registers the metrics that show whether conditional writes are waiting for voters. */
    public static void register(MeterRegistry registry, VoterMonitor voters) {
        Gauge.builder("kvorum.voters.pending", voters, watch -> isPending(watch.status()) ? 1 : 0)
                .description("1 while the Paxos voters are changing or this node is catching up before it can vote")
                .register(registry);
        Gauge.builder("kvorum.voters.lost", voters, watch -> watch.awaitsConfirmation() ? 1 : 0)
                .description("1 while so many Paxos voters are lost that the members cannot recover by themselves")
                .register(registry);
        FunctionCounter.builder("kvorum.voters.refusals", voters, watch -> (double) watch.refusals())
                .description("Paxos requests rejected because this node was not ready to vote")
                .register(registry);
    }

    /** Registers the metrics that compare this node's clock with the other members' clocks. */
    public static void register(MeterRegistry registry, ClusterClock clock) {
        Gauge.builder("kvorum.clock.wrong", clock, own -> own.state().isAlarming() ? 1 : 0)
                .description("1 if this node's clock has jumped or is too far from the other members' clocks")
                .register(registry);
        Gauge.builder("kvorum.clock.offset.seconds", clock, own -> own.offsetMillis() / 1e3)
                .description(
                        "How far this node's clock is ahead of the other members' clocks; negative if it is behind")
                .register(registry);
    }

    private static boolean isPending(VotingStatus status) {
        return status != null && !status.state().equals(VotingStatus.READY);
    }

    /**
     * The per-member gauges, which exist for as long as the node is a member. A {@code MultiGauge} would not do,
     * because a scrape in progress would find no values when the member list changes.
     */
    private record PerMember(
            MeterRegistry registry,
            Peers peers,
            HintedHandoff hintedHandoff,
            AntiEntropy antiEntropy,
            Map<String, List<Gauge>> shown)
            implements TopologyListener {
        PerMember(MeterRegistry registry, Peers peers, HintedHandoff hintedHandoff, AntiEntropy antiEntropy) {
            this(registry, peers, hintedHandoff, antiEntropy, new HashMap<>());
        }

        @Override
        public void changed(Topology after, Ring before, Ring now) {
            shown.entrySet().removeIf(member -> {
                boolean gone = !after.isMember(member.getKey());
                if (gone) {
                    member.getValue().forEach(registry::remove);
                }
                return gone;
            });
            after.memberIds().forEach(id -> shown.computeIfAbsent(id, this::show));
        }

        private List<Gauge> show(String id) {
            return List.of(
                    Gauge.builder("kvorum.peer.reachable", () -> peers.reachable(id) ? 1 : 0)
                            .description("1 if the last call to this peer succeeded")
                            .tag("node", id)
                            .register(registry),
                    Gauge.builder("kvorum.peer.excluded", () -> peers.isExcluded(id) ? 1 : 0)
                            .description("1 while this member is excluded, and has yet to check its data")
                            .tag("node", id)
                            .register(registry),
                    Gauge.builder("kvorum.redelivery.waiting", () -> hintedHandoff.waiting(id))
                            .description("Hints waiting in memory for delivery to this peer")
                            .tag("node", id)
                            .register(registry),
                    Gauge.builder("kvorum.antientropy.due", () -> antiEntropy.isDue(id) ? 1 : 0)
                            .description("1 while an anti-entropy repair with this peer is due")
                            .tag("node", id)
                            .register(registry));
        }
    }

    /** Registers the metrics that show whether this node is sick. */
    public static void register(MeterRegistry registry, NodeHealth health) {
        for (Sickness sickness : Sickness.values()) {
            Gauge.builder("kvorum.sick", () -> health.diagnosis().confirmed() == sickness ? 1 : 0)
                    .description("1 while the node is unhealthy; the label gives the reason")
                    .tag("reason", sickness.wireName())
                    .register(registry);
        }
    }
}
