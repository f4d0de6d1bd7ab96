package io.kvorum.recipe;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks pending session writes. Vert.x Web responds without waiting for a write, so the browser's next request may overtake it. All stores
 * of a Vert.x instance share this object, because that request may reach another instance of a verticle. Thread-safe.
 */
final class SessionWrites implements Shareable {
    private record NewId(String oldId, String id) {}

    /** For each key, a future that completes when its last write has ended. */
    private final Map<String, Future<Void>> writing = new ConcurrentHashMap<>();

    /** For the key of a new id: succeeds when its write has been added, or will not come. */
    private final Map<String, Future<Void>> expected = new ConcurrentHashMap<>();

    /** Sessions that have a new id and were not put since. Weak, because Vert.x Web puts none when the request fails. */
    private final Map<KvSession, NewId> regenerated = new WeakHashMap<>();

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

    /** Notes a write that will have been added when the future succeeds. */
    void expect(String key, Future<Void> added) {
        expected.put(key, added);
        added.onComplete(any -> expected.remove(key, added));
    }

    /** Succeeds when the key's pending and expected writes have ended. */
    Future<Void> ended(String key) {
        return expected.getOrDefault(key, Future.succeededFuture())
                .compose(added -> writing.getOrDefault(key, Future.succeededFuture()));
    }

    synchronized void regenerated(KvSession session) {
        regenerated.put(session, new NewId(session.oldId(), session.id()));
    }

    synchronized void forgetNewId(KvSession session) {
        regenerated.remove(session);
    }

    /** The ids that are about to replace this one. There are two when somebody sends a login twice. */
    synchronized List<String> successors(String id) {
        return regenerated.values().stream()
                .filter(change -> id.equals(change.oldId()))
                .map(NewId::id)
                .toList();
    }
}
