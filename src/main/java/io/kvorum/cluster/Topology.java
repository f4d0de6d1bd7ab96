package io.kvorum.cluster;

import io.kvorum.cluster.MemberEntry.Status;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.ring.RingMembers;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.WholeNumber;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The member list of a cluster with an epoch that only grows. Two topologies merge to one that knows all that either
 * knows, in any order and any number of times, so gossip needs no leader. Ids that left are remembered for ever.
 *
 * <p>A node that comes in by a move is <em>joining</em> until the switch: it has an address here, but is no member. Such nodes stand in
 * a list of their own, so that the members' entries tell only of nodes that were replicas.
 *
 * <p>Two nodes that each remove the other at the same time leave a topology without members behind; whoever reads it
 * must be ready for that. Immutable; callable from any thread.
 */
public final class Topology {
    /** Every node computes a ring of all members: a list without bound would take memory without bound. */
    public static final int MAX_MEMBERS = 1024;

    /** What a reader that takes numbers for doubles still tells apart; nobody changes a list so often. */
    static final long MAX_EPOCH = (1L << 53) - 1;

    /** What a new node knows that belongs to no cluster yet: nobody, at epoch 0. */
    public static final Topology NONE = new Topology(0, TopologyContent.of(new TreeMap<>()));

    private final long epoch;
    private final SortedMap<String, MemberEntry> entries;
    private final TopologyContent content;
    private final List<Member> members;
    private final List<Member> joining;
    private final String digest;

    private Topology(long epoch, TopologyContent content) {
        this.epoch = epoch;
        this.content = content;
        this.entries = content.entries();
        this.members = present(entries);
        this.joining = present(content.applicants());
        long version = content.layout().version();
        this.digest = TopologyCodec.digest(content) + (version == 0 ? "" : "-" + version);
    }

    private static List<Member> present(SortedMap<String, MemberEntry> entries) {
        return entries.values().stream()
                .filter(MemberEntry::isMember)
                .map(MemberEntry::member)
                .toList();
    }

    /**
     * The first topology of a cluster, epoch 1.
     *
     * @throws IllegalArgumentException without members, with more than {@link #MAX_MEMBERS}, or when two share an id or
     *     an address
     */
    public static Topology initial(Collection<Member> members) {
        if (members.isEmpty()) {
            throw new IllegalArgumentException("A cluster needs at least one member");
        }
        Map<String, Member> byAddress = new TreeMap<>();
        SortedMap<String, MemberEntry> entries = new TreeMap<>();
        for (Member member : members) {
            MemberEntry sameId = entries.put(member.id(), new MemberEntry(member, Status.MEMBER, 1));
            if (sameId != null && !sameId.member().equals(member)) {
                throw new IllegalArgumentException("Two members share an id: " + sameId.member() + " and " + member);
            }
            Member sameAddress = byAddress.put(member.address(), member);
            if (sameAddress != null && !sameAddress.equals(member)) {
                throw new IllegalArgumentException("Two members share an address: " + sameAddress + " and " + member);
            }
        }
        requireFew(entries.size());
        return new Topology(1, TopologyContent.of(entries));
    }

    private static void requireFew(long members) {
        if (members > MAX_MEMBERS) {
            throw new IllegalArgumentException(
                    "a cluster can have at most " + MAX_MEMBERS + " members, got " + members);
        }
    }

    /**
     * A topology from its parts, as read from disk or the wire.
     *
     * @throws IllegalArgumentException when an id stands twice, there are more than {@link #MAX_MEMBERS}, or the epoch is
     *     out of range or before that of a change
     */
    static Topology of(long epoch, Collection<MemberEntry> entries) {
        return of(epoch, entries, List.of(), ElectedLayout.NONE, 0);
    }

    /** The same with what moves have added. */
    static Topology of(
            long epoch,
            Collection<MemberEntry> entries,
            Collection<MemberEntry> applicants,
            ElectedLayout layout,
            long settledAt) {
        if (epoch < 1 || epoch > MAX_EPOCH) {
            throw new IllegalArgumentException("the epoch must be between 1 and " + MAX_EPOCH + ", got " + epoch);
        }
        if (settledAt < 0 || settledAt > epoch) {
            throw new IllegalArgumentException(
                    "the epoch of the last completed change must be between 0 and " + epoch + ", got " + settledAt);
        }
        return new Topology(
                epoch, new TopologyContent(byId(epoch, entries), byId(epoch, applicants), layout, settledAt));
    }

    private static SortedMap<String, MemberEntry> byId(long epoch, Collection<MemberEntry> entries) {
        requireFew(entries.stream().filter(MemberEntry::isMember).count());
        SortedMap<String, MemberEntry> byId = new TreeMap<>();
        for (MemberEntry entry : entries) {
            if (byId.put(entry.id(), entry) != null) {
                throw new IllegalArgumentException("the id " + entry.id() + " appears twice");
            }
            long last = Math.max(entry.changedAt(), entry.describedAt());
            if (last > epoch) {
                throw new IllegalArgumentException(
                        entry.id() + " has epoch " + last + ", which is later than the member list's epoch " + epoch);
            }
        }
        return byId;
    }

    /** Grows with every change; at least 1, but for {@link #NONE}. */
    public long epoch() {
        return epoch;
    }

    /** The members, sorted by id; unmodifiable. */
    public List<Member> members() {
        return members;
    }

    /** The ids of the members, sorted. */
    public List<String> memberIds() {
        return members.stream().map(Member::id).toList();
    }

    /** The members, as a ring is made of them. */
    public RingMembers ringMembers() {
        return ringOf(memberIds());
    }

    /** These nodes with the zones that the present layout gives them, be they members or not. */
    public RingMembers ringOf(Collection<String> ids) {
        Map<String, String> zones = new TreeMap<>(layout().zones());
        if (!zones.isEmpty()) {
            entries.values().stream()
                    .filter(entry -> entry.zone(MemberEntry.FIRST_ZONE) != null)
                    .forEach(entry -> zones.putIfAbsent(entry.id(), entry.zone(MemberEntry.FIRST_ZONE)));
        }
        return new RingMembers(List.copyOf(ids), zones);
    }

    /** The zones that these nodes name themselves, by id; without those that name none. */
    public Map<String, String> namedZones(Collection<String> ids) {
        Map<String, String> zones = new TreeMap<>();
        ids.stream().filter(id -> namedZone(id) != null).forEach(id -> zones.put(id, namedZone(id)));
        return zones;
    }

    private String namedZone(String id) {
        MemberEntry entry = content.entryOf(id);
        return entry == null ? null : entry.zone(MemberEntry.ZONE);
    }

    public ElectedLayout layout() {
        return content.layout();
    }

    /** The nodes that wait to become members by a move, sorted by id. */
    public List<Member> joining() {
        return joining;
    }

    public boolean isJoining(String id) {
        return hasApplied(id) && content.applicants().get(id).isMember();
    }

    /** Whether the node is joining, or was let go before it became a member. */
    public boolean hasApplied(String id) {
        return content.applicants().containsKey(id);
    }

    /** All nodes that talk with each other: the members, and then those that are joining. */
    public List<Member> nodes() {
        return Stream.concat(members.stream(), joining.stream()).toList();
    }

    /** The ids of {@link #nodes}. */
    public List<String> nodeIds() {
        return nodes().stream().map(Member::id).toList();
    }

    /** Whether this is the only member, and nobody is joining. */
    public boolean hasOnly(String id) {
        return joining.isEmpty() && members.size() == 1 && isMember(id);
    }

    /** Whether the id is among {@link #nodes}. */
    public boolean isNode(String id) {
        return isMember(id) || isJoining(id);
    }

    /** Whether the node is a replica of the present layout or of the next. */
    public boolean isReplica(String id) {
        return isMember(id) || layout().leadsTo(id);
    }

    /** The node at its last known address, whatever its status; empty for an id that nobody has heard of. */
    public Optional<Member> lastKnown(String id) {
        return Optional.ofNullable(content.entryOf(id)).map(MemberEntry::member);
    }

    /** The epoch at which a member last came, went or changed its address. */
    public long lastChange() {
        return entries.values().stream().mapToLong(MemberEntry::changedAt).max().orElse(0);
    }

    /** All members are known to have received what the changes up to this epoch gave them; 0 when nothing is known. */
    public long settledAt() {
        return content.settledAt();
    }

    /** Whether the last switch let the node go, after the others had copied its keys, and it has not been back since. */
    public boolean hasLeftByMove(String id) {
        Move last = layout().last();
        return last != null
                && last.leaving().contains(id)
                && knows(id)
                && entries.get(id).changedAt() == last.epoch();
    }

    /** Whether the node has left, and some member is not known to have received what it held. */
    public boolean mayStillHandOver(String id) {
        return knows(id) && !isMember(id) && entries.get(id).changedAt() > settledAt();
    }

    /** The topology that knows that all members have settled at this epoch. */
    public Topology withSettledAt(long settled) {
        return settled <= settledAt() ? this : after(epoch, content.withSettledAt(settled));
    }

    /** The topology that goes by an elected layout; this one when it knows that or a later one. */
    public Topology adopt(ElectedLayout elected) {
        TopologyContent adopted = content.adopt(elected);
        return adopted.equals(content) ? this : after(epoch, adopted);
    }

    /**
     * This member list as it was at the last switch, for a node that had copied its keys for that. Of later changes it has those
     * that give nobody other keys.
     *
     * @param before the last member list that the node had settled
     */
    public Topology asOfSwitch(String node, Topology before) {
        return new Topology(layout().last().epoch(), content.asOfSwitch(before.content.entryOf(node)));
    }

    TopologyContent content() {
        return content;
    }

    /** All that is known, departed ids included, sorted by id. */
    public List<MemberEntry> entries() {
        return List.copyOf(entries.values());
    }

    /** The member with this id, empty when there is none or it left. */
    public Optional<Member> find(String id) {
        return Optional.ofNullable(entries.get(id))
                .filter(MemberEntry::isMember)
                .map(MemberEntry::member);
    }

    /** Whether the id belongs to the cluster. */
    public boolean isMember(String id) {
        MemberEntry entry = entries.get(id);
        return entry != null && entry.isMember();
    }

    /**
     * The topology with one more member; this one when it is a member already. An id that left may come back, at any
     * address.
     *
     * @throws KvorumException MEMBER_CONFLICT when the id is a member under another address, or the address belongs to
     *     another member (two ids at one address would let one copy count as two), or the cluster is full
     */
    public Topology join(Member newcomer) {
        return join(newcomer, null);
    }

    /** The same for a node that has told its zone, if it has one. */
    public Topology join(Member newcomer, String zoneOrNull) {
        if (members.contains(newcomer)) {
            return this;
        }
        requireRoomFor(newcomer, members);
        requireRoomFor(
                newcomer,
                joining.stream()
                        .filter(other -> !other.id().equals(newcomer.id()))
                        .toList());
        // Between two switches an id keeps its zone: receiving nodes compare the rings from before and after.
        String zone = Stream.of(
                        ringOf(List.of(newcomer.id())).zones().get(newcomer.id()), zoneOrNull, namedZone(newcomer.id()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        return changed(newcomer, Status.MEMBER, zone);
    }

    /**
     * The topology with one more node that is joining; this one when that is joining already, or a member.
     *
     * @throws KvorumException MEMBER_CONFLICT as {@link #join} does
     */
    public Topology apply(Member applicant) {
        if (nodes().contains(applicant)) {
            return this;
        }
        requireRoomFor(applicant, nodes());
        return after(epoch, content.withApplicant(new MemberEntry(applicant, Status.MEMBER, epoch + 1)));
    }

    private void requireRoomFor(Member newcomer, List<Member> others) {
        for (Member other : others) {
            if (other.id().equals(newcomer.id()) || other.address().equals(newcomer.address())) {
                boolean member = isMember(other.id());
                String conflict = other.id().equals(newcomer.id())
                        ? " at " + newcomer.address() + ": another node with that id is already "
                                + (member ? "a member at " : "joining the cluster from ") + other.address()
                                + ". Remove that node, or use a different id"
                        : ": the address " + other.address() + " is already used by " + other.id()
                                + (member ? "" : ", which is still joining") + ". Remove " + other.id()
                                + ", or use a different address";
                throw new KvorumException(
                        FailureCode.MEMBER_CONFLICT,
                        "Cannot join as " + newcomer.id() + conflict,
                        Map.of("id", other.id(), "address", other.address(), "joining", newcomer.address()));
            }
        }
    }

    /**
     * The topology without this member, or without this joining node.
     *
     * @throws KvorumException UNKNOWN_MEMBER when there is none, MEMBER_CONFLICT when it is the last or epochs have run out
     */
    public Topology leave(String id) {
        if (isJoining(id)) {
            return after(
                    epoch,
                    content.withApplicant(new MemberEntry(content.entryOf(id).member(), Status.LEFT, epoch + 1)));
        }
        Member leaving = find(id).orElseThrow(() -> new KvorumException(
                FailureCode.UNKNOWN_MEMBER,
                "No member has the id " + id + " (members: " + String.join(", ", memberIds()) + ")",
                Map.of("id", id)));
        if (members.size() == 1) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT, id + " is the last member and cannot leave", Map.of("id", id));
        }
        return changed(leaving, Status.LEFT, entries.get(id).zone(MemberEntry.FIRST_ZONE));
    }

    /** The same as {@link #move(Collection)} for one member. */
    public Topology move(Member moved) {
        return move(List.of(moved));
    }

    /**
     * The topology with members at other addresses, all in one step, for they may have changed places; this one when they are
     * there already. Another member may still be listed at such an address: each node says its own, and two cannot both be
     * right.
     *
     * @throws KvorumException UNKNOWN_MEMBER when one of the ids is no member's, MEMBER_CONFLICT when epochs have run out
     */
    public Topology move(Collection<Member> moved) {
        TopologyContent changed = content;
        for (Member member : moved) {
            if (!isNode(member.id())) {
                throw unknown(member.id());
            }
            if (!content.entryOf(member.id()).member().equals(member)) {
                changed = changed.replacing(content.entryOf(member.id()).moved(epoch + 1, member));
            }
        }
        return changed.equals(content) ? this : after(epoch, changed);
    }

    /**
     * The topology with other attributes of a member; this one when it has them already.
     *
     * @param attributes at least one
     * @throws KvorumException UNKNOWN_MEMBER when the id is no member's, MEMBER_CONFLICT when epochs have run out
     */
    public Topology describe(String id, Map<String, String> attributes) {
        if (!isNode(id)) {
            throw unknown(id);
        }
        if (attributesOf(id).equals(attributes)) {
            return this;
        }
        return after(epoch, content.replacing(content.entryOf(id).described(epoch + 1, attributes)));
    }

    private static KvorumException unknown(String id) {
        return new KvorumException(FailureCode.UNKNOWN_MEMBER, "No member has the id " + id, Map.of("id", id));
    }

    /** What is said of a node beside its address, see {@link MemberEntry}; empty when nothing is. */
    public SortedMap<String, String> attributesOf(String id) {
        MemberEntry entry = content.entryOf(id);
        return entry == null ? Collections.emptySortedMap() : entry.attributes();
    }

    /** Whether the id is a member, or was one once. */
    public boolean knows(String id) {
        return entries.containsKey(id);
    }

    /** The ids that left and did not come back, sorted. */
    public List<String> departed() {
        return entries.values().stream()
                .filter(entry -> !entry.isMember())
                .map(MemberEntry::id)
                .toList();
    }

    /** The same list as if this id had never belonged to it; may be without members. */
    public Topology without(String id) {
        return new Topology(epoch, content.without(id));
    }

    /** The zone is noted only where the ring uses zones: before that, members may be of a build that reads no attributes. */
    private Topology changed(Member member, Status status, String zoneOrNull) {
        MemberEntry entry = new MemberEntry(member, status, epoch + 1);
        boolean placed = zoneOrNull != null && !layout().zones().isEmpty();
        return after(
                epoch,
                content.withEntry(
                        placed ? entry.described(epoch + 1, Map.of(MemberEntry.FIRST_ZONE, zoneOrNull)) : entry));
    }

    /** What every node will take in: see {@link #of}. */
    private static Topology after(long epoch, TopologyContent content) {
        Topology next = new Topology(Math.max(epoch + 1, content.minEpoch()), content);
        if (next.members.size() + next.joining.size() > MAX_MEMBERS || next.epoch > MAX_EPOCH) {
            throw new KvorumException(
                    FailureCode.MEMBER_CONFLICT,
                    next.epoch > MAX_EPOCH
                            ? "The member list has reached the maximum epoch, " + epoch + ", and can no longer change"
                            : "A cluster can have at most " + MAX_MEMBERS + " members");
        }
        return next;
    }

    /**
     * The topology that knows all that either knows. By id the later change wins; of two in the same epoch, leaving
     * wins over joining, then the greater address. The epoch grows past both when the outcome is news to the side with
     * the higher one, so one epoch never comes to mean two member lists on one node.
     *
     * @return this or the other when the outcome equals it
     * @throws KvorumException MEMBER_CONFLICT when together they have too many members, or epochs have run out
     */
    public Topology merge(Topology other) {
        TopologyContent joined = content.merge(other.content);
        boolean oursStays = joined.equals(content);
        boolean theirsStays = joined.equals(other.content);
        if (oursStays && (epoch > other.epoch || (theirsStays && epoch == other.epoch))) {
            return this;
        }
        if (theirsStays && other.epoch > epoch) {
            return other;
        }
        return after(Math.max(epoch, other.epoch), joined);
    }

    /** Whether this is the digest of a member list whose layout is later than that of this one. */
    public boolean isBehind(String otherDigest) {
        int dash = otherDigest.indexOf('-');
        return dash >= 0 && WholeNumber.parse(otherDigest.substring(dash + 1)) > layout().version();
    }

    /** Sixteen hex digits over the content without the epoch, and the version of the layout if it has one; equal for equal member lists. */
    public String digest() {
        return digest;
    }

    /** One line of JSON without its newline, closed by a checksum. */
    public byte[] toJson() {
        return TopologyCodec.encode(this);
    }

    /**
     * Reads what {@link #toJson} wrote.
     *
     * @throws MalformedRecordException when the checksum fails or the content is not a topology
     */
    public static Topology fromJson(byte[] line) throws MalformedRecordException {
        return TopologyCodec.decode(line);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Topology other && epoch == other.epoch && content.equals(other.content);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(epoch) + content.hashCode();
    }

    @Override
    public String toString() {
        return members + " at epoch " + epoch;
    }
}
