package io.kvorum.cluster;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.RingMembers;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * An upper bound on the keys that each member may hold, as of one member list. A member reports when it holds only the
 * keys that it replicates. From then on it can gain only keys that some later layout assigns to it.
 *
 * <p>Those layouts need not be known. Adding nodes to a ring only ever takes keys away from the existing nodes, so the
 * ring of the nodes that have stayed in all of them gives the member every such key. Immutable.
 *
 * @param version the version of the member list's elected layout
 * @param move the number of the move in progress, or 0
 * @param members each member's place in the list, by id
 * @param reports the reports by id. A member without one may hold any key
 */
public record CleanupReports(long version, long move, Map<String, Place> members, Map<String, Report> reports) {
    public static final CleanupReports NONE = new CleanupReports(0, 0, Map.of(), Map.of());

    /** Orders the reports of one member: the later generation wins, and then the tighter bound. */
    private static final Comparator<Report> PRECEDENCE = Comparator.comparingLong(Report::generation)
            .thenComparingInt(report -> report.stayed().size())
            .thenComparingInt(report -> -report.n());

    /** What must be unchanged for a member to count as having stayed; see {@link MemberEntry#joinedAt}. */
    public record Place(long joinedAt, String zone) {}

    /**
     * One member's report.
     *
     * @param generation that of the member's {@link Incarnation}. Old files may hold keys that were cleaned up, so a
     *     later generation voids the report
     * @param stayed the member itself, and the nodes that have been in every layout since; empty if the report is void
     * @param n the highest replication factor of those layouts
     */
    public record Report(long generation, Set<String> stayed, int n) {
        public Report {
            stayed = Set.copyOf(stayed);
        }

        private static Report voided(long generation) {
            return new Report(generation, Set.of(), 1);
        }
    }

    public CleanupReports {
        members = Map.copyOf(members);
        reports = Map.copyOf(reports);
    }

    /** The member's report, which is void if there is none. */
    public Report of(String id) {
        return reports.getOrDefault(id, Report.voided(0));
    }

    /** Whether the member is known to hold only the keys that it replicates now, with this replication factor. */
    public boolean hasCleanedUp(String id, int n) {
        return of(id).n() == n && of(id).stayed().equals(members.keySet());
    }

    /** These reports, after a member has cleaned up under the current list. */
    public CleanupReports reported(String id, long generation, int n) {
        Map<String, Report> more = new HashMap<>(reports);
        more.put(id, new Report(generation, members.keySet(), n));
        return new CleanupReports(version, move, members, more);
    }

    /** These reports and another node's, which count only if they are about the same member list. */
    public CleanupReports merge(CleanupReports other) {
        if (version != other.version || !members.equals(other.members)) {
            return this;
        }
        Map<String, Report> both = new HashMap<>(reports);
        other.reports.forEach((id, report) ->
                both.merge(id, report, (own, theirs) -> PRECEDENCE.compare(own, theirs) >= 0 ? own : theirs));
        return with(both);
    }

    /** Voids the reports of the members that have lost data since, given the latest generation of each. */
    public CleanupReports withGenerations(ToLongFunction<String> generationOf) {
        Map<String, Report> valid = new HashMap<>(reports);
        valid.replaceAll((id, report) -> {
            long generation = generationOf.applyAsLong(id);
            return generation > report.generation() ? Report.voided(generation) : report;
        });
        return with(valid);
    }

    /** Returns this instance if nothing changes, which is the usual case, and spares callers a deep comparison. */
    private CleanupReports with(Map<String, Report> other) {
        return other.equals(reports) ? this : new CleanupReports(version, move, members, other);
    }

    /**
     * These reports as of a later member list, which may be many changes ahead. The report of a departed node is kept
     * while a member may still ask that node for records.
     *
     * @param configured N, W and R, until a move changes them
     */
    public CleanupReports asOf(Topology later, QuorumSpec configured) {
        ElectedLayout layout = later.layout();
        Move next = layout.next();
        RingMembers ring = later.ringMembers();
        Map<String, Place> places = new HashMap<>();
        later.entries().stream()
                .filter(MemberEntry::isMember)
                .forEach(entry -> places.put(entry.id(), new Place(entry.joinedAt(), ring.zoneOf(entry.id()))));
        List<String> stayed = ring.ids().stream()
                .filter(id -> places.get(id).equals(members.get(id)) && keepsZone(id, later))
                .filter(id -> next == null || next.members().contains(id))
                .toList();
        int n = Math.max(
                layout.quorumOr(configured).n(),
                next == null || next.quorum() == null ? 1 : next.quorum().n());
        Set<String> staying = Set.copyOf(stayed);
        Map<String, Report> widened = new HashMap<>();
        reports.forEach((id, report) -> {
            if (later.isMember(id) || later.mayStillHandOver(id)) {
                boolean isVoid = report.stayed().isEmpty() || mayHideMove(layout) || !keepsZone(id, later);
                widened.put(id, isVoid ? Report.voided(report.generation()) : widen(id, report, staying, n));
            }
        });
        return new CleanupReports(layout.version(), next == null ? 0 : next.number(), places, widened);
    }

    private static Report widen(String id, Report report, Collection<String> staying, int n) {
        Set<String> stayed = new HashSet<>(report.stayed());
        stayed.retainAll(staying);
        stayed.add(id);
        return new Report(report.generation(), stayed, Math.max(report.n(), n));
    }

    private boolean keepsZone(String id, Topology later) {
        Move next = later.layout().next();
        if (!members.containsKey(id) || !later.isMember(id)) {
            return true;
        }
        String zone = members.get(id).zone();
        return zone.equals(later.ringOf(List.of(id)).zoneOf(id))
                && (next == null
                        || !next.members().contains(id)
                        || zone.equals(next.members().zoneOf(id)));
    }

    /**
     * Whether a move may have begun and ended between these reports and the given layout, and left no trace in it. That
     * takes two elections, besides those that are accounted for.
     */
    private boolean mayHideMove(ElectedLayout later) {
        if (later.isMoving() && later.next().number() == move) {
            return false;
        }
        long begun = Stream.of(later.last(), later.next())
                .filter(known -> known != null && known.number() > version)
                .count();
        long ended = move == 0 ? 0 : 1;
        return later.version() < version || later.version() - version - begun - ended >= 2;
    }
}
