package io.kvorum.version;

import java.util.Objects;

/**
 * One version of a key: a write that no other known write has replaced.
 *
 * <p>The natural order is that of last-write-wins. It compares timestamps, then prefers a Paxos round's write to a
 * plain one, then compares the number of expiry changes, the actor and the counter. The order is total over distinct
 * dots. It also respects causality, because a write's timestamp exceeds those of all the writes that it replaced. An
 * expiry change is the exception: it keeps the value's timestamp, so that it loses to every other write that replaced
 * the same value.
 *
 * @param dot the write's unique id
 * @param timestamp when the write was made
 * @param value the value written, or null for a tombstone
 * @param attributes the write's metadata, which belongs to the dot just as the value does
 */
public record Sibling(Dot dot, HybridTimestamp timestamp, Value value, Attributes attributes)
        implements Comparable<Sibling> {
    public Sibling {
        Objects.requireNonNull(dot, "dot");
        Objects.requireNonNull(timestamp, "timestamp");
        Objects.requireNonNull(attributes, "attributes");
        if (value != null && value.isJson() != attributes.marksJson()) {
            attributes = attributes.withImpliedBy(value);
            value = new Value(value.bytes(), value.contentType(), true);
        }
    }

    /** A write without further attributes. */
    public Sibling(Dot dot, HybridTimestamp timestamp, Value value) {
        this(dot, timestamp, value, Attributes.NONE);
    }

    /** Whether this write deleted the key. */
    public boolean isTombstone() {
        return value == null;
    }

    /** The tombstone that replaces this write's value. It keeps the dot and timestamp, and wins every merge with the value. */
    Sibling withoutValue() {
        return new Sibling(dot, timestamp, null, attributes.without(Attribute.JSON));
    }

    /**
     * Whether a Paxos round wrote this sibling. Rounds may rewrite the same dot many times, each time with a later
     * timestamp.
     */
    public boolean isOfRound() {
        return attributes.hasPaxosRound();
    }

    /** This sibling as the round with the given ballot writes it. */
    Sibling inRound(HybridTimestamp round) {
        return new Sibling(dot, round, value, isOfRound() ? attributes : attributes.with(Attribute.ROUND, "true"));
    }

    /** When the value expires, in milliseconds since 1970; {@link Expiry#NEVER_MILLIS} if it never does. */
    public long expiresMillis() {
        return attributes.isEmpty()
                ? Expiry.NEVER_MILLIS
                : Attributes.expiresMillis(attributes.fields(), 0, attributes.fields().length);
    }

    /** Whether the value has expired by this time, and must no longer be shown to clients. */
    public boolean isOver(long nowMillis) {
        return expiresMillis() <= nowMillis;
    }

    /**
     * Whether the other write has the same content. Expiry times may differ, because a resent write expires a little
     * later than the original.
     */
    boolean saysTheSameAs(Sibling other) {
        return Objects.equals(value, other.value)
                && (attributes.equals(other.attributes)
                        || (hasExpiry() == other.hasExpiry()
                                && attributesWithoutExpiry().equals(other.attributesWithoutExpiry())));
    }

    private boolean hasExpiry() {
        return expiresMillis() != Expiry.NEVER_MILLIS;
    }

    /** The attributes, except for those about expiry. */
    private Attributes attributesWithoutExpiry() {
        return attributes.without(Attribute.EXPIRES).without(Attribute.EXPIRY_CHANGES);
    }

    @Override
    public int compareTo(Sibling other) {
        int byTime = timestamp.compareTo(other.timestamp);
        if (byTime != 0) {
            return byTime;
        }
        if (isOfRound() != other.isOfRound()) {
            return isOfRound() ? 1 : -1;
        }
        int byChanges = Long.compare(attributes.expiryChanges(), other.attributes.expiryChanges());
        if (byChanges != 0) {
            return byChanges;
        }
        int byDot = dot.compareTo(other.dot);
        // For the same dot, the tombstone wins: a replica has dropped the expired value, and no merge may bring it
        // back.
        int byValue = byDot != 0 ? byDot : Boolean.compare(isTombstone(), other.isTombstone());
        // Nor may a merge bring back receipts that a replica has stripped.
        return byValue != 0
                ? byValue
                : Boolean.compare(other.attributes.has(Attribute.RECEIPTS), attributes.has(Attribute.RECEIPTS));
    }
}
