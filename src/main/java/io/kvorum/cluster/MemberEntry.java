package io.kvorum.cluster;

import java.util.Collections;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * What the topology knows of one node id: a member, or one that left and is remembered, so that a merge with an old
 * topology does not bring it back.
 *
 * @param member id and last known address
 * @param status whether it belongs to the cluster
 * @param changedAt the epoch in which the node came, went or moved, at least 1
 * @param describedAt the epoch in which the attributes changed; 0 while there are none. Apart from the other, by which nodes find out
 *     what they may have missed
 * @param attributes what else the node says of itself, from level 2 on: {@link #LEVEL}, {@link #TLS}, {@link #ZONE}, and whatever
 *     later builds add, which is kept and passed on; by name, unmodifiable
 */
public record MemberEntry(
        Member member, Status status, long changedAt, long describedAt, SortedMap<String, String> attributes) {
    /** The highest level that the node speaks. */
    public static final String LEVEL = "level";
    /** Whether the node speaks TLS with others, {@code yes} or {@code no}. */
    public static final String TLS = "tls";
    /** Where the node stands; not there when nobody said. */
    public static final String ZONE = "zone";

    /** The zone that the ring gave the node when it came in without a move; it stays when {@link #ZONE} changes. */
    public static final String FIRST_ZONE = "firstZone";

    /** N, W and R by the configuration of a node that is joining. */
    public static final String QUORUM = "quorum";

    /** There, as {@code yes}, while the node has founded a cluster that may turn out to name zones. */
    public static final String FOUNDER = "founder";

    private static final Pattern NAME = Pattern.compile("[a-z][A-Za-z0-9]{0,31}");
    /** No spaces, and nothing that JSON would have to escape. */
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
     * The total order of what may be known of one id. The later change wins; of two made in one epoch on two sides
     * leaving wins, because a node taken in by mistake is worse than one that has to join again.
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

    /** One of which nothing else is said. */
    MemberEntry(Member member, Status status, long changedAt) {
        this(member, status, changedAt, 0, Collections.emptySortedMap());
    }

    MemberEntry described(long epoch, Map<String, String> other) {
        return new MemberEntry(member, status, changedAt, epoch, new TreeMap<>(other));
    }

    /** The same with another status as of an epoch, unless it has changed later. */
    MemberEntry as(Status other, long epoch) {
        return new MemberEntry(member, other, Math.max(changedAt, epoch), describedAt, attributes);
    }

    /** The zone that an attribute names; null when it names none. */
    String zone(String attribute) {
        String zone = attributes.get(attribute);
        return Member.isId(zone) ? zone : null;
    }

    MemberEntry moved(long epoch, Member elsewhere) {
        return new MemberEntry(elsewhere, status, epoch, describedAt, attributes);
    }

    /** The node's id. */
    public String id() {
        return member.id();
    }

    /** Whether the node belongs to the cluster. */
    public boolean isMember() {
        return status == Status.MEMBER;
    }

    /** The one of two entries for the same id that wins; the same whichever is asked. */
    MemberEntry or(MemberEntry other) {
        return PRECEDENCE.compare(this, other) >= 0 ? this : other;
    }
}
