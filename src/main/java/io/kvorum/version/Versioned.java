package io.kvorum.version;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.Invariant;
import io.kvorum.failure.KvorumException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * All that a replica knows of one key: the siblings that nothing replaced, the context of everything seen, and the attributes of
 * the key itself, which no write replaces. This is a dotted version vector set, and {@link #merge} is its join: commutative,
 * associative and idempotent, so replay, repair, retries, duplicates and reordering never need a case of their own.
 *
 * <p>Immutable; siblings are sorted, highest first, so equal states have equal encodings.
 */
public final class Versioned {
    private static final Versioned EMPTY = new Versioned(VectorClock.empty(), List.of(), Attributes.NONE);

    private static final int FEW = 8;

    private final VectorClock context;
    private final List<Sibling> siblings;
    private final Attributes attributes;

    private Versioned(VectorClock context, List<Sibling> siblings, Attributes attributes) {
        this.context = context;
        this.siblings = siblings;
        this.attributes = attributes;
    }

    /** What a replica knows of a key that it never heard of. */
    public static Versioned empty() {
        return EMPTY;
    }

    /** A state of a key without attributes. */
    public static Versioned of(VectorClock context, List<Sibling> siblings) {
        return of(context, siblings, Attributes.NONE);
    }

    /**
     * A state from its parts.
     *
     * @param attributes of the key; they may stand alone
     * @throws IllegalArgumentException when the context has not seen a sibling's dot, or two siblings share one
     */
    public static Versioned of(VectorClock context, List<Sibling> siblings, Attributes attributes) {
        List<Sibling> sorted = new ArrayList<>(siblings);
        if (sorted.size() > 1) {
            sorted.sort(Collections.reverseOrder());
        }
        for (Sibling sibling : sorted) {
            if (!context.covers(sibling.dot())) {
                throw new IllegalArgumentException(
                        "write " + sibling.dot() + " is newer than the record's vector clock " + context);
            }
        }
        if (sorted.size() > 1) {
            Set<Dot> dots = new HashSet<>();
            for (Sibling sibling : sorted) {
                if (!dots.add(sibling.dot())) {
                    throw new IllegalArgumentException("two values have the same write ID " + sibling.dot());
                }
            }
        }
        return new Versioned(context, Collections.unmodifiableList(sorted), attributes);
    }

    /** Everything seen. */
    public VectorClock context() {
        return context;
    }

    /** The siblings, tombstones included, highest in the order of last-write-wins first; unmodifiable. */
    public List<Sibling> siblings() {
        return siblings;
    }

    /** The siblings that hold a value, highest first. */
    public List<Sibling> values() {
        return siblings.stream().filter(sibling -> !sibling.isTombstone()).toList();
    }

    /** The attributes of the key itself; those of a write are its sibling's. */
    public Attributes attributes() {
        return attributes;
    }

    /** The level that a cluster must have reached before this is written. */
    public Level level() {
        Level highest = attributes.level();
        for (Sibling sibling : siblings) {
            Level level = sibling.attributes().level();
            highest = level.compareTo(highest) > 0 ? level : highest;
        }
        return highest;
    }

    /** Whether any write of the key was ever seen. */
    public boolean wasWritten() {
        return context.size() > 0;
    }

    /** Whether nothing is known of the key. */
    public boolean isEmpty() {
        return !wasWritten() && attributes.isEmpty();
    }

    /** The highest timestamp among the siblings, {@link HybridTimestamp#ZERO} without any. */
    public HybridTimestamp maxTimestamp() {
        return siblings.isEmpty() ? HybridTimestamp.ZERO : siblings.get(0).timestamp();
    }

    /** The replica takes no write that is older than this; {@link HybridTimestamp#ZERO} when it has promised nothing. */
    public HybridTimestamp promised() {
        return attributes.promised();
    }

    /** Whether the key has a promise. Only rounds write such a key. */
    public boolean isReserved() {
        return promised().packed() > 0;
    }

    /** The sibling that wins under last-write-wins, be it a tombstone; null without any. */
    public Sibling last() {
        return siblings.isEmpty() ? null : siblings.get(0);
    }

    /** When the key was last written or promised. Its age counts from then. */
    public HybridTimestamp latest() {
        return maxTimestamp().max(promised()).max(attributes.timestamp(Attribute.ROUNDS_AFTER));
    }

    /**
     * A state that keeps a replica from promising rounds up to this timestamp, without reserving the key. It announces a plain write of
     * that timestamp, and leaves no trace once that write or anything later has arrived.
     */
    public static Versioned barringRoundsUpTo(HybridTimestamp timestamp) {
        return new Versioned(
                VectorClock.empty(), List.of(), Attributes.NONE.with(Attribute.ROUNDS_AFTER, timestamp.toString()));
    }

    private Versioned withoutPassedBarrier() {
        return attributes.has(Attribute.ROUNDS_AFTER)
                        && latest().equals(maxTimestamp().max(promised()))
                ? new Versioned(context, siblings, attributes.without(Attribute.ROUNDS_AFTER))
                : this;
    }

    /** This state with that promise, unless it has a later one. */
    public Versioned promising(HybridTimestamp round) {
        if (round.compareTo(promised()) <= 0) {
            return this;
        }
        // How long a reserved key is kept is decided by ReservedKeys.
        return new Versioned(
                        context,
                        siblings,
                        attributes.without(Attribute.NEEDED_UNTIL).with(Attribute.PROMISED, round.toString()))
                .withoutPassedBarrier();
    }

    /** What the round of this timestamp writes after it found this state: a new sibling, or once more the one that is there. */
    public Versioned afterRound(HybridTimestamp round, Sibling next) {
        return new Versioned(context.join(VectorClock.of(next.dot())), List.of(next.inRound(round)), attributes)
                .promising(round);
    }

    /** When the first of its values expires; {@link Expiry#NEVER_MILLIS} if none does. */
    public long firstExpiryMillis() {
        long first = Expiry.NEVER_MILLIS;
        for (Sibling sibling : siblings) {
            first = sibling.isTombstone() ? first : Math.min(first, sibling.expiresMillis());
        }
        return first;
    }

    /** This state with tombstones in place of these values. No merge brings them back. */
    public Versioned withoutValues(Predicate<Sibling> dropped) {
        return new Versioned(
                context,
                siblings.stream()
                        .map(any -> !any.isTombstone() && dropped.test(any) ? any.withoutValue() : any)
                        .toList(),
                attributes);
    }

    /** Whether a value has ended at this time, which nobody is shown any more. */
    public boolean hasExpired(long nowMillis) {
        for (Sibling sibling : siblings) {
            if (sibling.isOver(nowMillis)) {
                return true;
            }
        }
        return false;
    }

    /**
     * This state as it is shown at this time: a value that has ended looks deleted, so that contexts and the order of writes stay as they
     * are. Never to be stored.
     */
    public Versioned shownAt(long nowMillis) {
        return hasExpired(nowMillis)
                ? new Versioned(
                        context,
                        siblings.stream()
                                .map(any -> any.isOver(nowMillis) ? new Sibling(any.dot(), any.timestamp(), null) : any)
                                .toList(),
                        attributes)
                : this;
    }

    /**
     * Until when somebody has to know of this state, in milliseconds since 1970: after that, nothing can come back that it replaced. {@link
     * Expiry#NEVER_MILLIS} while it holds a value that lasts, or a delete of one.
     */
    public long neededUntilMillis() {
        return Needed.until(siblings, attributes);
    }

    /** {@link #write(Dot, HybridTimestamp, VectorClock, Value, Attributes, ConflictPolicy)} without attributes. */
    public Versioned write(
            Dot dot, HybridTimestamp timestamp, VectorClock covered, Value value, ConflictPolicy policy) {
        return write(dot, timestamp, covered, value, Attributes.NONE, policy);
    }

    /**
     * The state after a write at the replica that holds this state.
     *
     * @param dot fresh, minted by this replica's actor; exceeds what this context holds of that actor
     * @param timestamp greater than every timestamp that the write covers
     * @param covered what the writer had seen; null when the writer said nothing, which covers all that this replica
     *     holds, but only siblings of the same value when one is written under {@link ConflictPolicy#SIBLINGS}
     * @param value what to store, or null for a tombstone
     * @param beside what stands beside the value
     * @throws KvorumException INVALID_CONTEXT when the writer claims to have seen the dot that is only now minted: the
     *     sibling would count as replaced from its birth
     */
    public Versioned write(
            Dot dot,
            HybridTimestamp timestamp,
            VectorClock covered,
            Value value,
            Attributes beside,
            ConflictPolicy policy) {
        Invariant.check(
                context.get(dot.actor()) < dot.counter(),
                "a new write id",
                () -> dot + ", which is already in the vector clock " + context);
        if (covered != null && covered.covers(dot)) {
            throw new KvorumException(
                    FailureCode.INVALID_CONTEXT,
                    "The context refers to a write that was never made (" + dot.actor() + ":" + covered.get(dot.actor())
                            + "). Read the key again and use the context from that response");
        }
        // Who deletes a key unread wants it gone: a tombstone beside the values would leave them all.
        boolean coversAll = policy == ConflictPolicy.LWW || value == null;
        VectorClock replaced = covered != null ? covered : coversAll ? context : VectorClock.empty();
        List<Sibling> kept = new ArrayList<>(siblings.size() + 1);
        Sibling written = new Sibling(dot, timestamp, value, value == null ? besideDelete(replaced) : beside);
        kept.add(written);
        for (Sibling sibling : siblings) {
            // A proxy that got no answer sends a PUT again by itself, and one value beside its equal is no conflict.
            boolean repeated = covered == null && !coversAll && written.saysTheSameAs(sibling);
            // A swept value can no longer be recognized as repeated, and such tombstones would pile up to the limit.
            boolean swept = covered == null && sibling.isTombstone() && sibling.isOver(timestamp.millis());
            if (!repeated && !swept && !replaced.covers(sibling.dot())) {
                kept.add(sibling);
            }
        }
        VectorClock seen = context.join(replaced).join(VectorClock.of(dot));
        return settled(seen, kept, policy).remembering(attributes, siblings, List.of(written));
    }

    private Attributes besideDelete(VectorClock replaced) {
        return Needed.besideDelete(siblings.stream()
                .filter(sibling -> replaced.covers(sibling.dot()))
                .toList());
    }

    /**
     * The join of two states: a sibling stays when the other side has it too or has not seen its dot; contexts join. A value that
     * either side has {@linkplain #withoutValues dropped} stays dropped.
     *
     * @return one of the two operands when the join equals it
     */
    public Versioned merge(Versioned other, ConflictPolicy policy) {
        if (other.isEmpty()) {
            return settled(policy);
        }
        if (isEmpty()) {
            return other.settled(policy);
        }
        if ((isReserved() || other.isReserved()) && (policy == ConflictPolicy.LWW || crosses(other))) {
            return later(other);
        }
        List<Sibling> kept = new ArrayList<>(siblings.size() + other.siblings.size());
        Function<Dot, Sibling> ofOther = other.byDot();
        for (Sibling sibling : siblings) {
            Sibling twin = ofOther.apply(sibling.dot());
            if (twin != null) {
                kept.add(twin.isTombstone() && !sibling.isTombstone() ? twin : sibling);
            } else if (!other.context.covers(sibling.dot())) {
                kept.add(sibling);
            }
        }
        for (Sibling sibling : other.siblings) {
            if (!context.covers(sibling.dot())) {
                kept.add(sibling);
            }
        }
        Versioned merged = settled(context.join(other.context), kept, policy)
                .remembering(attributes.join(other.attributes), siblings, other.siblings);
        return merged.equals(this) ? this : merged.equals(other) ? other : merged;
    }

    /** The join of a reserved key goes by time alone: a round may bring back a dot that some context has seen replaced. */
    private Versioned later(Versioned other) {
        Sibling last = other.isLaterThan(this) ? other.last() : last();
        Versioned merged = new Versioned(
                        context.join(other.context),
                        last == null ? List.of() : List.of(last),
                        attributes.join(other.attributes).without(Attribute.NEEDED_UNTIL))
                .withoutPassedBarrier();
        return merged.equals(this) ? this : merged.equals(other) ? other : merged;
    }

    /** Whether this state's last write wins over that of the other. */
    public boolean isLaterThan(Versioned other) {
        return last() != null && (other.last() == null || last().compareTo(other.last()) > 0);
    }

    /** Whether each has seen the other's only sibling. Rounds may leave such states to a cluster that keeps siblings later. */
    private boolean crosses(Versioned other) {
        return siblings.size() == 1
                && other.siblings.size() == 1
                && context.covers(other.last().dot())
                && other.context.covers(last().dot());
    }

    /** Whether the other state adds nothing to this one. */
    public boolean covers(Versioned other, ConflictPolicy policy) {
        return merge(other, policy).equals(this);
    }

    /** Which siblings there are. Mostly one or two; but a peer may send as many as fit into a batch. */
    private Function<Dot, Sibling> byDot() {
        if (siblings.size() <= FEW) {
            return this::find;
        }
        Map<Dot, Sibling> byDot = new HashMap<>();
        siblings.forEach(sibling -> byDot.put(sibling.dot(), sibling));
        return byDot::get;
    }

    /** Whether this was seen and another write replaced it. */
    public boolean hasReplaced(Dot dot) {
        return context.covers(dot) && find(dot) == null;
    }

    private Sibling find(Dot dot) {
        for (Sibling sibling : siblings) {
            if (sibling.dot().equals(dot)) {
                return sibling;
            }
        }
        return null;
    }

    /** Siblings may be from a time when the policy was another. */
    private Versioned settled(ConflictPolicy policy) {
        return siblings.size() > 1 && policy == ConflictPolicy.LWW
                ? settled(context, siblings, policy).remembering(attributes, siblings, List.of())
                : this;
    }

    private static Versioned settled(VectorClock context, List<Sibling> siblings, ConflictPolicy policy) {
        if (siblings.size() > 1) {
            if (policy == ConflictPolicy.LWW) {
                return new Versioned(context, List.of(Collections.max(siblings)), Attributes.NONE);
            }
            siblings.sort(Collections.reverseOrder());
        }
        return new Versioned(context, Collections.unmodifiableList(siblings), Attributes.NONE);
    }

    /** This state with the key's attributes; see {@link Needed#afterwards}. */
    private Versioned remembering(Attributes joined, List<Sibling> before, List<Sibling> more) {
        Attributes remembered = Needed.afterwards(joined, siblings, before, more);
        return remembered.isEmpty() ? this : new Versioned(context, siblings, remembered).withoutPassedBarrier();
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Versioned other
                && context.equals(other.context)
                && siblings.equals(other.siblings)
                && attributes.equals(other.attributes);
    }

    @Override
    public int hashCode() {
        return Objects.hash(context, siblings, attributes);
    }

    @Override
    public String toString() {
        return siblings + " seen " + context + attributes;
    }
}
