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
public record RegisterOperation(
        Verb verb, String value, boolean ifAbsent, String ifMatch, long ttlMillis, long amount, long max) {
    public static final RegisterOperation TAKE = new RegisterOperation(Verb.TAKE, null, false, null, 0);
    public static final RegisterOperation READ = new RegisterOperation(Verb.READ, null, false, null, 0);
    public static final RegisterOperation GET = new RegisterOperation(Verb.GET, null, false, null, 0);
    public static final RegisterOperation DELETE = remove(null);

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

    private RegisterOperation(Verb verb, String value, boolean ifAbsent, String ifMatch, long ttlMillis) {
        this(verb, value, ifAbsent, ifMatch, ttlMillis, 0, Long.MAX_VALUE);
    }

    /** An add of an amount above 0, without a bound. */
    public static RegisterOperation add(long amount) {
        return add(amount, Long.MAX_VALUE);
    }

    public static RegisterOperation add(long amount, long max) {
        return new RegisterOperation(Verb.ADD, null, false, null, 0, amount, max);
    }

    public static RegisterOperation keepingExpiry(String value) {
        return new RegisterOperation(Verb.KEEP, value, false, null, 0);
    }

    public static RegisterOperation put(String value) {
        return replace(null, value);
    }

    public static RegisterOperation create(String value) {
        return new RegisterOperation(Verb.PUT, value, true, null, 0);
    }

    public static RegisterOperation replace(String etag, String value) {
        return new RegisterOperation(Verb.PUT, value, false, etag, 0);
    }

    public static RegisterOperation remove(String etag) {
        return new RegisterOperation(Verb.DELETE, null, false, etag, 0);
    }

    public static RegisterOperation changeExpiry(String etag, long ttlMillis) {
        return new RegisterOperation(Verb.PATCH, null, false, etag, ttlMillis);
    }

    /** The conditional write that succeeds if the key is still as this answer showed it. */
    public static RegisterOperation after(RegisterResult seen, String value) {
        return seen.etag() == null ? create(value) : replace(seen.etag(), value);
    }

    public RegisterOperation lasting(long millis) {
        return new RegisterOperation(verb, value, ifAbsent, ifMatch, millis, amount, max);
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
