package io.kvorum.recipe;

import io.kvorum.client.ConditionFailedException;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.client.SiblingView;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.failure.FailureCode;
import io.kvorum.port.Clock;
import io.kvorum.runtime.PlainJson;
import io.kvorum.runtime.SystemClock;
import io.kvorum.text.Sha256;
import io.kvorum.version.Value;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.prng.VertxContextPRNG;
import io.vertx.ext.web.Session;
import io.vertx.ext.web.sstore.SessionStore;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Vert.x Web session store that keeps each session in a key that expires with the session. This class is thread-safe.
 *
 * <p>A session is saved by compare-and-set, so a save undoes neither a logout nor another request's change. A cluster that keeps
 * siblings has no conditional writes. There a logout still wins, but of two saves within a few milliseconds the later one counts.
 *
 * <ul>
 *   <li>A server waits for its own pending write of a session, even after {@code regenerateId()}.
 *   <li>A request that changes nothing only extends the TTL, at most once a second.
 *   <li>If two requests change a session, the second fails to save.
 *   <li>After {@code regenerateId()}, the request stores its own copy as a new session, so a login may be sent twice.
 *   <li>If the outcome of a save stays unknown, the save fails unless a read shows that it was applied.
 *   <li>An unknown cookie delays its request by a second, in case another server is still saving. Disable this with
 *       {@code store.init(vertx, JsonObject.of("retryTimeout", 0))}.
 * </ul>
 */
public final class KvSessionStore implements SessionStore {
    private static final Logger LOG = LoggerFactory.getLogger(KvSessionStore.class);

    /** Each lost attempt is another request that has extended the TTL, which changes the ETag too. */
    private static final int MAX_ATTEMPTS = 20;

    private static final Clock CLOCK = new SystemClock();

    private final Vertx vertx;
    private final KvClient client;
    private final Namespace namespace;
    private final VertxContextPRNG random;
    private final Confinement confinement;
    private final SessionWrites writes;

    private volatile long retryTimeout = 1000;

    private KvSessionStore(Vertx vertx, KvClient client, String name) {
        this.vertx = vertx;
        this.client = Objects.requireNonNull(client, "client");
        this.namespace = new Namespace(client, "sessions", name);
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
        String key = key(id);
        return afterWrites(key, () -> client.get(key)).map(read -> session(id, read));
    }

    private Session session(String id, GetResult read) {
        Value value = newest(read);
        if (value == null) {
            return null;
        }
        try {
            KvSession session = new KvSession(random, writes, new KvSession.State(id, value), read.expires());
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

    /** The newest value, or null if the session has ended. Among siblings a delete wins, because it is a logout. */
    private static Value newest(GetResult read) {
        return !read.found() || read.siblings().stream().anyMatch(SiblingView::tombstone)
                ? null
                : Collections.max(read.siblings(), Comparator.comparing(SiblingView::timestamp))
                        .value();
    }

    /**
     * Stores a modified session, or only extends the expiry of an unmodified one.
     *
     * @return a future that fails if the session was modified, and another request has changed or destroyed it since it
     *     was read
     */
    @Override
    public Future<Void> put(Session session) {
        return session instanceof KvSession ours
                ? Future.succeededFuture(ours).compose(this::save)
                : Future.failedFuture(new IllegalArgumentException(
                        "The session belongs to another store; create it with this store's createSession()"));
    }

    private Future<Void> save(KvSession session) {
        writes.forgetNewId(session);
        KvSession.State state = session.state();
        String key = key(state.id());
        if (!session.changeTo(state)) {
            return afterWrites(
                    key,
                    () -> session.wasJustExtended(CLOCK.wallMillis())
                            ? Future.succeededFuture()
                            : prolong(key, session.ttl()));
        }
        return write(key, () -> Retries.whileUnapplied(() -> store(key, session, state, MAX_ATTEMPTS)))
                .andThen(written -> {
                    if (written.failed()) {
                        session.markDirty();
                    }
                });
    }

    /** Extends only the TTL. Unlike a put, this cannot undo a concurrent request's change or logout. */
    private Future<Void> prolong(String key, Duration ttl) {
        return client.expire(key, ttl)
                .<Void>mapEmpty()
                .recover(failure ->
                        is(failure, FailureCode.NOT_FOUND) ? Future.succeededFuture() : Future.failedFuture(failure));
    }

    private static boolean is(Throwable failure, FailureCode code) {
        return failure instanceof KvClientException refusal && refusal.code().equals(Optional.of(code));
    }

    private Future<Void> store(String key, KvSession session, KvSession.State state, int attemptsLeft) {
        return client.get(key).compose(read -> {
            Value found = newest(read);
            if (!session.mayReplace(state.id(), found)) {
                throw new IllegalStateException("The session was not stored, because "
                        + (found == null ? "it has expired or been destroyed" : "another request has changed it")
                        + " since it was read");
            }
            return replace(read, state.value(), session.ttl())
                    .recover(failure -> confirm(key, session, state, failure))
                    .map(written -> {
                        session.markStored(state);
                        return (Void) null;
                    })
                    .recover(failure -> failure instanceof ConditionFailedException && attemptsLeft > 1
                            ? store(key, session, state, attemptsLeft - 1)
                            : Future.failedFuture(failure));
        });
    }

    /** Replaces only what was read, unless the cluster keeps siblings. */
    private Future<Void> replace(GetResult read, Value value, Duration ttl) {
        PutOptions expiring = PutOptions.DEFAULT.ttl(ttl);
        Supplier<Future<PutResult>> plainly = () -> client.put(read.key(), value, expiring.context(read.context()));
        if (read.siblings().size() > 1) {
            return plainly.get().mapEmpty();
        }
        return client.put(read.key(), value, read.found() ? expiring.ifMatch(read.etag()) : expiring.ifAbsent())
                .recover(failure -> is(failure, FailureCode.NEEDS_LWW) ? plainly.get() : Future.failedFuture(failure))
                .mapEmpty();
    }

    /**
     * Succeeds if a put of unknown outcome was applied. Only the client can repeat it safely: a second put would report success while
     * the first is still under way, and could restore the session after a logout.
     */
    private Future<Void> confirm(String key, KvSession session, KvSession.State state, Throwable failure) {
        if (!(failure instanceof UnknownOutcomeException)) {
            return Future.failedFuture(failure);
        }
        session.markUnconfirmed(state);
        return client.get(key)
                .transform(read -> read.succeeded() && state.value().equals(newest(read.result()))
                        ? Future.succeededFuture()
                        : Future.failedFuture(failure));
    }

    @Override
    public Future<Void> delete(String id) {
        String key = key(id);
        Future<Void> deleted =
                write(key, () -> Retries.of(() -> client.delete(key)).mapEmpty());
        for (String newId : writes.successors(id)) {
            // Vert.x Web responds now, but puts the new id only in its handler for this delete. A task on its context
            // runs after that handler.
            Context caller = vertx.getOrCreateContext();
            writes.expect(
                    key(newId), Future.future(put -> deleted.onComplete(any -> caller.runOnContext(put::complete))));
        }
        return deleted;
    }

    @Override
    public Future<Void> clear() {
        return namespace.clear();
    }

    @Override
    public Future<Integer> size() {
        return namespace.size();
    }

    @Override
    public void close() {
        // The client belongs to the caller, and the store holds nothing else.
    }

    private Future<Void> write(String key, Supplier<Future<Void>> request) {
        Promise<Void> ended = Promise.promise();
        Future<Void> before = writes.add(key, ended.future());
        // Ends on the store's own context, because that of the caller may be a worker that blocks.
        return confinement.run(() -> before.compose(now -> request.get()).andThen(any -> ended.complete()));
    }

    private <T> Future<T> afterWrites(String key, Supplier<Future<T>> request) {
        Future<Void> before = writes.ended(key);
        return confinement.run(() -> before.compose(now -> Retries.of(request)));
    }

    /**
     * Hashes the session id, which is as sensitive as a password, because keys appear in listings, logs and backups. Hashing also turns any
     * cookie into a valid key.
     */
    private String key(String id) {
        return namespace.key(Sha256.hex(id));
    }
}
