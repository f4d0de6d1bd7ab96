package io.kvorum.cluster;

import io.kvorum.cluster.ProbeResult.State;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.Level;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a node that starts does next: decided by what its disk says and who answers where, before it tells anybody anything of
 * itself.
 *
 * <p>Only nodes that are all new found a cluster, and only when more than half of them are there and none of the others is seen to run.
 * They cannot tell a peer that has never started from a member that is down; {@code needsAllFounders} makes them wait for both. Whoever
 * finds a member list receives its keys first, whether the list names it or it has to ask.
 *
 * @param self this node at its advertised address
 * @param incarnation of its data, as it tells itself from another node of its id
 * @param speaks the highest level that this node is ready for
 * @param stored the member list on disk, null when there is none
 * @param peers as configured
 * @param join address of a member that is asked to take this node in, null for none
 * @param needsAllFounders whether more than half of the configured nodes are too few to found a cluster
 */
public record BootstrapDecision(
        Member self,
        String incarnation,
        int speaks,
        Topology stored,
        List<Member> peers,
        String join,
        boolean needsAllFounders) {
    /** Of a node that founds a cluster with more than half of the configured nodes. */
    public BootstrapDecision(
            Member self, String incarnation, int speaks, Topology stored, List<Member> peers, String join) {
        this(self, incarnation, speaks, stored, peers, join, false);
    }

    /** What to do. */
    public sealed interface Step {}

    /**
     * The node knows its cluster.
     *
     * @param topology to start with
     * @param held the list by which a node whose disk says nothing of that holds all its ranges
     * @param foundingLevel at which a cluster starts that this node founds now; the first level when it founds none
     * @param n replicas of a key, as the cluster has told them; 0 when it has not
     */
    public record Start(Topology topology, Topology held, int foundingLevel, int n) implements Step {
        /** Where nobody has told the N. */
        public Start(Topology topology, Topology held, int foundingLevel) {
            this(topology, held, foundingLevel, 0);
        }

        /** In a cluster that exists already. */
        public Start(Topology topology, Topology held) {
            this(topology, held, Level.RELEASED.number());
        }
    }

    /** A member has to take the node in. */
    public record Ask(String address) implements Step {}

    /** The node must not start. */
    public record Refuse(String why) implements Step {}

    /** Another process runs under this node's id. */
    public record Twin(String address) implements Step {}

    /**
     * Nothing can be decided yet.
     *
     * @param why what the node waits for
     * @param mayTakeLong whether it waits for nodes that perhaps start only once this one is ready
     */
    public record Wait(String why, boolean mayTakeLong) implements Step {}

    /** Where to look; more once others have told where they know this node. Empty when it knows of nobody else. */
    public Set<String> addresses(Collection<ProbeResult> seen) {
        Set<String> others = new LinkedHashSet<>();
        if (join != null) {
            others.add(join);
        }
        peers.forEach(peer -> others.add(peer.address()));
        if (stored != null) {
            stored.members().stream()
                    .filter(member -> !member.id().equals(self.id()))
                    .forEach(member -> others.add(member.address()));
        }
        if (!others.isEmpty()) {
            // Its own address may lead to another machine, of which this one is a copy.
            others.add(self.address());
            Stream.concat(Stream.ofNullable(stored), lists(seen))
                    .flatMap(list ->
                            list.nodes().stream().filter(node -> node.id().equals(self.id())))
                    .forEach(known -> others.add(known.address()));
            if (seen.stream().noneMatch(BootstrapDecision::isMember)) {
                // Whoever has left knows who stayed.
                lists(seen).flatMap(list -> list.members().stream()).forEach(member -> others.add(member.address()));
            }
        }
        return others;
    }

    /**
     * Decides.
     *
     * @param seen what was found at all of {@link #addresses}
     * @param patient whether others that are switched on at the same time may still need a moment
     */
    public Step next(Collection<ProbeResult> seen, boolean patient) {
        for (ProbeResult one : seen) {
            if (self.id().equals(one.node()) && one.state() != State.FOREIGN && isTwin(one)) {
                return new Twin(one.address());
            }
        }
        List<ProbeResult> others =
                seen.stream().filter(one -> !self.id().equals(one.node())).toList();
        Topology list = lists(others).reduce(Topology::merge).orElse(null);
        boolean belongs = stored != null
                && (join == null
                        || (list == null && joinsOwnMovedCluster())
                        || (stored.nodes().size() > 1 && belongsTo(list == null ? stored : stored.merge(list))));
        if (belongs) {
            Topology known = withFoundersElsewhere(others);
            return new Start(known, known);
        }
        if (list != null) {
            return enter(list, others);
        }
        if (join != null) {
            return others.stream()
                    .filter(one -> one.address().equals(join) && one.state() == State.FOREIGN)
                    .findAny()
                    .<Step>map(foreign -> new Ask(join))
                    .orElseGet(() -> new Wait(details(others), false));
        }
        return found(others, patient);
    }

    /** A move may have left this node as the only member. Unlike one that has always run alone, it has no cluster to wait for. */
    private boolean joinsOwnMovedCluster() {
        return stored.layout().version() > 0
                && stored.isMember(self.id())
                && stored.entries().stream()
                        .anyMatch(entry -> entry.member().address().equals(join));
    }

    /** Of two that start at the same moment one may go on. */
    private boolean isTwin(ProbeResult namesake) {
        if (incarnation.equals(namesake.incarnation())) {
            return false;
        }
        boolean both = namesake.state() != State.MEMBER && namesake.incarnation() != null;
        return !both || incarnation.compareTo(namesake.incarnation()) > 0;
    }

    private static Stream<Topology> lists(Collection<ProbeResult> seen) {
        return seen.stream().filter(one -> one.state() == State.MEMBER).map(ProbeResult::topology);
    }

    private boolean belongsTo(Topology list) {
        return list.isNode(self.id());
    }

    /** There is a cluster, and this node holds nothing of it for sure. */
    private Step enter(Topology list, List<ProbeResult> others) {
        if (stored != null
                && stored.layout().version() > 0
                && list.lastKnown(self.id()).isEmpty()) {
            return new Refuse(
                    "The data directory belongs to a different cluster. Start the node with an empty --data-dir."
                            + " To migrate the old keys, use \"kvorum export\" and \"kvorum import\"");
        }
        // The list of a node that has run alone names it as a member, which it would be at once, and without its keys.
        boolean startsOver = stored == null || (stored.hasOnly(self.id()) && list.hasApplied(self.id()));
        Topology known = startsOver ? list : stored.merge(list);
        int n = others.stream().mapToInt(ProbeResult::n).max().orElse(0);
        if (belongsTo(list) && belongsTo(known)) {
            return new Start(known.move(self), Topology.initial(List.of(self)), Level.RELEASED.number(), n);
        }
        if (list.lastKnown(self.id()).isPresent() && join == null) {
            // It was let go, and only somebody who says so brings it back.
            return new Start(known, known, Level.RELEASED.number(), n);
        }
        return others.stream()
                .filter(BootstrapDecision::isMember)
                .findFirst()
                .<Step>map(member -> new Ask(member.address()))
                .orElseGet(() -> new Wait(details(others), false));
    }

    private static boolean isMember(ProbeResult seen) {
        return seen.state() == State.MEMBER && seen.topology().isMember(seen.node());
    }

    /** Nobody knows of a cluster. */
    private Step found(List<ProbeResult> others, boolean patient) {
        Topology founders = founders();
        long missing = peers.stream()
                .filter(peer -> others.stream()
                        .noneMatch(one -> one.state() == State.NEW && peer.id().equals(one.node())))
                .count();
        boolean isSomebodyStarting = others.stream().anyMatch(one -> one.state() == State.STARTING);
        boolean enough = !needsAllFounders
                && 2 * missing < founders.members().size()
                && others.stream().noneMatch(this::isPeerThatMayHoldData);
        if (missing == 0 || (enough && !patient && !isSomebodyStarting)) {
            return new Start(founders, founders, foundingLevel(others));
        }
        return new Wait(details(others), !(patient && (enough || isSomebodyStarting)));
    }

    /** A peer that runs, but has not said that it is new. */
    private boolean isPeerThatMayHoldData(ProbeResult seen) {
        return (seen.state() == State.UNKNOWN || seen.state() == State.FOREIGN)
                && peers.stream().anyMatch(peer -> peer.address().equals(seen.address()));
    }

    /** The highest level that all new nodes speak which are there. Those that come later have to speak it too. */
    private int foundingLevel(List<ProbeResult> others) {
        return others.stream()
                .filter(one -> one.state() == State.NEW)
                .mapToInt(ProbeResult::speaks)
                .reduce(speaks, Math::min);
    }

    /** The list of a cluster that begins with the configuration. */
    public Topology founders() {
        return Topology.initial(Stream.concat(Stream.of(self), peers.stream()).toList());
    }

    private static String details(List<ProbeResult> others) {
        return others.isEmpty()
                ? "No other nodes have been found so far"
                : others.stream().map(ProbeResult::detail).collect(Collectors.joining(". "));
    }

    /**
     * Others may have founded a cluster and named this node, which had one of its own and was down. It takes them in, so that
     * they receive what it holds.
     */
    private Topology withFoundersElsewhere(List<ProbeResult> others) {
        Topology known = stored;
        for (ProbeResult one : others) {
            if (one.state() == State.MEMBER && !stored.knows(one.node()) && belongsTo(one.topology())) {
                known = withFounder(known, one);
            }
        }
        return known;
    }

    private static Topology withFounder(Topology known, ProbeResult founder) {
        boolean founded = founder.topology().entries().stream()
                .filter(entry -> entry.id().equals(founder.node()) && entry.isMember())
                .anyMatch(entry -> entry.changedAt() == 1);
        try {
            return founded ? known.join(founder.topology().find(founder.node()).orElseThrow()) : known;
        } catch (KvorumException conflict) {
            // At an address that another member has here: they find out who is where once they speak with each other.
            return known;
        }
    }
}
