package io.kvorum.recipe;

import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Clock;
import io.kvorum.runtime.PlainJson;
import io.kvorum.runtime.SystemClock;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.prng.VertxContextPRNG;
import io.vertx.ext.web.Session;
import io.vertx.ext.web.sstore.SessionStore;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Vert.x Web session store that keeps each session in a key that expires with the session. This class is thread-safe.
 *
 * <p>A save applies the request's own changes by compare-and-set, so it undoes neither a logout nor a change of another item. A cluster that
 * keeps siblings has no conditional writes. There a logout still ends its id, but of two saves within a few milliseconds the later one
 * counts.
 *
 * <ul>
 *   <li>A server waits for its own pending write of a session, even after {@code regenerateId()}.
 *   <li>A request that changes nothing only extends the TTL, at most once a second.
 *   <li>If two requests change the same item, the last save wins.
 *   <li>A login may be sent twice. After a logout, {@code regenerateId()} keeps only the new values that its request has put.
 *   <li>If the outcome of a save stays unknown, the save fails unless a read shows that it was applied.
 *   <li>An unknown cookie delays its request by a second, in case another server is still saving. Disable this with
 *       {@code store.init(vertx, JsonObject.of("retryTimeout", 0))}.
 * </ul>
 */
public final class KvSessionStore implements SessionStore {
    private static final Logger LOG = LoggerFactory.getLogger(KvSessionStore.class);

    private static final Clock CLOCK = new SystemClock();

    private final KvClient client;
    private final Namespace namespace;
    private final KvSessionKeys keys;
    private final VertxContextPRNG random;
    private final Confinement confinement;
    private final SessionWrites writes;

    private volatile long retryTimeout = 1000;

    private KvSessionStore(Vertx vertx, KvClient client, String name) {
        this.client = Objects.requireNonNull(client, "client");
        this.namespace = new Namespace(client, "sessions", name);
        this.keys = new KvSessionKeys(namespace);
        this.random = VertxContextPRNG.current(vertx);
        this.confinement = new Confinement(vertx);
        this.writes = SessionWrites.of(vertx);
    }

    /**
     * Creates a store that uses a client of the given Vert.x instance. The caller remains responsible for closing the
     * client.
     *
     * @param name the name of the application. Stores with the same name share their sessions, and therefore their
     *     logins
     */
    public static KvSessionStore create(Vertx vertx, KvClient client, String name) {
        return new KvSessionStore(vertx, client, name);
    }

    /** Reads the {@code retryTimeout} option; see {@link #retryTimeout()}. */
    @Override
    public KvSessionStore init(Vertx vertx, JsonObject options) {
        Long millis = options.getLong("retryTimeout");
        if (millis != null) {
            retryTimeout = millis;
        }
        return this;
    }

    /**
     * Returns how many milliseconds Vert.x Web keeps looking for an unknown session, which another server may still be
     * writing. The default is 1000.
     */
    @Override
    public long retryTimeout() {
        return retryTimeout;
    }

    @Override
    public Session createSession(long timeout) {
        return createSession(timeout, DEFAULT_SESSIONID_LENGTH);
    }

    @Override
    public Session createSession(long timeout, int length) {
        return new KvSession(random, writes, timeout, length);
    }

    @Override
    public Future<Session> get(String id) {
        String key = keys.of(id);
        return afterWrites(key, () -> client.get(key)).map(read -> session(id, read));
    }

    private Session session(String id, GetResult read) {
        Value value = SessionCodec.newest(read);
        if (value == null) {
            return null;
        }
        try {
            KvSession session = new KvSession(random, writes, id, value, read.expires());
            if (read.conflicting()) {
                session.markDirty();
            }
            return session;
        } catch (RuntimeException e) {
            // A failure would lock the browser out for as long as it has the cookie.
            LOG.warn(
                    "The session stored under the key {} cannot be read and is treated as expired. Cause: {}",
                    read.key(),
                    PlainJson.text(e.toString()));
            return null;
        }
    }

    /**
     * Stores a modified session, or only extends the expiry of an unmodified one.
     *
     * @return a future that fails if the session was modified, and has ended since it was read
     */
    @Override
    public Future<Void> put(Session session) {
        return session instanceof KvSession ours
                ? Future.succeededFuture(ours).compose(this::save)
                : Future.failedFuture(new IllegalArgumentException(
                        "The session belongs to another store; create it with this store's createSession()"));
    }

    private Future<Void> save(KvSession session) {
        if (session.isDestroyed()) {
            return logOut(session.id());
        }
        String key = keys.of(session.id());
        String keyBefore = session.latestId().map(keys::of).orElse(key);
        KvSession.Save save = session.beginSave().orElse(null);
        if (save == null) {
            return afterWrites(
                    key,
                    () -> session.wasJustExtended(CLOCK.wallMillis())
                            ? Future.succeededFuture()
                            : prolong(key, session.ttl()));
        }
        return write(Stream.of(keyBefore, key), () -> new KvSessionWriter(client, keys, save, session.ttl())
                .run()
                .andThen(written -> {
                    if (written.succeeded()) {
                        session.markSaved(save, CLOCK.wallMillis());
                    } else {
                        session.markFailed(save);
                    }
                }));
    }

    /** Extends only the TTL. Unlike a put, this cannot undo a concurrent request's change or logout. */
    private Future<Void> prolong(String key, Duration ttl) {
        return client.expire(key, ttl)
                .<Void>mapEmpty()
                .recover(failure -> OnceKey.is(failure, FailureCode.NOT_FOUND)
                        ? Future.succeededFuture()
                        : Future.failedFuture(failure));
    }

    /** Vert.x Web also calls this for the old id of a session that has a new one. That session is then saved at once. */
    @Override
    public Future<Void> delete(String id) {
        KvSession leaving = writes.leaving(id);
        if (leaving == null || leaving.isDestroyed()) {
            return logOut(id);
        }
        // The browser gets the new id whatever happens, so the old one ends even if the save fails.
        return leaving.latestId().isPresent()
                ? put(leaving).recover(failure -> logOut(id).transform(any -> Future.failedFuture(failure)))
                : Future.join(logOut(id), put(leaving)).mapEmpty();
    }

    private Future<Void> logOut(String id) {
        String key = keys.of(id);
        // The marker of an unfinished change of id would hide the logout.
        String marker = keys.marker(KvSessionKeys.hash(id));
        return write(Stream.of(key), () -> Future.join(
                        Retries.of(() -> client.delete(key)), Retries.of(() -> client.get(marker)
                                .compose(read -> read.found() ? client.delete(marker) : Future.succeededFuture())))
                .mapEmpty());
    }

    @Override
    public Future<Void> clear() {
        return namespace.clear();
    }

    @Override
    public Future<Integer> size() {
        return namespace.size().compose(all -> client.count(keys.markerPrefix())
                .map(markers -> (int) Math.max(0, all - markers)));
    }

    @Override
    public void close() {
        // The client belongs to the caller, and the store holds nothing else.
    }

    private Future<Void> write(Stream<String> written, Supplier<Future<Void>> request) {
        Promise<Void> ended = Promise.promise();
        Future<?> before = Future.all(
                written.distinct().map(key -> writes.add(key, ended.future())).toList());
        // Ends on the store's own context, because that of the caller may be a worker that blocks.
        return confinement.run(() -> before.compose(now -> request.get()).andThen(any -> ended.complete()));
    }

    private <T> Future<T> afterWrites(String key, Supplier<Future<T>> request) {
        Future<Void> before = writes.ended(key);
        return confinement.run(() -> before.compose(now -> Retries.of(request)));
    }
}
