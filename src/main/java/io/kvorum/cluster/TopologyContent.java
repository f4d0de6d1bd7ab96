package io.kvorum.cluster;

import io.kvorum.cluster.MemberEntry.Status;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * All that a {@link Topology} says, apart from its epoch, and how two of them merge.
 *
 * @param entries of the nodes that are or were members, by id
 * @param applicants of the nodes that are joining, or were let go as such. One is dropped once its node has a later entry
 * @param settledAt see {@link Topology#settledAt}
 */
record TopologyContent(
        SortedMap<String, MemberEntry> entries,
        SortedMap<String, MemberEntry> applicants,
        ElectedLayout layout,
        long settledAt) {
    TopologyContent {
        SortedMap<String, MemberEntry> known = new TreeMap<>(entries);
        SortedMap<String, MemberEntry> open = new TreeMap<>(applicants);
        open.values().removeIf(applicant -> isOvertaken(applicant, known.get(applicant.id())));
        entries = Collections.unmodifiableSortedMap(known);
        applicants = Collections.unmodifiableSortedMap(open);
    }

    private static boolean isOvertaken(MemberEntry applicant, MemberEntry entryOrNull) {
        return entryOrNull != null && (entryOrNull.isMember() || entryOrNull.changedAt() >= applicant.changedAt());
    }

    /** Of a cluster that has never moved. */
    static TopologyContent of(SortedMap<String, MemberEntry> entries) {
        return new TopologyContent(entries, new TreeMap<>(), ElectedLayout.NONE, 0);
    }

    /** The latest that is known of the node; null when nothing is. */
    MemberEntry entryOf(String id) {
        return applicants.containsKey(id) ? applicants.get(id) : entries.get(id);
    }

    /** A later change must come after those that a move makes. */
    long minEpoch() {
        return Math.max(settledAt, layout.isMoving() ? layout.next().epoch() : 0);
    }

    TopologyContent withEntry(MemberEntry entry) {
        return new TopologyContent(with(entries, entry), applicants, layout, settledAt);
    }

    TopologyContent withApplicant(MemberEntry applicant) {
        return new TopologyContent(entries, with(applicants, applicant), layout, settledAt);
    }

    /** The same with this in place of {@link #entryOf} its node. */
    TopologyContent replacing(MemberEntry entry) {
        return applicants.containsKey(entry.id()) ? withApplicant(entry) : withEntry(entry);
    }

    TopologyContent withSettledAt(long epoch) {
        return new TopologyContent(entries, applicants, layout, epoch);
    }

    TopologyContent without(String id) {
        SortedMap<String, MemberEntry> others = new TreeMap<>(entries);
        SortedMap<String, MemberEntry> otherApplicants = new TreeMap<>(applicants);
        others.remove(id);
        otherApplicants.remove(id);
        return new TopologyContent(others, otherApplicants, layout, settledAt);
    }

    private static SortedMap<String, MemberEntry> with(SortedMap<String, MemberEntry> entries, MemberEntry entry) {
        SortedMap<String, MemberEntry> changed = new TreeMap<>(entries);
        changed.put(entry.id(), entry);
        return changed;
    }

    /** Takes the later layout. If that has switched since, its nodes come and go, at the same epoch on every node that does this. */
    TopologyContent adopt(ElectedLayout elected) {
        ElectedLayout later = layout.or(elected);
        Move move = later.last();
        if (move == null || move.equals(layout.last())) {
            return new TopologyContent(entries, applicants, later, settledAt);
        }
        SortedMap<String, MemberEntry> changed = new TreeMap<>(entries);
        for (Member newcomer : move.joining()) {
            changed.merge(newcomer.id(), promoted(newcomer, move), MemberEntry::or);
        }
        // The end of the move that was under way here may have been missed.
        // Then its leavers have gone, one way or another.
        Stream.concat(Stream.of(move), Stream.ofNullable(layout.next())).forEach(cause -> cause.leaving().stream()
                .filter(id -> !move.members().contains(id))
                .forEach(id -> changed.computeIfPresent(id, (leaver, entry) -> gone(entry, cause))));
        return new TopologyContent(changed, applicants, later, Math.max(settledAt, move.epoch()));
    }

    /** At the move's epoch, also if the leaver has changed its address at a later one: that would look as if it had come back. */
    private static MemberEntry gone(MemberEntry leaver, Move move) {
        return leaver.isMember()
                ? new MemberEntry(leaver.member(), Status.LEFT, move.epoch(), leaver.describedAt(), leaver.attributes())
                : leaver.as(Status.LEFT, move.epoch());
    }

    /** A newcomer that was let go while the switch was elected has been a replica for a moment, so it counts as one that left. */
    private MemberEntry promoted(Member newcomer, Move move) {
        MemberEntry applicant = applicants.get(newcomer.id());
        return applicant == null || (!applicant.isMember() && applicant.changedAt() < move.epoch())
                ? new MemberEntry(newcomer, Status.MEMBER, move.epoch())
                : applicant.as(applicant.status(), move.epoch());
    }

    /**
     * See {@link Topology#asOfSwitch}.
     *
     * @param own what the node knew of itself before the switch
     */
    TopologyContent asOfSwitch(MemberEntry own) {
        Move move = layout.last();
        SortedMap<String, MemberEntry> then = new TreeMap<>();
        for (MemberEntry entry : entries.values()) {
            if (move.members().contains(entry.id())) {
                then.put(
                        entry.id(),
                        entry.isMember() ? entry : new MemberEntry(entry.member(), Status.MEMBER, move.epoch()));
            } else if (!entry.isMember()
                    && (entry.changedAt() < move.epoch() || move.leaving().contains(entry.id()))) {
                then.put(entry.id(), entry);
            }
        }
        // By its own entry a node finds out whether it has left and come back since.
        then.put(own.id(), own.as(Status.MEMBER, move.epoch()));
        return new TopologyContent(then, new TreeMap<>(), layout, move.epoch());
    }

    TopologyContent merge(TopologyContent other) {
        TopologyContent ours = adopt(other.layout);
        TopologyContent theirs = other.adopt(layout);
        return new TopologyContent(
                merged(ours.entries, theirs.entries),
                merged(ours.applicants, theirs.applicants),
                ours.layout,
                Math.max(ours.settledAt, theirs.settledAt));
    }

    private static SortedMap<String, MemberEntry> merged(
            SortedMap<String, MemberEntry> ours, SortedMap<String, MemberEntry> theirs) {
        SortedMap<String, MemberEntry> joined = new TreeMap<>(ours);
        theirs.forEach((id, entry) -> joined.merge(id, entry, MemberEntry::or));
        return joined;
    }

    /** Whether it says more than a build before moves can read. */
    boolean tellsOfMoves() {
        return !applicants.isEmpty() || layout.version() > 0 || settledAt > 0;
    }
}
