package io.kvorum.version;

import java.util.List;

/**
 * The rules for how long a record is <em>needed</em>, that is, how long it must be kept even if all its values have
 * expired.
 *
 * <p>A replica that missed a write may still hold the value that the write replaced. If the record were purged too
 * early, that old value could come back. So a write is needed until it expires itself, or until the value that it
 * replaced would have expired, whichever is later. The latter time is stored in the key's
 * {@link Attribute#NEEDED_UNTIL}. Most expiring values never need that attribute: extending a session, for example,
 * replaces a value that expires sooner.
 *
 * <p>A delete is a write too. If it replaces only expiring values, its tombstone gets their expiry in
 * {@link Attribute#EXPIRES}, and is not needed after that time.
 *
 * <p>{@code neededUntil} is dropped whenever a current sibling is needed at least as long anyway. Replicas that have
 * seen the same writes therefore agree on it, whatever the order, and a record that never expires never has it.
 */
public final class Needed {
    private Needed() {}

    /** The latest time until which any of the siblings is needed for its own sake; 0 if there are none. */
    private static long until(List<Sibling> siblings) {
        long until = 0;
        for (Sibling sibling : siblings) {
            until = Math.max(until, until(sibling));
        }
        return until;
    }

    private static long until(Sibling sibling) {
        return until(sibling.expiresMillis(), sibling.timestamp());
    }

    /**
     * Until when a write is needed for its own sake. That is never before its timestamp, because a write that is
     * already expired when it is made must still win over earlier writes.
     *
     * @param expiresMillis see {@link Sibling#expiresMillis}
     */
    public static long until(long expiresMillis, HybridTimestamp written) {
        return Math.max(expiresMillis, written.millis());
    }

    /** Until when a record with these siblings and key attributes is needed. */
    static long until(List<Sibling> siblings, Attributes ofKey) {
        return siblings.isEmpty() ? Expiry.NEVER_MILLIS : Math.max(until(siblings), untilOf(ofKey));
    }

    /**
     * Until when a record is needed because of its key attributes. Any attribute other than {@code neededUntil} means
     * forever.
     */
    public static long untilOf(Attributes ofKey) {
        if (ofKey.isEmpty()) {
            return 0;
        }
        return ofKey.without(Attribute.NEEDED_UNTIL).isEmpty() ? untilReplaced(ofKey) : Expiry.NEVER_MILLIS;
    }

    private static long untilReplaced(Attributes ofKey) {
        return Attributes.neededUntilMillis(ofKey.fields(), 0, ofKey.fields().length);
    }

    /**
     * The key's attributes after a write or a merge, with {@link Attribute#NEEDED_UNTIL} brought up to date.
     *
     * @param joined the key's attributes so far
     * @param left the siblings that remain
     * @param before the siblings of the previous state, which may have been replaced
     * @param more the incoming siblings, which may have been replaced too
     */
    static Attributes afterwards(Attributes joined, List<Sibling> left, List<Sibling> before, List<Sibling> more) {
        long until = until(left);
        if (until == Expiry.NEVER_MILLIS && joined.isEmpty()) {
            return joined;
        }
        // The remaining siblings need not be filtered out: one that is needed longer than all of them was replaced.
        long replaced = Math.max(untilReplaced(joined), Math.max(until(before), until(more)));
        return replaced > until
                ? joined.with(Attribute.NEEDED_UNTIL, Long.toString(replaced))
                : joined.without(Attribute.NEEDED_UNTIL);
    }

    /**
     * The attributes of a new tombstone, which expires when the last of the deleted values would have.
     *
     * @param deleted the siblings that the tombstone replaces. If there are none, it never expires, because other
     *     replicas may hold the value that the client meant to delete
     */
    static Attributes besideDelete(List<Sibling> deleted) {
        long until = until(deleted);
        return deleted.isEmpty() || until == Expiry.NEVER_MILLIS
                ? Attributes.NONE
                : Attributes.NONE.with(Attribute.EXPIRES, Long.toString(until));
    }
}
