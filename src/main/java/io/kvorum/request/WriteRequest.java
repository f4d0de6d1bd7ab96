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
 * A client's write or delete, or a change of the moment at which a value ends: that has an {@link #expiry} and no value, until it
 * {@link #repeating repeats} what is there. An {@link #isAdd add} has no value either.
 *
 * @param key 1..1024 bytes of UTF-8
 * @param value what to store, or null to delete or to change only the end
 * @param attributes what is stored beside the value, but for its end
 * @param repeated the write whose value this brings again with another end; null for any other request
 * @param deadlineNanos on this node's monotonic clock
 * @param forwarded whether another node sent it here; such a request is never sent on
 * @param abandonment to be checked just before the write gets its timestamp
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

    /** A write of nothing but a value. */
    public WriteRequest(String key, Value value, RequestOptions options, long deadlineNanos, boolean forwarded) {
        this(key, value, value == null ? Attributes.NONE : Attributes.of(value), options, deadlineNanos, forwarded);
    }

    /** A write of a value with what stands beside it. */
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
     * What a client asks for.
     *
     * @param operation a write
     * @param value null unless it is a put
     * @throws KvorumException INVALID_REQUEST when its options contradict each other or lack something
     */
    public static WriteRequest of(
            Operation operation, String key, Value value, RequestOptions options, long deadlineNanos) {
        return operation == Operation.PATCH
                ? ofPatch(key, options, deadlineNanos, false)
                : new WriteRequest(key, value, options, deadlineNanos, false);
    }

    /**
     * A change of the moment at which a value ends, or an add.
     *
     * @throws KvorumException INVALID_REQUEST when the options say neither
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

    /** The same request, which is refused once its caller has given up. */
    public WriteRequest unless(Abandonment abandoned) {
        return ofCaller(abandoned, waits);
    }

    /** The same for a caller that also wants to know what the request waits for. */
    public WriteRequest ofCaller(Abandonment abandoned, Waits timed) {
        return new WriteRequest(key, value, attributes, repeated, options, deadlineNanos, forwarded, abandoned, timed);
    }

    /** What the client has seen of the key, or null when it did not say. */
    public ContextToken context() {
        return options.get(RequestFields.CONTEXT);
    }

    /** Null for a write without an id. */
    public Attempt attempt() {
        return Attempt.of(options);
    }

    /** The timestamps that the store may give the write. The coordinator of a repeat has chosen one, and begins the window with it. */
    public Window timestamps() {
        Window window = options.get(RequestFields.WINDOW);
        if (window == null) {
            return Window.ANY;
        }
        return options.has(RequestFields.FIRST) ? window : Window.exactly(window.from());
    }

    /** The same write with other options. */
    public WriteRequest withOptions(RequestOptions others) {
        return new WriteRequest(key, value, attributes, repeated, others, deadlineNanos, forwarded, abandonment, waits);
    }

    /** Acks needed, or null for the configured W. */
    public QuorumLevel w() {
        return options.get(RequestFields.W);
    }

    /** When the value ends, or null when the client did not say: then it lasts, unless the write {@link #keepsExpiry keeps the expiry}. */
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

    /** Whether it is to be written only if the key is in a certain state. */
    public boolean isConditional() {
        return isConditional(options);
    }

    private static boolean isConditional(RequestOptions options) {
        return options.get(RequestFields.IF_MATCH) != null || options.get(RequestFields.IF_NONE_MATCH) != null;
    }

    /** Whether it adds to the key's number. Its {@link #expiry} is for a key that it creates. */
    public boolean isAdd() {
        return options.get(RequestFields.ADD) != null;
    }

    /** Whether it deletes the key's value and shows it. */
    public boolean isTake() {
        return options.has(RequestFields.TAKE);
    }

    /** Whether it says {@code ttl=keep}. */
    public boolean keepsExpiry() {
        return Expiry.KEEP.equals(options.get(RequestFields.TTL));
    }

    /** Whether only a round can decide it. */
    public boolean needsPaxos() {
        return needsPaxos(options) || (options.says(RequestFields.ID) && !options.says(RequestFields.WINDOW));
    }

    /** Whether a request with these options needs a round even without an id. Its answer tells what others wrote. */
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

    /** Whether what it writes or answers is made from the value that stands. */
    public boolean dependsOnValue() {
        return changesExpiry() || keepsExpiry() || isAdd() || isTake();
    }

    /** Whether it writes anything to a key with this value, which is null when there is none. Not for adds. */
    public boolean changes(Sibling valueOrNull) {
        return holdsFor(valueOrNull) && (valueOrNull != null || !(changesExpiry() || isTake()));
    }

    /** Whether its conditions hold for the key's value, which is null when there is none. */
    public boolean holdsFor(Sibling valueOrNull) {
        ETags match = options.get(RequestFields.IF_MATCH);
        ETags noneMatch = options.get(RequestFields.IF_NONE_MATCH);
        return (match == null || match.names(valueOrNull)) && (noneMatch == null || !noneMatch.names(valueOrNull));
    }

    /** Whether it deletes the key. */
    public boolean isDelete() {
        return value == null && expiry() == null && !isAdd();
    }

    /** Whether it deletes whatever there is. */
    public boolean isBlindDelete() {
        return isDelete() && context() == null;
    }

    /** Whether it changes only when the value ends, whatever that is. */
    public boolean changesExpiry() {
        return value == null && expiry() != null && !isAdd();
    }

    /**
     * The same request, which {@link #changesExpiry}, with the value that it is about.
     *
     * @param seen the state of the key in which the value is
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

    /** The same request, which {@link #keepsExpiry}, with the latest expiry among the values of this state. */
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

    /** The same request of a client that has seen this; as it is when there was nothing to see. */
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
