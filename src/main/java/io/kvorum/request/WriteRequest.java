package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.version.Attributes;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.Level;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.kvorum.version.Window;

/**
 * A client's put, delete, expiry change or {@link #isAdd add}. An add has no value. An expiry change has an {@link #expiry} but no value,
 * until it {@link #repeating repeats} the stored one.
 *
 * @param key 1..1024 bytes of UTF-8
 * @param value the value to store; null for a delete, an add or an expiry change
 * @param attributes the metadata stored with the value, except for its expiry
 * @param repeated the write whose value is rewritten with a new expiry; null for any other request
 * @param deadlineNanos on this node's monotonic clock
 * @param forwarded whether another node forwarded it, in which case it is never forwarded again
 * @param abandonment checked just before the write gets its timestamp
 */
public record WriteRequest(
        String key,
        Value value,
        Attributes attributes,
        Dot repeated,
        RequestOptions options,
        long deadlineNanos,
        boolean forwarded,
        Abandonment abandonment,
        Waits waits) {
    /** @throws KvorumException INVALID_REQUEST when two options contradict each other */
    public WriteRequest {
        if (options.get(RequestFields.TTL) != null && options.get(RequestFields.EXPIRES) != null) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST, "\"ttl\" and \"expires\" are mutually exclusive; send only one");
        }
        // Refuses fields of an attempt that contradict each other.
        Attempt.of(options);
        if (options.get(RequestFields.ADD) != null) {
            // Refuses bounds that contradict each other.
            Addition.of(options);
        } else if (options.get(RequestFields.MIN) != null || options.get(RequestFields.MAX) != null) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST, "\"min\" and \"max\" require \"add\", for example add=1");
        }
    }

    /** Creates a write whose attributes are derived from its value. */
    public WriteRequest(String key, Value value, RequestOptions options, long deadlineNanos, boolean forwarded) {
        this(key, value, value == null ? Attributes.NONE : Attributes.of(value), options, deadlineNanos, forwarded);
    }

    /** Creates a write with explicit attributes. */
    public WriteRequest(
            String key,
            Value value,
            Attributes attributes,
            RequestOptions options,
            long deadlineNanos,
            boolean forwarded) {
        this(key, value, attributes, null, options, deadlineNanos, forwarded, Abandonment.NEVER, Waits.NONE);
    }

    /**
     * Creates the request for a client's operation.
     *
     * @param operation a write operation
     * @param value null unless the operation is a put
     * @throws KvorumException INVALID_REQUEST if the options are contradictory or incomplete
     */
    public static WriteRequest of(
            Operation operation, String key, Value value, RequestOptions options, long deadlineNanos) {
        return operation == Operation.PATCH
                ? ofPatch(key, options, deadlineNanos, false)
                : new WriteRequest(key, value, options, deadlineNanos, false);
    }

    /**
     * Creates an expiry change or an add.
     *
     * @throws KvorumException INVALID_REQUEST if the options specify neither
     */
    public static WriteRequest ofPatch(String key, RequestOptions options, long deadlineNanos, boolean forwarded) {
        WriteRequest change = new WriteRequest(key, null, options, deadlineNanos, forwarded);
        if (change.expiry() == null && !change.isAdd()) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "A PATCH needs \"ttl\" or \"add\": for example, ttl=10m sets the TTL, ttl=none removes it, and add=1 increments"
                            + " the value");
        }
        return change;
    }

    /** A copy that is rejected once its caller has given up. */
    public WriteRequest unless(Abandonment abandoned) {
        return ofCaller(abandoned, waits);
    }

    /** A copy that is rejected once its caller has given up, and whose waits are timed. */
    public WriteRequest ofCaller(Abandonment abandoned, Waits timed) {
        return new WriteRequest(key, value, attributes, repeated, options, deadlineNanos, forwarded, abandoned, timed);
    }

    /** The context that the client sent, or null. */
    public ContextToken context() {
        return options.get(RequestFields.CONTEXT);
    }

    /** The attempt's fields, or null for a write without an id. */
    public Attempt attempt() {
        return Attempt.of(options);
    }

    /** The timestamps that the store may give the write. For a retry, the coordinator has chosen one and made it the window's start. */
    public Window timestamps() {
        Window window = options.get(RequestFields.WINDOW);
        if (window == null) {
            return Window.ANY;
        }
        return options.has(RequestFields.FIRST) ? window : Window.exactly(window.from());
    }

    public WriteRequest withOptions(RequestOptions others) {
        return new WriteRequest(key, value, attributes, repeated, others, deadlineNanos, forwarded, abandonment, waits);
    }

    /** Acks needed, or null for the configured W. */
    public QuorumLevel w() {
        return options.get(RequestFields.W);
    }

    /** The requested expiry, or null. With null, the value never expires unless the write {@link #keepsExpiry keeps the expiry}. */
    public Expiry expiry() {
        if (keepsExpiry()) {
            return null;
        }
        Expiry ttl = options.get(RequestFields.TTL);
        return ttl != null ? ttl : options.get(RequestFields.EXPIRES);
    }

    /** The level that all members must have reached before this may be written. */
    public Level level() {
        Level said = keepsExpiry() ? Level.PROMISE_FLOOR : options.level();
        Level stored = attributes.level();
        return stored.compareTo(said) > 0 ? stored : said;
    }

    /** Whether the write has an If-Match or If-None-Match condition. */
    public boolean isConditional() {
        return isConditional(options);
    }

    private static boolean isConditional(RequestOptions options) {
        return options.get(RequestFields.IF_MATCH) != null || options.get(RequestFields.IF_NONE_MATCH) != null;
    }

    /** Whether the request adds to a counter. Its {@link #expiry} applies only if it creates the key. */
    public boolean isAdd() {
        return options.get(RequestFields.ADD) != null;
    }

    /** Whether the request deletes the key's value and returns it. */
    public boolean isTake() {
        return options.has(RequestFields.TAKE);
    }

    /** Whether the request has {@code ttl=keep}. */
    public boolean keepsExpiry() {
        return Expiry.KEEP.equals(options.get(RequestFields.TTL));
    }

    /** Whether only a Paxos round can decide the request. */
    public boolean needsPaxos() {
        return needsPaxos(options) || (options.says(RequestFields.ID) && !options.says(RequestFields.WINDOW));
    }

    /** Whether these options need a round even without an id. The answer to such a request reveals stored data. */
    public static boolean needsPaxos(RequestOptions options) {
        return isConditional(options) || isAddOrTake(options);
    }

    /** Whether the answer to a write with these options has the value in it. */
    public static boolean returnsValue(RequestOptions options) {
        return options.has(RequestFields.RETURN_BODY) || isAddOrTake(options);
    }

    private static boolean isAddOrTake(RequestOptions options) {
        return options.get(RequestFields.ADD) != null || options.has(RequestFields.TAKE);
    }

    /** Whether the written value or the answer depends on the key's current value. */
    public boolean dependsOnValue() {
        return changesExpiry() || keepsExpiry() || isAdd() || isTake();
    }

    /** Whether the request writes anything, given the key's current value or null. Does not apply to adds. */
    public boolean changes(Sibling valueOrNull) {
        return holdsFor(valueOrNull) && (valueOrNull != null || !(changesExpiry() || isTake()));
    }

    /** Whether its conditions hold for the key's value, which is null when there is none. */
    public boolean holdsFor(Sibling valueOrNull) {
        ETags match = options.get(RequestFields.IF_MATCH);
        ETags noneMatch = options.get(RequestFields.IF_NONE_MATCH);
        return (match == null || match.names(valueOrNull)) && (noneMatch == null || !noneMatch.names(valueOrNull));
    }

    public boolean isDelete() {
        return value == null && expiry() == null && !isAdd();
    }

    /** Whether the request is a delete without a context, which removes whatever the key holds. */
    public boolean isBlindDelete() {
        return isDelete() && context() == null;
    }

    /** Whether the request changes only the expiry, whatever the value is. */
    public boolean changesExpiry() {
        return value == null && expiry() != null && !isAdd();
    }

    /**
     * Turns a request that {@link #changesExpiry} into a rewrite of the given value.
     *
     * @param seen the key's state, which contains that value
     */
    public WriteRequest repeating(Sibling sibling, Versioned seen) {
        return new WriteRequest(
                key,
                sibling.value(),
                sibling.attributes(),
                sibling.dot(),
                options.with(RequestFields.CONTEXT, ContextToken.of(seen)),
                deadlineNanos,
                forwarded,
                abandonment,
                waits);
    }

    /** Resolves a request that {@link #keepsExpiry} to the latest expiry among this state's values. */
    public WriteRequest expiringWith(Versioned seen) {
        long millis =
                seen.values().stream().mapToLong(Sibling::expiresMillis).max().orElse(Expiry.NEVER_MILLIS);
        RequestOptions resolved = options.without(RequestFields.TTL)
                .with(RequestFields.EXPIRES, millis == Expiry.NEVER_MILLIS ? null : Expiry.at(millis));
        return new WriteRequest(key, value, attributes, null, resolved, deadlineNanos, forwarded, abandonment, waits);
    }

    /** The request as the client made it, before it {@link #repeating repeated} a value. */
    public WriteRequest asAsked() {
        return repeated == null
                ? this
                : ofPatch(key, options.without(RequestFields.CONTEXT), deadlineNanos, forwarded)
                        .ofCaller(abandonment, waits);
    }

    /** A copy with this state as its context; unchanged if the state is empty. */
    public WriteRequest having(Versioned seen) {
        return seen.isEmpty()
                ? this
                : new WriteRequest(
                        key,
                        value,
                        attributes,
                        repeated,
                        options.with(RequestFields.CONTEXT, ContextToken.of(seen)),
                        deadlineNanos,
                        forwarded,
                        abandonment,
                        waits);
    }
}
