package io.kvorum.replication.members;

import io.kvorum.cluster.CleanupReports;
import io.kvorum.cluster.CleanupReports.Report;
import io.kvorum.cluster.Exclusion;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.trust.Vouchers;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The members that may hold a record of each key, and so must agree to its purge: its replicas, and former replicas that
 * have not cleaned up yet. Immutable, and callable from any thread.
 */
public final class KeyHolders {
    private final Ring ring;
    private final CleanupReports reports;
    private final Set<String> members;

    /** The nodes that may hold any key. */
    private final Set<String> unbounded;

    private final List<Former> former;

    /** The exclusion whose member counts as no holder; null if there is none. */
    private final Exclusion exclusion;

    /** Nodes that may hold the keys that this ring gives them. */
    private record Former(Ring ring, Set<String> nodes) {}

    /** The holders under a member list and its ring, given the reports as of that list. */
    public KeyHolders(Topology topology, Ring ring, CleanupReports reports) {
        this(topology, ring, reports, List.of());
    }

    private KeyHolders(Topology topology, Ring ring, CleanupReports reports, List<Former> earlier) {
        this.ring = ring;
        this.reports = reports;
        this.members = Set.copyOf(ring.nodes());
        this.unbounded = new HashSet<>();
        this.former = new ArrayList<>();
        this.exclusion = null;
        Map<Report, Set<String>> byReport = new HashMap<>();
        Stream.concat(members.stream(), topology.departed().stream().filter(topology::mayStillHandOver))
                .filter(id -> !members.contains(id)
                        || !reports.hasCleanedUp(id, ring.placement().n()))
                .forEach(id -> byReport.computeIfAbsent(reports.of(id), first -> new HashSet<>())
                        .add(id));
        byReport.forEach((report, ids) -> {
            if (report.stayed().isEmpty()) {
                unbounded.addAll(ids);
            } else {
                Placement placement = new Placement(report.n(), ring.placement().vnodes());
                RingMembers stayed = topology.ringOf(report.stayed());
                Ring bound = Stream.concat(earlier.stream(), former.stream())
                        .map(Former::ring)
                        .filter(built -> built.placement().equals(placement)
                                && built.members().equals(stayed))
                        .findFirst()
                        .orElseGet(() -> placement.ring(0, stayed));
                former.add(new Former(bound, ids));
            }
        });
    }

    private KeyHolders(KeyHolders all, Exclusion exclusion) {
        this.ring = all.ring;
        this.reports = all.reports;
        this.members = all.members;
        this.unbounded = all.unbounded;
        this.former = all.former;
        this.exclusion = exclusion;
    }

    /** These holders without an excluded member. */
    KeyHolders without(Exclusion exclusionOrNull) {
        return exclusionOrNull == null ? this : new KeyHolders(this, exclusionOrNull);
    }

    /** The exclusion that a purge by these holders must name; null if they leave out no member. */
    public Exclusion exclusion() {
        return exclusion;
    }

    /** The key's replicas among the holders, in preference order. */
    public List<String> replicas(String key) {
        return exceptExcluded(ring.replicas(key).nodes());
    }

    /** Those of the members that are not excluded. */
    public List<String> exceptExcluded(Collection<String> nodes) {
        return exclusion == null
                ? List.copyOf(nodes)
                : nodes.stream().filter(node -> !node.equals(exclusion.node())).toList();
    }

    /** The holders after a change. They reuse this instance's rings, which take long to build on an event loop. */
    KeyHolders after(Topology topology, Ring now, CleanupReports later) {
        return new KeyHolders(topology, now, later, former);
    }

    /**
     * The members that may hold the key, sorted. If a node that left without a move may hold it, these are all members,
     * because any that has missed the departure could still fetch the key from that node.
     */
    public Collection<String> of(String key) {
        Set<String> holders = new TreeSet<>(unbounded);
        holders.addAll(ring.replicas(key).nodes());
        for (Former earlier : former) {
            earlier.ring().replicas(key).nodes().stream()
                    .filter(earlier.nodes()::contains)
                    .forEach(holders::add);
        }
        return exceptExcluded(members.containsAll(holders) ? holders : ring.nodes());
    }

    /** Whether any of these members may hold the key. */
    public boolean isHeldBy(String key, Set<String> nodes) {
        return !nodes.isEmpty() && of(key).stream().anyMatch(nodes::contains);
    }

    /**
     * Whether any purge is possible without these members. They miss the advances of the other members' incarnations, so
     * they must be too few to vouch for old files. That has to hold under each member list that one of them may still
     * have, and such a list includes all nodes that have stayed since the member's report. An excluded member needs no such proof while it is the only silent one.
     */
    public boolean canDoWithout(Collection<String> silent) {
        if (exceptExcluded(silent).isEmpty()) {
            return true;
        }
        int[] listSizes = silent.stream()
                .mapToInt(id -> reports.of(id).stayed().size())
                .sorted()
                .toArray();
        return IntStream.range(0, listSizes.length).allMatch(at -> at + 1 < Vouchers.needed(listSizes[at]));
    }
}
