package io.kvorum.version;

/**
 * The rules for purging a <em>reserved</em> key, which is a key with a Paxos promise. Its value is dropped soon after
 * it expires. The rest of the record is purged soon after the last round, and the node-wide promise floor then stands
 * in for the key's promise.
 *
 * <p>The purge must wait while an earlier plain write of the key could reappear. The floor cannot reject such a write,
 * because it looks like a write to any key that was never reserved.
 */
public final class ReservedKeys {
    private ReservedKeys() {}

    /** Whether the key is reserved and holds a value that has expired at this time. */
    public static boolean holdsExpiredValue(Versioned state, long wallMillis) {
        return state.isReserved()
                && state.siblings().size() == 1
                && !state.last().isTombstone()
                && state.last().isOver(wallMillis);
    }

    /**
     * Whether the key's last write is a plain one. Even a reserved key can have one: a minority may have promised since
     * that write, without the other replicas knowing.
     */
    public static boolean holdsPlainWrite(Versioned state) {
        return state.last() != null && !state.last().isOfRound();
    }

    /** The state without its value. The tombstone has the value's dot and timestamp, and wins over it in every merge. */
    public static Versioned withoutValue(Versioned state) {
        return state.withoutValues(value -> true);
    }

    /**
     * Since when a reserved key without a value has been idle, in milliseconds since 1970. Returns
     * {@link Expiry#NEVER_MILLIS} for all other keys, and for those that must be kept as long as an ordinary tombstone.
     */
    public static long unusedSinceMillis(Versioned state) {
        Attributes unknown = state.attributes()
                .without(Attribute.PROMISED)
                .without(Attribute.PLAIN_UNTIL)
                .without(Attribute.ROUNDS_AFTER);
        if (!state.isReserved() || !unknown.isEmpty()) {
            return Expiry.NEVER_MILLIS;
        }
        long since = Math.max(state.latest().millis(), state.attributes().plainUntilMillis());
        for (Sibling sibling : state.siblings()) {
            if (!sibling.isTombstone() || !sibling.isOfRound()) {
                return Expiry.NEVER_MILLIS;
            }
            // Counting from the expiry lets every replica drop the value first, so the first purge attempt succeeds.
            long expires = sibling.expiresMillis();
            since = expires == Expiry.NEVER_MILLIS ? since : Math.max(since, expires);
        }
        return since;
    }

    /** Until when a plain write that a round found in this state could reappear; 0 if the round found none. */
    public static long plainUntilMillis(Versioned found) {
        // A promise drops neededUntil, which says how long the values that a plain write replaced could come back. A
        // record with a promise therefore reports "forever".
        return holdsPlainWrite(found) ? found.neededUntilMillis() : 0;
    }

    /** The state with {@link Attribute#PLAIN_UNTIL} raised to at least this time. */
    public static Versioned withPlainUntil(Versioned state, long millis) {
        return millis <= state.attributes().plainUntilMillis()
                ? state
                : Versioned.of(
                        state.context(),
                        state.siblings(),
                        state.attributes().with(Attribute.PLAIN_UNTIL, Long.toString(millis)));
    }
}
