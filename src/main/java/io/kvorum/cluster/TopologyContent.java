package io.kvorum.cluster;

import io.kvorum.cluster.MemberEntry.Status;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The content of a {@link Topology} apart from its epoch, and the rules for merging it.
 *
 * @param entries the current and former members, by id
 * @param applicants the nodes that are joining, or were removed while joining. An applicant is dropped once its node
 *     has a later member entry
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

    /** The content for a cluster that has never had a move. */
    static TopologyContent of(SortedMap<String, MemberEntry> entries) {
        return new TopologyContent(entries, new TreeMap<>(), ElectedLayout.NONE, 0);
    }

    /** The node's latest entry, as an applicant or as a member; null if it has none. */
    MemberEntry entryOf(String id) {
        return applicants.containsKey(id) ? applicants.get(id) : entries.get(id);
    }

    /** The minimum epoch of any further change, which must not precede the changes that a move makes. */
    long minEpoch() {
        return Math.max(settledAt, layout.isMoving() ? layout.next().epoch() : 0);
    }

    TopologyContent withEntry(MemberEntry entry) {
        return new TopologyContent(with(entries, entry), applicants, layout, settledAt);
    }

    TopologyContent withApplicant(MemberEntry applicant) {
        return new TopologyContent(entries, with(applicants, applicant), layout, settledAt);
    }

    /** This content with the given entry in place of the one that {@link #entryOf} returns for its node. */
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

    /**
     * Adopts the later of the two layouts. If that layout has had a new switch, the move's nodes join and leave at the
     * move's epoch, so every node that adopts it makes the same change.
     */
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
        // This node may have missed the end of the move that it knew to be in progress. If so, that move's leavers have
        // left too, one way or another.
        Stream.concat(Stream.of(move), Stream.ofNullable(layout.next())).forEach(cause -> cause.leaving().stream()
                .filter(id -> !move.members().contains(id))
                .forEach(id -> changed.computeIfPresent(id, (leaver, entry) -> gone(entry, cause))));
        return new TopologyContent(changed, applicants, later, Math.max(settledAt, move.epoch()));
    }

    /**
     * The leaver's entry as having left at the move's epoch. That holds even if the leaver changed its address at a
     * later epoch, which would otherwise look as if it had come back.
     */
    private static MemberEntry gone(MemberEntry leaver, Move move) {
        return leaver.isMember()
                ? new MemberEntry(leaver.member(), Status.LEFT, move.epoch(), leaver.describedAt(), leaver.attributes())
                : leaver.as(Status.LEFT, move.epoch());
    }

    /**
     * The member entry of a node that the move brings in. If the node was removed while the switch was being elected,
     * it has been a replica for a moment, so it counts as a member that left.
     */
    private MemberEntry promoted(Member newcomer, Move move) {
        MemberEntry applicant = applicants.get(newcomer.id());
        return applicant == null || (!applicant.isMember() && applicant.changedAt() < move.epoch())
                ? new MemberEntry(newcomer, Status.MEMBER, move.epoch())
                : applicant.as(applicant.status(), move.epoch());
    }

    /**
     * See {@link Topology#asOfSwitch}.
     *
     * @param own the node's own entry from before the switch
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
        // From its own entry, a node finds out whether it has left and come back since.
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

    /** Whether the content includes anything that builds without moves cannot read. */
    boolean tellsOfMoves() {
        return !applicants.isEmpty() || layout.version() > 0 || settledAt > 0;
    }
}
