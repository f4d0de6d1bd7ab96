package io.kvorum.version;

/**
 * When a value expires, as the client specified it: after a TTL, at a fixed time, or never. Immutable.
 *
 * @param millis the TTL in milliseconds, or the time in milliseconds since 1970
 * @param fromWrite true for a TTL, which counts from the write
 */
public record Expiry(long millis, boolean fromWrite) {
    /** The expiry time of a value that never expires. It is later than any real time. */
    public static final long NEVER_MILLIS = Long.MAX_VALUE;

    /** The value never expires. */
    public static final Expiry NEVER = new Expiry(NEVER_MILLIS, false);

    /**
     * The value keeps the expiry of the value that it replaces. The write's coordinator substitutes the actual time.
     */
    public static final Expiry KEEP = new Expiry(-1, false);

    /** The expiry of a stored value; {@link #NEVER} for null. */
    public static Expiry of(Sibling valueOrNull) {
        return valueOrNull == null ? NEVER : at(valueOrNull.expiresMillis());
    }

    /** The value expires this long after it is written. */
    public static Expiry after(long ttlMillis) {
        return new Expiry(ttlMillis, true);
    }

    /** The value expires at this time, in milliseconds since 1970. */
    public static Expiry at(long millis) {
        return new Expiry(millis, false);
    }

    /**
     * Records this expiry, as an absolute time, in the attributes of a value that is being written now.
     *
     * @param attributes the value's other attributes
     */
    public Attributes beside(Attributes attributes, long nowMillis) {
        return millis == NEVER_MILLIS
                ? attributes.without(Attribute.EXPIRES)
                : attributes.with(Attribute.EXPIRES, Long.toString(fromWrite ? nowMillis + millis : millis));
    }
}
