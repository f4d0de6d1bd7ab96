package io.kvorum.check;

/**
 * What a client asks of a {@link Register}.
 *
 * @param value of a put, else null
 * @param ifMatch the ETag that must stand, or null
 * @param ttlMillis how long the value lives, 0 for ever
 * @param amount of an add, else 0
 * @param max the highest sum of an add
 */
public record Asked(Verb verb, String value, boolean ifAbsent, String ifMatch, long ttlMillis, long amount, long max) {
    public static final Asked TAKE = new Asked(Verb.TAKE, null, false, null, 0);
    public static final Asked READ = new Asked(Verb.READ, null, false, null, 0);
    public static final Asked GET = new Asked(Verb.GET, null, false, null, 0);
    public static final Asked DELETE = remove(null);

    /** The methods of HTTP, the linearizable read, add, take, and the put that keeps the expiry. */
    public enum Verb {
        READ,
        GET,
        PUT,
        PATCH,
        DELETE,
        ADD,
        TAKE,
        KEEP
    }

    private Asked(Verb verb, String value, boolean ifAbsent, String ifMatch, long ttlMillis) {
        this(verb, value, ifAbsent, ifMatch, ttlMillis, 0, Long.MAX_VALUE);
    }

    /** An add of an amount above 0, without a bound. */
    public static Asked add(long amount) {
        return add(amount, Long.MAX_VALUE);
    }

    public static Asked add(long amount, long max) {
        return new Asked(Verb.ADD, null, false, null, 0, amount, max);
    }

    public static Asked keepingExpiry(String value) {
        return new Asked(Verb.KEEP, value, false, null, 0);
    }

    public static Asked put(String value) {
        return replace(null, value);
    }

    public static Asked create(String value) {
        return new Asked(Verb.PUT, value, true, null, 0);
    }

    public static Asked replace(String etag, String value) {
        return new Asked(Verb.PUT, value, false, etag, 0);
    }

    public static Asked remove(String etag) {
        return new Asked(Verb.DELETE, null, false, etag, 0);
    }

    public static Asked changeExpiry(String etag, long ttlMillis) {
        return new Asked(Verb.PATCH, null, false, etag, ttlMillis);
    }

    /** The conditional write that succeeds if the key is still as this answer showed it. */
    public static Asked after(Told seen, String value) {
        return seen.etag() == null ? create(value) : replace(seen.etag(), value);
    }

    public Asked lasting(long millis) {
        return new Asked(verb, value, ifAbsent, ifMatch, millis, amount, max);
    }

    public boolean isRead() {
        return verb == Verb.READ || verb == Verb.GET;
    }

    /** Whether the write depends on what the key holds, so that a round decides it. */
    public boolean isConditional() {
        return ifAbsent || ifMatch != null || verb == Verb.ADD || verb == Verb.TAKE || verb == Verb.KEEP;
    }

    public boolean isPlainWrite() {
        return !isRead() && !isConditional();
    }
}
