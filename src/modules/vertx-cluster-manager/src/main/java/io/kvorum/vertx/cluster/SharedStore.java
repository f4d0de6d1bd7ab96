package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BiConsumer;

/** The keys of one Vert.x cluster. Called on the member's event loop, and answers there. */
interface SharedStore {
    /** How long a key outlasts its last {@link #put}. */
    Duration TTL = Duration.ofMinutes(15);

    /** Keys with this prefix are locks, which the members share with Kvorum's other clients. */
    String LOCK_PREFIX = "lock:";

    /** Both are null if the key has no value. */
    record Read(JsonObject value, String etag) {
        static final Read ABSENT = new Read(null, null);
    }

    /**
     * An acknowledged write.
     *
     * @param etag null if the value has expired already
     * @param timestamp greater than that of every earlier write of the key
     */
    record Written(String etag, long timestamp) {}

    /** Sees every write that was acknowledged before the call. */
    Future<Read> get(String key);

    /** Also never returns an older value than an earlier read. */
    Future<Read> getLinearizable(String key);

    Future<Void> put(String key, JsonObject value);

    Future<Void> delete(String key);

    /** Yields whether the key still had the ETag. A null ETag expects no value. The new value has no TTL. */
    default Future<Boolean> compareAndSet(String key, String etag, JsonObject value) {
        return compareAndSet(key, etag, value, null).map(Objects::nonNull);
    }

    /** Yields null if the key no longer had the ETag. */
    Future<Written> compareAndSet(String key, String etag, JsonObject value, Duration ttl);

    Future<Boolean> compareAndDelete(String key, String etag);

    /**
     * Reports the values under a prefix and their changes, with null for a removal. Reports may be late or missing.
     *
     * @return ends the watch
     */
    Runnable watch(String prefix, BiConsumer<String, JsonObject> listener);

    /** Whether a call failed because the store did not answer, or could not serve it just then. */
    boolean isTransient(Throwable failure);

    /** Whether a failure will stay until somebody changes a setting, as with a missing permission. */
    boolean isPermanent(Throwable failure);
}
