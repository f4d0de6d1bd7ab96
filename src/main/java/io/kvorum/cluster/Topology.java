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
 * The member list of a cluster, which nodes spread by gossip. Its <em>epoch</em> grows with every change. Merging two
 * topologies keeps everything that either knows, in any order and any number of times, so gossip needs no leader. The
 * ids of nodes that have left are remembered forever.
 *
 * <p>A node that enters by a move is <em>joining</em> until the switch: it has an address here, but is not a member.
 * Joining nodes are kept in a separate list, so that the members' entries describe only nodes that have been replicas.
 *
 * <p>Callers must be prepared for a topology without members, which results if two nodes remove each other at the same
 * time. Immutable; callable from any thread.
 */
public final class Topology {
    /**
     * The maximum cluster size. Every node builds a ring of all members, so an unbounded list would take unbounded
     * memory.
     */
    public static final int MAX_MEMBERS = 1024;

    /**
     * The maximum epoch, chosen so that a reader that parses numbers as doubles loses no precision. No real cluster
     * changes that often.
     */
    static final long MAX_EPOCH = (1L << 53) - 1;

    /** The topology of a new node that belongs to no cluster yet: no members, at epoch 0. */
    public static final Topology NONE = new Topology(0, TopologyContent.of(new TreeMap<>()));

    private final long epoch;
    private final SortedMap<String, MemberEntry> entries;
    private final TopologyContent content;
    private final List<Member> members;
    private final List<Member> joining;
    private final List<String> memberIds;
    private final List<String> nodeIds;
    private final String digest;
    private final Optional<String> clusterId;

    private Topology(long epoch, TopologyContent content) {
        this.epoch = epoch;
        this.content = content;
        this.entries = content.entries();
        this.members = present(entries);
        this.joining = present(content.applicants());
        this.memberIds = idsOf(members);
        this.nodeIds = idsOf(nodes());
        this.clusterId = ClusterId.lowestOf(nodeIds.stream().map(content::entryOf));
        long version = content.layout().version();
        this.digest = TopologyCodec.digest(content) + (version == 0 ? "" : "-" + version);
    }

    private static List<String> idsOf(List<Member> nodes) {
        return List.of(nodes.stream().map(Member::id).toArray(String[]::new));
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
     * @throws IllegalArgumentException if an id appears twice, there are more than {@link #MAX_MEMBERS} members, or the
     *     epoch is out of range or earlier than that of an entry
     */
    static Topology of(long epoch, Collection<MemberEntry> entries) {
        return of(epoch, entries, List.of(), ElectedLayout.NONE, 0);
    }

    /** A topology from its parts, including those that moves add. */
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

    /** The version of the member list, which grows with every change. It is at least 1, except in {@link #NONE}. */
    public long epoch() {
        return epoch;
    }

    /** The members, sorted by id; unmodifiable. */
    public List<Member> members() {
        return members;
    }

    /** The ids of the members, sorted. */
    public List<String> memberIds() {
        return memberIds;
    }

    /** The members and their zones, as the input for building a ring. */
    public RingMembers ringMembers() {
        return ringOf(memberIds());
    }

    /** The given nodes, members or not, with the zones that the current layout assigns to them. */
    public RingMembers ringOf(Collection<String> ids) {
        Map<String, String> zones = new TreeMap<>(layout().zones());
        if (!zones.isEmpty()) {
            entries.values().stream()
                    .filter(entry -> entry.zone(MemberEntry.FIRST_ZONE) != null)
                    .forEach(entry -> zones.putIfAbsent(entry.id(), entry.zone(MemberEntry.FIRST_ZONE)));
        }
        return new RingMembers(List.copyOf(ids), zones);
    }

    /** The zones that the given nodes declare themselves, by id. Nodes that declare none are omitted. */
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

    /** Whether the node is joining, or was removed before it became a member. */
    public boolean hasApplied(String id) {
        return content.applicants().containsKey(id);
    }

    /** All nodes that communicate with each other: the members, followed by the joining nodes. */
    public List<Member> nodes() {
        return Stream.concat(members.stream(), joining.stream()).toList();
    }

    /** The ids of {@link #nodes}. */
    public List<String> nodeIds() {
        return nodeIds;
    }

    /** Whether this node is the only member, and no node is joining. */
    public boolean hasOnly(String id) {
        return joining.isEmpty() && members.size() == 1 && isMember(id);
    }

    /** Whether this is the list of a node that has always run alone, and so has nothing to impose on another list. */
    public boolean hasAlwaysHadOnly(String id) {
        return hasOnly(id) && entries.size() == 1 && content.applicants().isEmpty() && layout().version() == 0;
    }

    /** Whether the node has reported its attributes since it last joined. No node does at the first level. */
    public boolean hasDescribedItself(String id) {
        return attributesOf(id).containsKey(MemberEntry.LEVEL);
    }

    Optional<String> clusterId() {
        return clusterId;
    }

    /** Whether the id is among {@link #nodes}. */
    public boolean isNode(String id) {
        return isMember(id) || isJoining(id);
    }

    /** Whether the node is a replica in the current layout or in the next. */
    public boolean isReplica(String id) {
        return isMember(id) || layout().leadsTo(id);
    }

    /** The node at its last known address, whatever its status; empty for an unknown id. */
    public Optional<Member> lastKnown(String id) {
        return Optional.ofNullable(content.entryOf(id)).map(MemberEntry::member);
    }

    /** The epoch at which a member last joined, left or changed its address. */
    public long lastChange() {
        return entries.values().stream().mapToLong(MemberEntry::changedAt).max().orElse(0);
    }

    /**
     * The latest epoch at which all members are known to have <em>settled</em>, that is, to have received the key
     * ranges that the changes up to then gave them; 0 if none is known.
     */
    public long settledAt() {
        return content.settledAt();
    }

    /** Whether the node left at the last switch, after the others had copied its keys, and has not come back since. */
    public boolean hasLeftByMove(String id) {
        Move last = layout().last();
        return last != null
                && last.leaving().contains(id)
                && knows(id)
                && entries.get(id).changedAt() == last.epoch();
    }

    /** Whether the node has left, and some member may still have to receive its keys. */
    public boolean mayStillHandOver(String id) {
        return knows(id) && !isMember(id) && entries.get(id).changedAt() > settledAt();
    }

    /** This topology with the fact that all members have settled at the given epoch. */
    public Topology withSettledAt(long settled) {
        return settled <= settledAt() ? this : after(epoch, content.withSettledAt(settled));
    }

    /**
     * This topology with the elected layout applied. Returns this instance if it already has that layout or a later
     * one.
     */
    public Topology adopt(ElectedLayout elected) {
        TopologyContent adopted = content.adopt(elected);
        return adopted.equals(content) ? this : after(epoch, adopted);
    }

    /**
     * This member list as it was at the last switch, for a node that had copied its keys for that switch. Later changes
     * are included only if they reassign no keys.
     *
     * @param before the last member list for which the node had settled
     */
    public Topology asOfSwitch(String node, Topology before) {
        return new Topology(layout().last().epoch(), content.asOfSwitch(before.content.entryOf(node)));
    }

    TopologyContent content() {
        return content;
    }

    /** The entries of all current and former members, sorted by id. */
    public List<MemberEntry> entries() {
        return List.copyOf(entries.values());
    }

    /** The member with this id; empty if there is none, or if it has left. */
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
     * This topology with one more member, or this instance if the node is already a member. An id that has left may
     * come back at any address.
     *
     * @throws KvorumException MEMBER_CONFLICT if the id is a member at another address, the address belongs to another
     *     member (two ids at one address would let one copy count as two), or the cluster is full
     */
    public Topology join(Member newcomer) {
        return join(newcomer, null);
    }

    /** Like {@link #join(Member)}, for a node that may have declared a zone. */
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
        // An id keeps its zone between switches, because receiving nodes compare the rings before and after a change.
        String zone = Stream.of(
                        ringOf(List.of(newcomer.id())).zones().get(newcomer.id()), zoneOrNull, namedZone(newcomer.id()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        return changed(newcomer, Status.MEMBER, zone);
    }

    /**
     * This topology with one more joining node, or this instance if the node is already joining or a member.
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
     * This topology after the given member or joining node has left.
     *
     * @throws KvorumException UNKNOWN_MEMBER if there is no such node, MEMBER_CONFLICT if it is the last member or
     *     epochs have run out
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

    /** Changes the address of one member; see {@link #move(Collection)}. */
    public Topology move(Member moved) {
        return move(List.of(moved));
    }

    /**
     * This topology with the members at new addresses, or this instance if nothing changes. This is unrelated to a
     * {@link Move}. All addresses change in one step, because members may have swapped them. Another member may still
     * be listed at one of the new addresses: each node reports its own address, so the other entry must be stale.
     *
     * @throws KvorumException UNKNOWN_MEMBER if an id is not a member's, MEMBER_CONFLICT if epochs have run out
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
     * This topology with a member's attributes replaced, or this instance if they are unchanged.
     *
     * @param attributes at least one
     * @throws KvorumException UNKNOWN_MEMBER if the id is not a member's, MEMBER_CONFLICT if epochs have run out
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

    /** The attributes in a node's {@link MemberEntry}; empty if it has none, or is unknown. */
    public SortedMap<String, String> attributesOf(String id) {
        MemberEntry entry = content.entryOf(id);
        return entry == null ? Collections.emptySortedMap() : entry.reported();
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

    /** This topology as if the id had never belonged to it. The result may have no members. */
    public Topology without(String id) {
        return new Topology(epoch, content.without(id));
    }

    /**
     * This topology with a new entry for the node. The zone is recorded only if the ring uses zones, because until then
     * some members may run a build that cannot read attributes.
     */
    private Topology changed(Member member, Status status, String zoneOrNull) {
        MemberEntry entry = new MemberEntry(member, status, epoch + 1);
        boolean placed = zoneOrNull != null && !layout().zones().isEmpty();
        return after(
                epoch,
                content.withEntry(
                        placed ? entry.described(epoch + 1, Map.of(MemberEntry.FIRST_ZONE, zoneOrNull)) : entry));
    }

    /**
     * The topology at the next epoch. It is checked against the limits of {@link #of}, so that every other node will
     * accept it.
     */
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
     * Merges two member lists, keeping everything that either knows. For each id, the later change wins. Within one
     * epoch, leaving wins over joining, and then the greater address wins. If the result is new to the side with the
     * higher epoch, it gets an epoch above both, so that an epoch never stands for two different member lists on one
     * node.
     *
     * @return the merged list, which is one of the two operands if it equals that operand
     * @throws KvorumException MEMBER_CONFLICT if the lists together have too many members, or epochs have run out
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

    /**
     * This result of a merge, in which the members that had left according to one of its operands count as having joined
     * now. A concurrent change of address undoes a departure, and would otherwise hide that other nodes have replicated
     * the member's keys meanwhile. Returns this instance if there are no such members.
     */
    public Topology notingReturns(Topology operand) {
        TopologyContent changed = content;
        for (MemberEntry theirs : operand.entries.values()) {
            MemberEntry entry = entries.get(theirs.id());
            if (entry != null && entry.isMember() && entry.joinedAt() < theirs.joinedAt()) {
                changed = changed.withEntry(entry.as(Status.MEMBER, epoch + 1));
            }
        }
        return changed.equals(content) ? this : after(epoch, changed);
    }

    /** Whether the given digest belongs to a member list with a later layout than this one's. */
    public boolean isBehind(String otherDigest) {
        int dash = otherDigest.indexOf('-');
        return dash >= 0 && WholeNumber.parse(otherDigest.substring(dash + 1)) > layout().version();
    }

    /**
     * A digest that is equal for equal member lists: sixteen hex digits over the content without the epoch, followed by
     * the layout's version if there is one.
     */
    public String digest() {
        return digest;
    }

    /** Encodes the topology as one line of JSON that ends with a checksum, without a newline. */
    public byte[] toJson() {
        return TopologyCodec.encode(this);
    }

    /**
     * Parses the output of {@link #toJson}.
     *
     * @throws MalformedRecordException if the checksum fails or the content is not a topology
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
