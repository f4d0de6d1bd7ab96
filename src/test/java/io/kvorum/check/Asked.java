package io.kvorum.check;

/**
 * What a client asks of a {@link Register}.
 *
 * @param value of a put, else null
 * @param ifMatch the ETag that must stand, or null
 * @param ttlMillis how long the value lives, 0 for ever
 */
public record Asked(Verb verb, String value, boolean ifAbsent, String ifMatch, long ttlMillis) {
    public static final Asked READ = new Asked(Verb.READ, null, false, null, 0);
    public static final Asked GET = new Asked(Verb.GET, null, false, null, 0);
    public static final Asked DELETE = remove(null);

    /** The methods of HTTP, and the linearizable read. */
    public enum Verb {
        READ,
        GET,
        PUT,
        PATCH,
        DELETE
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

    public static Asked changeEnd(String etag, long ttlMillis) {
        return new Asked(Verb.PATCH, null, false, etag, ttlMillis);
    }

    /** The conditional write that succeeds if the key is still as this answer showed it. */
    public static Asked after(Told seen, String value) {
        return seen.etag() == null ? create(value) : replace(seen.etag(), value);
    }

    public Asked lasting(long millis) {
        return new Asked(verb, value, ifAbsent, ifMatch, millis);
    }

    public boolean isRead() {
        return verb == Verb.READ || verb == Verb.GET;
    }

    public boolean isConditional() {
        return ifAbsent || ifMatch != null;
    }

    public boolean isPlainWrite() {
        return !isRead() && !isConditional();
    }
}
