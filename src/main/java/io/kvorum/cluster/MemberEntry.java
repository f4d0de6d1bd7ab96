package io.kvorum.cluster;

import io.kvorum.version.WholeNumber;
import java.util.Collections;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The topology's entry for one node id. A node that has left keeps its entry, so that merging with an old topology
 * cannot bring it back.
 *
 * @param member the node's id and last known address
 * @param status whether the node belongs to the cluster
 * @param changedAt the epoch in which the node last joined, left or changed its address; at least 1
 * @param describedAt the epoch in which the attributes last changed; 0 if there are none. This is separate from
 *     {@code changedAt}, from which nodes work out what data they may have missed
 * @param attributes what else the node reports about itself, such as {@link #LEVEL}, {@link #TLS} and
 *     {@link #ZONE}. Attributes of later builds are kept and passed on. Sorted by name, and unmodifiable
 */
public record MemberEntry(
        Member member, Status status, long changedAt, long describedAt, SortedMap<String, String> attributes) {
    /** The highest level that the node speaks. */
    public static final String LEVEL = "level";
    /** Whether the node uses TLS with its peers: {@code yes} or {@code no}. */
    public static final String TLS = "tls";
    /** The node's conflict policy: {@code lww} or {@code siblings}. */
    public static final String CONFLICTS = "conflicts";

    /** The zone that the node declares; absent if none is configured. */
    public static final String ZONE = "zone";

    /**
     * The zone that the ring gave the node when it joined without a move. It does not follow later changes of
     * {@link #ZONE}.
     */
    public static final String FIRST_ZONE = "firstZone";

    /** The N, W and R in the configuration of a joining node. */
    public static final String QUORUM = "quorum";

    /**
     * Set to {@code yes} on a founder of the cluster, for as long as the new cluster may still enable zones
     * automatically.
     */
    public static final String FOUNDER = "founder";

    /**
     * The epoch of joining, and that of the last change of address, as {@code 3-8}. The member list sets this attribute,
     * not the node. It is void unless the second epoch is {@code changedAt}.
     */
    private static final String JOINED = "joined";

    private static final Pattern NAME = Pattern.compile("[a-z][A-Za-z0-9]{0,31}");
    /** The form of an attribute's value: no spaces, and nothing that JSON would have to escape. */
    private static final Pattern TEXT = Pattern.compile("[!#-\\[\\]-~]{1,256}");

    /** Whether a node belongs to the cluster. */
    public enum Status {
        MEMBER,
        LEFT;

        /** The name used in JSON: {@code member} or {@code left}. */
        String wireName() {
            return name().toLowerCase(Locale.ROOT);
        }

        static Status fromWireName(String name) {
            for (Status status : values()) {
                if (status.wireName().equals(name)) {
                    return status;
                }
            }
            throw new IllegalArgumentException("expected \"member\" or \"left\", got \"" + name + "\"");
        }
    }

    /**
     * The total order that decides between two entries for one id. The later change wins. If two nodes made conflicting
     * changes in the same epoch, leaving wins, because a node admitted by mistake is worse than one that has to join
     * again.
     */
    private static final Comparator<MemberEntry> PRECEDENCE = Comparator.comparingLong(MemberEntry::changedAt)
            .thenComparing(MemberEntry::status)
            .thenComparing(entry -> entry.member().address())
            .thenComparingLong(MemberEntry::describedAt)
            .thenComparing(entry -> entry.attributes().toString());

    public MemberEntry {
        Objects.requireNonNull(member, "member");
        Objects.requireNonNull(status, "status");
        if (changedAt < 1) {
            throw new IllegalArgumentException("a member's epoch must be at least 1, got " + changedAt);
        }
        attributes.forEach((name, text) -> {
            if (!NAME.matcher(name).matches() || !TEXT.matcher(text).matches()) {
                throw new IllegalArgumentException("the member attribute \"" + name + "\" has an invalid "
                        + (NAME.matcher(name).matches() ? "value \"" + text + "\"" : "name"));
            }
        });
        if ((describedAt == 0) != attributes.isEmpty() || describedAt < 0) {
            throw new IllegalArgumentException("the attribute epoch of " + member.id() + " must be "
                    + (attributes.isEmpty() ? "0 because the node has no attributes" : "at least 1") + ", got "
                    + describedAt);
        }
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    /** An entry without attributes. */
    MemberEntry(Member member, Status status, long changedAt) {
        this(member, status, changedAt, 0, Collections.emptySortedMap());
    }

    MemberEntry described(long epoch, Map<String, String> other) {
        SortedMap<String, String> all = new TreeMap<>(other);
        if (attributes.containsKey(JOINED)) {
            all.put(JOINED, attributes.get(JOINED));
        }
        return new MemberEntry(member, status, changedAt, epoch, all);
    }

    /** The attributes that the node has reported about itself. */
    SortedMap<String, String> reported() {
        if (!attributes.containsKey(JOINED)) {
            return attributes;
        }
        SortedMap<String, String> own = new TreeMap<>(attributes);
        own.remove(JOINED);
        return Collections.unmodifiableSortedMap(own);
    }

    /** An epoch since which the node has had its status. Unlike {@code changedAt}, it outlasts a change of address. */
    public long joinedAt() {
        String[] epochs = attributes.getOrDefault(JOINED, "").split("-", -1);
        return epochs.length == 2 && WholeNumber.parse(epochs[1]) == changedAt
                ? Math.max(1, WholeNumber.parse(epochs[0]))
                : changedAt;
    }

    /** This entry with another status as of the given epoch, or as of its last change if that is later. */
    MemberEntry as(Status other, long epoch) {
        return new MemberEntry(member, other, Math.max(changedAt, epoch), describedAt, attributes);
    }

    /** The zone named in the given attribute; null if the attribute is absent or is not a valid name. */
    String zone(String attribute) {
        String zone = attributes.get(attribute);
        return Member.isId(zone) ? zone : null;
    }

    MemberEntry moved(long epoch, Member elsewhere) {
        SortedMap<String, String> all = new TreeMap<>(attributes);
        // While an entry has no attributes, some members may be unable to read any.
        if (!all.isEmpty()) {
            all.put(JOINED, joinedAt() + "-" + epoch);
        }
        return new MemberEntry(elsewhere, status, epoch, describedAt, all);
    }

    public String id() {
        return member.id();
    }

    /** Whether the node belongs to the cluster. */
    public boolean isMember() {
        return status == Status.MEMBER;
    }

    /** The winner of two entries for the same id. Commutative. */
    MemberEntry or(MemberEntry other) {
        return PRECEDENCE.compare(this, other) >= 0 ? this : other;
    }
}
