package io.kvorum.client;

import io.kvorum.client.protocol.Requests;
import io.kvorum.client.transport.HttpTransport;
import io.kvorum.client.update.Update;
import io.kvorum.config.Libraries;
import io.kvorum.runtime.ApplicationJson;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * An asynchronous client that reads and writes keys. Methods may be called from any thread. Each future completes
 * within the request's timeout, on the caller's Vert.x context or, if there is none, on an event loop.
 *
 * <p>Futures fail with a {@link KvClientException}. A key is 1 to 1024 bytes of UTF-8 and may contain any character; a
 * key that UTF-8 cannot encode fails with {@link RejectedException}. Reading a missing key is not a failure; see
 * {@link GetResult#found()}.
 */
public interface KvClient {
    /** Creates an HTTP client for the endpoints in the given options. Close it to release its connections. */
    static KvClient http(Vertx vertx, KvClientOptions options) {
        Libraries.requireForClient();
        return new HttpKvClient(new HttpTransport(vertx, options));
    }

    /**
     * Creates an HTTP client for an application that does not use Vert.x. No node is contacted before the first
     * request. Close the connection to stop its threads.
     */
    static KvConnection connect(KvClientOptions options) {
        Libraries.requireForClient();
        return new KvConnection(options);
    }

    /** Creates an event bus client for the given node in the same Vert.x instance, with a timeout of 5 seconds. */
    static KvClient eventBus(Vertx vertx, String nodeId) {
        return eventBus(vertx, nodeId, KvClientOptions.DEFAULT_TIMEOUT);
    }

    /**
     * Creates an event bus client for the given node in the same Vert.x instance.
     *
     * @param timeout the timeout for requests that do not set their own
     */
    static KvClient eventBus(Vertx vertx, String nodeId, Duration timeout) {
        Libraries.requireForClient();
        return new EventBusKvClient(vertx, nodeId, timeout);
    }

    /** Reads a key with the node's default quorum. */
    default Future<GetResult> get(String key) {
        return get(key, GetOptions.DEFAULT);
    }

    /** Reads a key. With {@link GetOptions#waitForChange} set, the read first waits for a change. */
    Future<GetResult> get(String key, GetOptions options);

    /**
     * Writes text with the node's default quorum.
     *
     * @throws IllegalArgumentException if the text has an unpaired surrogate, which UTF-8 cannot encode
     */
    default Future<PutResult> put(String key, String text) {
        return put(key, Value.text(text), PutOptions.DEFAULT);
    }

    /** Writes a JSON document with the node's default quorum. */
    default Future<PutResult> put(String key, JsonObject document) {
        return put(key, Value.json(ApplicationJson.text(document)), PutOptions.DEFAULT);
    }

    /** Writes bytes with the node's default quorum. */
    default Future<PutResult> put(String key, Buffer bytes) {
        return put(key, new Value(bytes.getBytes(), Requests.BINARY), PutOptions.DEFAULT);
    }

    /**
     * Writes a value. Bytes that are not text and have no content type are stored as {@code application/octet-stream}.
     */
    Future<PutResult> put(String key, Value value, PutOptions options);

    /** Sets a key's TTL without changing its value; see {@link #expire(String, PutOptions)}. */
    default Future<PutResult> expire(String key, Duration ttl) {
        return expire(key, PutOptions.DEFAULT.ttl(ttl));
    }

    /**
     * Sets or removes a key's expiry without changing its value. If the options have neither {@code ttl} nor
     * {@code expires}, the expiry is removed. Any {@code context} is ignored, and a concurrent write is never
     * overwritten.
     *
     * @return a future that fails with a {@link RejectedException} with code {@code not_found} if the key has no value
     */
    default Future<PutResult> expire(String key, PutOptions options) {
        return Future.failedFuture(new UnsupportedOperationException("This client does not support expire()"));
    }

    /** Deletes a key with the node's default quorum. Deleting a missing key succeeds. */
    default Future<DeleteResult> delete(String key) {
        return delete(key, DeleteOptions.DEFAULT);
    }

    /** Deletes a key. Deleting a missing key succeeds. */
    Future<DeleteResult> delete(String key, DeleteOptions options);

    /** Adds to a number with the default options; see {@link #add(String, long, AddOptions)}. */
    default Future<AddResult> add(String key, long amount) {
        return add(key, amount, AddOptions.DEFAULT);
    }

    /**
     * Atomically adds to a 64-bit integer, in a single request. A missing key counts as 0.
     *
     * @param amount the amount to add; negative to subtract
     * @return a future that fails with {@link ConditionFailedException} if the sum would be outside {@code min} and
     *     {@code max}, or with a {@link ConflictException} with code {@code not_a_number} or {@code overflow}. After an
     *     {@link UnknownOutcomeException}, the amount was added either once or not at all
     */
    default Future<AddResult> add(String key, long amount, AddOptions options) {
        return Future.failedFuture(new UnsupportedOperationException("This client does not support add()"));
    }

    /** Takes one token from a rate limit whose burst is its rate; see {@link #rateLimit(String, long, Duration, KvRateLimitOptions)}. */
    default Future<RateLimitResult> rateLimit(String key, long rate, Duration per) {
        return rateLimit(key, rate, per, KvRateLimitOptions.DEFAULT);
    }

    /**
     * Takes tokens from the bucket at this key, which gains {@code rate} tokens in each period. The node decides by the
     * cluster's clock. A missing key is a full bucket.
     *
     * @return the decision; a refusal is no failure. The future fails with a {@link ConflictException} with code
     *     {@code not_a_rate_limit} if the key holds something else
     */
    default Future<RateLimitResult> rateLimit(String key, long rate, Duration per, KvRateLimitOptions options) {
        return Future.failedFuture(new UnsupportedOperationException("This client does not support rateLimit()"));
    }

    /** Deletes a key and returns its value, with the default options; see {@link #take(String, DeleteOptions)}. */
    default Future<GetResult> take(String key) {
        return take(key, DeleteOptions.DEFAULT);
    }

    /**
     * Atomically deletes a key and returns its value. If several callers take the same key, exactly one gets the value;
     * for the others, {@link GetResult#found()} is false.
     *
     * @return the deleted value. After an {@link UnknownOutcomeException}, the value may have been deleted without
     *     anyone receiving it
     */
    default Future<GetResult> take(String key, DeleteOptions options) {
        return Future.failedFuture(new UnsupportedOperationException("This client does not support take()"));
    }

    /** Writes text only if the key has no value; see {@link #putIfAbsent(String, Value)}. */
    default Future<PutResult> putIfAbsent(String key, String text) {
        return putIfAbsent(key, Value.text(text));
    }

    /**
     * Writes only if the key has no value. If several callers try at once, at most one succeeds.
     *
     * @return a future that fails with {@link ConditionFailedException} if the key has a value
     */
    default Future<PutResult> putIfAbsent(String key, Value value) {
        return put(key, value, PutOptions.DEFAULT.ifAbsent());
    }

    /** Writes text only if the value is unchanged; see {@link #replace(String, String, Value)}. */
    default Future<PutResult> replace(String key, String etag, String text) {
        return replace(key, etag, Value.text(text));
    }

    /**
     * Writes only if the value still has the given ETag.
     *
     * @return a future that fails with {@link ConditionFailedException} if the key has a different value or none
     * @throws IllegalArgumentException if the ETag is null, empty or malformed
     */
    default Future<PutResult> replace(String key, String etag, Value value) {
        return put(key, value, PutOptions.DEFAULT.ifMatch(etag));
    }

    /**
     * Deletes only if the value still has the given ETag.
     *
     * @return a future that fails with {@link ConditionFailedException} if the key has a different value or none
     * @throws IllegalArgumentException if the ETag is null, empty or malformed
     */
    default Future<DeleteResult> remove(String key, String etag) {
        return delete(key, DeleteOptions.DEFAULT.ifMatch(etag));
    }

    /** Changes a value atomically with the default options; see {@link #update(String, UnaryOperator, PutOptions)}. */
    default Future<Value> update(String key, UnaryOperator<Value> change) {
        return update(key, change, PutOptions.DEFAULT);
    }

    /**
     * Changes a value atomically. Reads the value, applies the function, and writes the result unless the key has
     * changed in the meantime. An attempt is retried after a short random pause, but only if it was not applied, so the
     * change takes effect at most once.
     *
     * <p>This client's updates of the same key run one at a time. An update fails with {@link UnavailableException} if
     * 10,000 others are already waiting, or if its timeout elapses before its first attempt.
     *
     * @param change receives the current value, or null if there is none. It returns the new value, null to delete the
     *     key, or the same instance to write nothing. It may be called several times and must not block
     * @param options the write options. Without {@code ttl} or {@code expires}, the value keeps its expiry. No attempt
     *     starts after {@code timeout}, but one in progress is completed
     * @return the resulting value, or null if there is none. The future fails with the exception thrown by the
     *     function, or with the failure of the last attempt. A failed change may have been applied only after an
     *     {@link UnknownOutcomeException}
     * @throws IllegalArgumentException if the options have a condition
     */
    default Future<Value> update(String key, UnaryOperator<Value> change, PutOptions options) {
        return updateAsync(key, before -> Future.succeededFuture(change.apply(before)), options);
    }

    /** Like {@link #update(String, UnaryOperator, PutOptions)}, but with a function that returns a future. */
    default Future<Value> updateAsync(String key, Function<Value, Future<Value>> change, PutOptions options) {
        return new Update(this, Update.Turns.NONE, KvClientOptions.DEFAULT_TIMEOUT, key, change, options).run();
    }

    /**
     * Sends many requests together, which is much faster than sending them one by one. The list may be of any size, and
     * is split into several messages if necessary. Requests for the same key are applied in order.
     *
     * @return the outcomes, in request order. Requests fail individually; the future itself does not fail
     */
    default Future<List<BatchOutcome>> batch(List<BatchRequest> requests) {
        return new Batches(null, this, KvClientOptions.DEFAULT_TIMEOUT, requests).run();
    }

    /**
     * Lists one page of keys. While the nodes report that they are unavailable, the request is retried until the
     * timeout, because a node's first list can take a few seconds. Fails with a {@link RejectedException} if the account may
     * read only some of the keys with the prefix.
     */
    default Future<KeyPage> list(ListOptions options) {
        return Future.failedFuture(new UnsupportedOperationException("This client does not support listing keys"));
    }

    /** Like {@link #list}, but omits the keys that the account may not read. Such a page is marked {@link KeyPage#partial()}. */
    default Future<KeyPage> listReadable(ListOptions options) {
        return list(options);
    }

    /** Like {@link #stream}, but omits the keys that the account may not read. */
    default KeyStream streamReadable(ListOptions options) {
        return stream(options);
    }

    /**
     * Streams keys, fetching page after page until the end of the list or the limit in the options.
     *
     * @throws UnsupportedOperationException if this client does not support listing keys
     */
    default KeyStream stream(ListOptions options) {
        throw new UnsupportedOperationException("This client does not support listing keys");
    }

    /**
     * Counts the keys with the given prefix, or all keys if it is empty. The time grows with the number of keys, to a
     * few seconds for a million, and may exceed the client's timeout. Fails if the account may read only some of those keys.
     */
    default Future<Long> count(String prefix) {
        return Future.failedFuture(new UnsupportedOperationException("This client does not support counting keys"));
    }

    /** Watches the keys with the given prefix for future changes, without their values. */
    default WatchStream watch(String prefix) {
        return watch(WatchOptions.ofPrefix(prefix));
    }

    /**
     * Watches a prefix or a single key. Watches do not use the connections of other requests.
     *
     * @throws UnsupportedOperationException if this client does not support watches
     */
    default WatchStream watch(WatchOptions options) {
        throw new UnsupportedOperationException("This client does not support watches");
    }

    /** Mirrors the keys with the given prefix, including their values; see {@link #mirror(WatchOptions)}. */
    default KvMirror mirror(String prefix) {
        return mirror(WatchOptions.ofPrefix(prefix).values(true));
    }

    /**
     * Keeps a local copy of keys until the mirror is closed. The mirror starts empty, so wait for
     * {@link KvMirror#ready()}.
     *
     * @param options the keys to mirror; {@code state} is always enabled
     * @throws IllegalArgumentException if the options set {@code since}
     */
    default KvMirror mirror(WatchOptions options) {
        return KvMirror.of(watch(KvMirror.watchOf(options)));
    }

    /**
     * Like {@link #mirror(WatchOptions)}, but survives an outage at its start. After the timeout, by default the client's,
     * the mirror is then ready but not current, and fills when the cluster is back.
     *
     * @throws UnsupportedOperationException if this client does not support optional mirrors
     */
    default KvMirror optionalMirror(WatchOptions options) {
        throw new UnsupportedOperationException("This client does not support optional mirrors");
    }

    /** Releases the client's resources. Requests in flight fail, and watches end. Closing again has no effect. */
    Future<Void> close();
}
