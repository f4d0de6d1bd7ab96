package io.kvorum.recipe;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks pending session writes. Vert.x Web responds without waiting for a write, so the browser's next request may overtake it. All stores
 * of a Vert.x instance share this object, because that request may reach another instance of a verticle. Thread-safe.
 */
final class SessionWrites implements Shareable {
    /** For each key, a future that completes when its last write has ended. */
    private final Map<String, Future<Void>> writing = new ConcurrentHashMap<>();

    /** The old id of each session that has a new one and was not flushed since. Weak, because a request that fails flushes nothing. */
    private final Map<KvSession, String> regenerated = new WeakHashMap<>();

    private SessionWrites() {}

    static SessionWrites of(Vertx vertx) {
        return PerVertx.get(vertx, SessionWrites.class, SessionWrites::new);
    }

    /**
     * Registers a write, and returns a future for the end of the key's previous write.
     *
     * @param ended succeeds even if the write fails
     */
    Future<Void> add(String key, Future<Void> ended) {
        Future<Void> before = writing.put(key, ended);
        ended.onComplete(any -> writing.remove(key, ended));
        return before == null ? Future.succeededFuture() : before;
    }

    /** Succeeds when the key's pending writes have ended. */
    Future<Void> ended(String key) {
        return writing.getOrDefault(key, Future.succeededFuture());
    }

    synchronized void regenerated(KvSession session) {
        regenerated.put(session, session.oldId());
    }

    synchronized void forgetNewId(KvSession session) {
        regenerated.remove(session);
    }

    /**
     * The session that is leaving this id, or null for a logout. Vert.x Web deletes the id in both cases, and passes the session's own
     * string. So only its identity tells a change of id from another request's logout.
     */
    @SuppressWarnings("ReferenceEquality")
    synchronized KvSession leaving(String id) {
        return regenerated.entrySet().stream()
                .filter(change -> change.getValue() == id)
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(null);
    }
}
