package io.kvorum.peer;

import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.Lineage;
import io.kvorum.cluster.LoneNode;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.PeerIdentity;
import io.kvorum.cluster.ProbeResult;
import io.kvorum.cluster.StatedConflicts;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.members.Members;
import io.kvorum.version.ConflictPolicy;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps a wrong address or disk from merging two clusters, even if their names and node ids are equal.
 *
 * <p>Different {@link ClusterId}s do not prove two clusters: founders differ at first, and so does a survivor from the
 * empty nodes that started over without it. Such nodes lead to each other by their own member lists or peers. A
 * wrong address leads only one way, so this class probes the way back. A wrong disk leads both ways, and is told by its
 * {@link Lineage}. Used on the coordinator's loop.
 */
public final class ClusterCheck {
    private final Wire wire;
    private final PeerSettings settings;
    private final Configured configured;
    private final Members members;
    private final Ports ports;

    /** The settings {@code cluster.peers} and {@code conflicts}. */
    public record Configured(List<Member> peers, ConflictPolicy conflicts) {}

    /** The access to this node's records and its life. */
    public record Ports(Supplier<Future<Boolean>> isEmpty, Consumer<KvorumException> stop) {}

    public ClusterCheck(Wire wire, PeerSettings settings, Configured configured, Members members, Ports ports) {
        this.ports = ports;
        this.wire = wire;
        this.settings = settings;
        this.configured = configured;
        this.members = members;
    }

    /**
     * Checks a node that {@link PeerIdentity#needsCheck}.
     *
     * @param isCalledById whether that node meant to reach this node's id, as after {@code cluster join}
     * @return fails with FOREIGN_CLUSTER, or with NOT_READY if the node cannot be probed
     */
    public Future<Void> requireSameCluster(PeerIdentity peer, boolean isCalledById) {
        return probe(peer.address()).compose(found -> {
            if (found.topology() == null || (peer.incarnation() != null && !found.hasReached(peer.incarnation()))) {
                throw new KvorumException(
                        FailureCode.NOT_READY,
                        "Node " + settings.self() + " cannot tell which cluster " + peer.node()
                                + " belongs to, because it does not reach that node at " + peer.address());
            }
            if (!ClusterId.mayDiffer(topology(), found.topology())) {
                return Future.succeededFuture();
            }
            // A node that states an id calls by id only where its own list leads. Others call anybody back.
            Future<Boolean> fromThere =
                    isCalledById && peer.clusterId() != null ? Future.succeededFuture(true) : isAloneOrLeadsHere(found);
            Future<Boolean> fromHere = isCalledById && topology().hasAlwaysHadOnly(settings.self())
                    ? Future.succeededFuture(true)
                    : anyReaches(addressesOf(found.node()), found.incarnation());
            return Future.all(fromThere, fromHere).compose(both -> {
                if (!fromThere.result() || !fromHere.result()) {
                    throw refusal(differentClusters(found) + ". Correct the address in cluster.peers or cluster.join,"
                            + " or remove the member that has it with \"kvorum cluster leave\"");
                }
                requireNoForeignDisk(peer, found);
                requireSameConflicts(found);
                return requireNoOwnRecords(found.topology());
            });
        });
    }

    /** A {@link LoneNode} that members claim stops, because clients take its answers for the cluster's. */
    private Future<Void> requireNoOwnRecords(Topology claimant) {
        if (!topology().hasAlwaysHadOnly(settings.self())) {
            return Future.succeededFuture();
        }
        return ports.isEmpty().get().map(isEmpty -> {
            // A concurrent check may have let the empty node in, and the records are then the cluster's.
            if (!isEmpty && topology().hasAlwaysHadOnly(settings.self())) {
                KvorumException reason =
                        LoneNode.refusal(settings.self(), LoneNode.hasRunIn(claimant, settings.self()));
                ports.stop().accept(reason);
                throw refusal(reason.getMessage());
            }
            return null;
        });
    }

    /** Neither side can tell which of them is wrong, so both keep running. */
    private void requireNoForeignDisk(PeerIdentity peer, ProbeResult found) {
        // Incarnations cover a cluster that stopped before all its members had written their entries.
        if (peer.hasMetNamesakes(members.incarnationMonitor().incarnations())
                || new Lineage(settings.self(), topology()).excludes(new Lineage(found.node(), found.topology()))) {
            throw refusal(differentClusters(found) + ". One of them runs on another cluster's data directory."
                    + " Restart that node on its own disk, or with an empty --data-dir");
        }
    }

    /** Nodes that started over with a forgotten setting would otherwise drop the siblings of their survivor. */
    private void requireSameConflicts(ProbeResult found) {
        if (found.conflicts() != null && found.conflicts() != configured.conflicts()) {
            throw refusal(
                    settings.self() + " has conflicts=" + configured.conflicts().configName() + ", but " + found.node()
                            + " has conflicts=" + found.conflicts().configName()
                            + ", so they cannot form a cluster. Restart the new nodes with the value of those that have the data");
        }
    }

    /**
     * Checks what runs at the address of a node that an operator adds. A node that does not respond passes, and is
     * checked when it does.
     *
     * @return fails with MEMBER_CONFLICT
     */
    public Future<Void> requireJoinable(Member node) {
        return probe(node.address()).compose(found -> belongsHere(node, found).map(belongs -> {
            if (found.state() == ProbeResult.State.FOREIGN) {
                throw cannotAdd(node, found.detail());
            }
            if (!belongs) {
                throw cannotAdd(
                        node,
                        differentClusters(found)
                                + ", and a node can change its cluster only with an empty data directory");
            }
            if (found.node() != null
                    && topology().isNode(found.node())
                    && !found.node().equals(node.id())) {
                throw cannotAdd(node, "the address " + node.address() + " is already used by " + found.node());
            }
            if (found.hasOwnRecords() && ClusterId.mayDiffer(topology(), found.topology())) {
                throw LoneNode.refusal(node.id(), false);
            }
            if (node.id().equals(found.node())) {
                StatedConflicts.of(topology())
                        .with(settings.self(), configured.conflicts())
                        .requireFit(node.id(), found.conflicts());
            }
            return null;
        }));
    }

    private static KvorumException cannotAdd(Member node, String why) {
        return new KvorumException(
                FailureCode.MEMBER_CONFLICT, "Cannot add " + node.id() + ": " + why + ". Check the id and the address");
    }

    private Future<Boolean> belongsHere(Member node, ProbeResult found) {
        if (found.topology() == null || !ClusterId.mayDiffer(topology(), found.topology())) {
            return Future.succeededFuture(true);
        }
        return node.id().equals(found.node()) ? isAloneOrLeadsHere(found) : Future.succeededFuture(false);
    }

    private Future<Boolean> isAloneOrLeadsHere(ProbeResult other) {
        return other.topology().hasAlwaysHadOnly(other.node())
                ? Future.succeededFuture(true)
                : anyReaches(
                        addressIn(other.topology().nodes(), settings.self()),
                        members.incarnationMonitor().incarnations().ownText());
    }

    /** Where this node expects the given one. A node that has left does not count: its address may be an undone typo. */
    private Stream<String> addressesOf(String node) {
        return Stream.concat(addressIn(topology().nodes(), node), addressIn(configured.peers(), node))
                .distinct();
    }

    private static Stream<String> addressIn(List<Member> nodes, String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).map(Member::address);
    }

    private Future<Boolean> anyReaches(Stream<String> addresses, String incarnation) {
        Promise<Boolean> reached = Promise.promise();
        List<Future<ProbeResult>> probes = addresses
                .map(address -> probe(address).andThen(done -> {
                    if (done.result().hasReached(incarnation)) {
                        reached.tryComplete(true);
                    }
                }))
                .toList();
        Future.join(probes).onComplete(all -> reached.tryComplete(false));
        return reached.future();
    }

    private Future<ProbeResult> probe(String address) {
        return new SeedProbe(wire, settings, members.levels().levels().ownText()).look(address);
    }

    private Topology topology() {
        return members.membership().topology();
    }

    /** Names both nodes, because the text is usually read in the other node's log. */
    private String differentClusters(ProbeResult other) {
        return other.node() + " at " + other.address() + " and " + settings.self() + " at " + settings.address()
                + " belong to different clusters (ids " + idOf(other.topology()) + " and " + idOf(topology()) + ")";
    }

    private static String idOf(Topology list) {
        return ClusterId.of(list).orElse("none");
    }

    private KvorumException refusal(String why) {
        return new KvorumException(FailureCode.FOREIGN_CLUSTER, why, Map.of(ClusterId.ATTRIBUTE, idOf(topology())));
    }
}
