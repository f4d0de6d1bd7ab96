package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.function.BiConsumer;

/** The keys of one Vert.x cluster. Called on the member's event loop, and answers there. */
interface Store {
    /** How long a key outlasts its last {@link #put}. */
    Duration TTL = Duration.ofMinutes(15);

    /** Both are null if the key has no value. */
    record Read(JsonObject value, String etag) {}

    /** Sees every write that was acknowledged before the call. */
    Future<Read> get(String key);

    /** Also never returns an older value than an earlier read. */
    Future<Read> getLinearizable(String key);

    Future<Void> put(String key, JsonObject value);

    Future<Void> delete(String key);

    /** Yields whether the key still had the ETag. A null ETag expects no value. The new value has no TTL. */
    Future<Boolean> compareAndSet(String key, String etag, JsonObject value);

    /** Reports the values under a prefix and their changes, with null for a removal. Reports may be late or missing. */
    void watch(String prefix, BiConsumer<String, JsonObject> listener);

    /** Whether a failure will stay until somebody changes a setting, as with a missing permission. */
    boolean isPermanent(Throwable failure);
}
