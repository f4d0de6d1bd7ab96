package io.kvorum.api;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A client of a Kvorum cluster. Its methods block, and {@link #async()} offers the same operations with a
 * {@code CompletionStage}. It is thread-safe, so an application needs only one.
 *
 * <pre>{@code
 * try (Kvorum kv = Kvorum.connect("kv1:8080", "kv2:8080", "kv3:8080")) {
 *     kv.put("order:7", order, Duration.ofMinutes(5));
 *     Optional<Order> found = kv.get("order:7", Order.class);
 * }
 * }</pre>
 *
 * <p><b>Values.</b> A {@code String} is stored as text, a {@code byte[]} as bytes, and a {@link Value} as it is. Any
 * other object is converted to JSON by the {@link JsonCodec}. {@code Long}, {@code Integer} and {@code Boolean} do not
 * need a codec.
 *
 * <p><b>Failures.</b> A request that fails throws a {@link KvorumException}. A failed write may have been applied only
 * if the exception is an {@link UnknownOutcomeException}. An interrupt ends the wait with one of these exceptions, and
 * the thread keeps its interrupt status. A call after {@link #close()} throws {@link IllegalStateException}.
 *
 * <p>Later releases may add methods, so implement this interface only in tests.
 */
public interface Kvorum extends AutoCloseable {

    /**
     * Creates a client with the default settings. No node is contacted before the first request.
     *
     * @param endpoints the nodes; see {@link KvorumBuilder#endpoints(List)}
     */
    static Kvorum connect(String... endpoints) {
        return builder().endpoints(endpoints).build();
    }

    /** Returns a builder, for a client with TLS, a token, custom timeouts or a custom JSON mapper. */
    static KvorumBuilder builder() {
        return new KvorumBuilder();
    }

    /** Reads a value as text, or returns empty if the key has none. */
    default Optional<String> get(String key) {
        return get(key, String.class);
    }

    /** Reads a value and converts it with {@link Value#as(Class)}, or returns empty if the key has none. */
    <T> Optional<T> get(String key, Class<T> type);

    /** Reads a value with its ETag and expiry, or returns empty if the key has none. */
    default Optional<Entry> getEntry(String key) {
        return getEntry(key, ReadOptions.DEFAULT);
    }

    /** Reads a value with its ETag and expiry, or returns empty if the key has none. */
    Optional<Entry> getEntry(String key, ReadOptions options);

    /** Writes a value that does not expire, and returns the stored entry. */
    default Entry put(String key, Object value) {
        return put(key, value, WriteOptions.DEFAULT);
    }

    /** Writes a value that expires after the given time, and returns the stored entry. */
    default Entry put(String key, Object value, Duration ttl) {
        return put(key, value, WriteOptions.DEFAULT.ttl(ttl));
    }

    /**
     * Writes a value, and returns the stored entry.
     *
     * @throws ConditionFailedException if the condition in the options is not met
     */
    Entry put(String key, Object value, WriteOptions options);

    /**
     * Writes only if the key has no value, and returns whether it did. If several callers try at once, at most one gets
     * true.
     */
    boolean putIfAbsent(String key, Object value);

    /** Like {@link #putIfAbsent(String, Object)}, for a value that expires after the given time. */
    boolean putIfAbsent(String key, Object value, Duration ttl);

    /**
     * Writes only if the value still has the given {@link Entry#etag() ETag}, and returns whether it did. The new value
     * does not expire.
     */
    boolean replace(String key, String etag, Object value);

    /** Deletes only if the value still has the given {@link Entry#etag() ETag}, and returns whether it did. */
    boolean remove(String key, String etag);

    /** Changes a value atomically, and keeps its expiry; see {@link #update(String, Class, UnaryOperator, WriteOptions)}. */
    default <T> T update(String key, Class<T> type, UnaryOperator<T> change) {
        return update(key, type, change, WriteOptions.DEFAULT);
    }

    /**
     * Changes a value atomically, like {@code Map.compute}. If another client writes between the read and the write,
     * the update is retried until the timeout. The change takes effect at most once. Text stays text, JSON stays JSON
     * and bytes keep their content type, provided the result fits that form. To choose a different form, update a
     * {@link Value}. Only what the function has changed is written, so members that the type does not know stay.
     *
     * @param change receives the current value, or null if there is none, and returns the new value, or null to delete
     *     the key. It runs on the calling thread, possibly several times. An exception aborts the update
     * @param options the write options, which must not have a condition. The value keeps its expiry unless they set one
     * @return the function's last result
     * @throws ConditionFailedException if every attempt before the timeout lost to another write; nothing was changed
     */
    <T> T update(String key, Class<T> type, UnaryOperator<T> change, WriteOptions options);

    /** Deletes a key. Deleting a missing key succeeds. */
    default void delete(String key) {
        delete(key, WriteOptions.DEFAULT);
    }

    /**
     * Deletes a key.
     *
     * @throws ConditionFailedException if the condition in the options is not met
     */
    void delete(String key, WriteOptions options);

    /** Sets a key's TTL without changing its value. Returns false if the key has no value. */
    default boolean expire(String key, Duration ttl) {
        return expire(key, WriteOptions.DEFAULT.ttl(ttl));
    }

    /**
     * Sets a key's expiry to that of the options, or removes it if they have none. Returns false if the key has no
     * value.
     */
    boolean expire(String key, WriteOptions options);

    /** Atomically adds to an integer, and returns the sum. A missing key counts as 0. */
    default long add(String key, long amount) {
        return add(key, amount, AddOptions.DEFAULT);
    }

    /**
     * Like {@link #add(String, long)}, with an expiry and bounds.
     *
     * @throws ConditionFailedException if the sum would be outside the bounds
     * @throws RejectedException with the code {@code not_a_number} or {@code overflow}
     */
    long add(String key, long amount, AddOptions options);

    /** Takes one token from a rate limit whose burst is its rate; see {@link #rateLimit(String, long, Duration, RateLimitOptions)}. */
    default RateLimitDecision rateLimit(String key, long rate, Duration per) {
        return rateLimit(key, rate, per, RateLimitOptions.DEFAULT);
    }

    /**
     * Takes tokens from the bucket at this key, which gains {@code rate} tokens in each period. The node decides by the
     * cluster's clock. A missing key is a full bucket, and a refusal is a result, not an exception.
     *
     * @throws RejectedException with the code {@code not_a_rate_limit} if the key holds something else
     */
    RateLimitDecision rateLimit(String key, long rate, Duration per, RateLimitOptions options);

    /** Deletes a key, and returns its value as text; see {@link #take(String, Class)}. */
    default Optional<String> take(String key) {
        return take(key, String.class);
    }

    /**
     * Atomically deletes a key and returns its value. If several callers take the same key, exactly one gets the value.
     * The key is deleted even if its value cannot be converted to the given type; conversion to {@code Value.class}
     * never fails.
     */
    <T> Optional<T> take(String key, Class<T> type);

    /** Runs a function once per key, and keeps its result for a day; see {@link #once(String, Class, Supplier, OnceOptions)}. */
    default <T> T once(String key, Class<T> type, Supplier<T> function) {
        return once(key, type, function, OnceOptions.DEFAULT);
    }

    /**
     * Runs a function once per key, and gives every caller its stored result, which may be null. A caller that arrives
     * while the function runs waits for it. If the runner dies or stalls, the next caller runs the function again after
     * the lease, so pass the key on to the system that has the side effect.
     *
     * @param function runs on the calling thread. Its exception is rethrown, and frees the key. But after a
     *     {@link LockLostException}, also as a cause or suppressed, the function never runs again
     * @throws InProgressException if another caller's function is still running when the wait ends
     * @throws FingerprintMismatchException if the key was first used with another {@link OnceOptions#fingerprint}
     * @throws ResultNotStoredException if the function has run, but its result could not be stored or read
     * @throws RejectedException with the code {@code not_an_idempotency_key} if the key holds some other value
     */
    default <T> T once(String key, Class<T> type, Supplier<T> function, OnceOptions options) {
        throw new UnsupportedOperationException("This client does not support once()");
    }

    /**
     * Like {@link #once(String, Class, Supplier)}, for a generic type such as {@code List<Item>}. It is no overload, because
     * a mock's {@code once(any(), any(), any())} would then not compile.
     */
    default <T> T onceAs(String key, TypeRef<T> type, Supplier<T> function) {
        return onceAs(key, type, function, OnceOptions.DEFAULT);
    }

    /** Like {@link #once(String, Class, Supplier, OnceOptions)}, for a generic type such as {@code List<Item>}. */
    default <T> T onceAs(String key, TypeRef<T> type, Supplier<T> function, OnceOptions options) {
        throw new UnsupportedOperationException("This client does not support onceAs()");
    }

    /**
     * Sends any number of operations together, which is much faster than sending them one by one. A batch is not a
     * transaction: each operation succeeds or fails individually. Operations on the same key are applied in order.
     *
     * @return an outcome for each operation, in the same order
     */
    List<Outcome> batch(List<Operation> operations);

    /**
     * Returns the keys with the given prefix, in UTF-8 byte order. The stream fetches them lazily, and need not be
     * closed. A key that exists throughout appears exactly once, even if a node fails. The account must be able to
     * read all of them; see {@link ListOptions#readableOnly}.
     */
    Stream<String> keys(String prefix);

    /** Like {@link #keys}, but includes the values. */
    Stream<Entry> entries(String prefix);

    /** Lists one page of keys. */
    Page list(ListOptions options);

    /** Counts the keys with the given prefix. Counting a million keys takes a few seconds. */
    long count(String prefix);

    /**
     * Notifies the listener of changes to the keys with the given prefix; see {@link #watch(WatchOptions, Consumer)}.
     */
    default Watch watch(String prefix, Consumer<WatchEvent> listener) {
        return watch(WatchOptions.prefix(prefix), listener);
    }

    /**
     * Notifies the listener of changes, switching nodes if one fails. Returns once the listener has received the first
     * {@code SYNCED}, so it is notified of all later changes.
     */
    Watch watch(WatchOptions options, Consumer<WatchEvent> listener);

    /** Keeps a local copy of the keys with the given prefix. Returns once the copy is fully loaded. */
    default Mirror mirror(String prefix) {
        return mirror(WatchOptions.prefix(prefix));
    }

    /** Like {@link #mirror(String)}, with options. They must not set {@code since}. */
    Mirror mirror(WatchOptions options);

    /** Acquires a lock with the {@link LockOptions#DEFAULT default options}, which wait for 10 seconds. */
    default FencedLock lock(String name) {
        return lock(name, LockOptions.DEFAULT);
    }

    /**
     * Acquires a lock, which is stored in the key {@code lock:NAME}. Close it to release it.
     *
     * @throws LockHeldException if the lock is still held when the wait ends
     */
    FencedLock lock(String name, LockOptions options);

    /** Acquires a lock if it is free, or returns empty if it is held. */
    default Optional<FencedLock> tryLock(String name) {
        return tryLock(name, LockOptions.DEFAULT);
    }

    /** Like {@link #tryLock(String)}, but waits if the options set {@link LockOptions#maxWait}. */
    Optional<FencedLock> tryLock(String name, LockOptions options);

    /** Attaches a lock with the default options; see {@link #attachLock(String, String, LockOptions)}. */
    default Optional<FencedLock> attachLock(String name, String secret) {
        return attachLock(name, secret, LockOptions.DEFAULT);
    }

    /**
     * Becomes the holder of a lock that {@link FencedLock#detach} has left, with a higher fencing token. The options
     * replace those of the former holder, and {@link LockOptions#maxWait} limits only the wait through an outage.
     *
     * @return empty if the secret is wrong, was used or has expired
     */
    Optional<FencedLock> attachLock(String name, String secret, LockOptions options);

    /** Campaigns with the default options; see {@link #campaign(String, LockOptions, LeaderListener)}. */
    default Candidate campaign(String name, LeaderListener listener) {
        return campaign(name, LockOptions.DEFAULT, listener);
    }

    /**
     * Campaigns for leadership in the background, and again whenever it is lost. The leader is the holder of the lock
     * with the given name. Failures are logged and retried.
     *
     * @param options the lock options, of which only the lease, margin and holder apply
     */
    Candidate campaign(String name, LockOptions options, LeaderListener listener);

    /**
     * Returns the {@link LockOptions#holder holder} of the current leader, or empty if there is none. A leader that has
     * died is still reported until its lock is free.
     */
    Optional<String> leader(String name);

    /**
     * Notifies the listener of the current {@link #leader leader}, and then of each change. A short term may be missed.
     */
    Watch watchLeader(String name, Consumer<Optional<String>> listener);

    /**
     * Returns the health of the first node that is ready.
     *
     * @throws UnavailableException if no node is ready
     * @throws RejectedException if the node requires an account and the client has no valid credentials
     */
    Health health();

    /** Returns a non-blocking view of this client, which shares its connections. */
    AsyncKvorum async();

    /**
     * Closes watches and candidates, waits up to the timeout for requests in flight, and stops all threads. Any lock
     * that is still open is lost, and becomes free once its lease and margin have expired. Closing again has no effect.
     */
    @Override
    void close();
}
