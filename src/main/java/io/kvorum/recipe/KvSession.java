package io.kvorum.recipe;

import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.auth.prng.VertxContextPRNG;
import io.vertx.ext.web.Session;
import io.vertx.ext.web.sstore.AbstractSession;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/** A session and its stored form: the timeout, then the data as Vert.x Web writes it. */
final class KvSession extends AbstractSession {
    private static final String TYPE = "application/vnd.kvorum.session";
    private static final long LONGEST_TTL_MILLIS = TimeUnit.DAYS.toMillis(36_500);

    /** A snapshot of a session. It includes the id, because a login changes that. */
    record State(String id, Value value) {}

    private final SessionWrites writes;

    /** The last state known to be stored in the cluster; null for a new session. */
    private volatile State stored;

    /** The state that needs no write, because it is stored or being stored; null if the next put must write. */
    private volatile State clean;

    KvSession(VertxContextPRNG random, SessionWrites writes, long timeout, int idLength) {
        super(random, timeout, idLength);
        this.writes = writes;
    }

    /** @param expires null when it is not known */
    KvSession(VertxContextPRNG random, SessionWrites writes, State state, Instant expires) {
        super(random);
        this.writes = writes;
        if (!TYPE.equals(state.value().contentType())) {
            throw new IllegalArgumentException("The value does not have the content type " + TYPE);
        }
        Buffer buffer = Buffer.buffer(state.value().bytes());
        setId(state.id());
        setTimeout(buffer.getLong(0));
        readDataFromBuffer(Long.BYTES, buffer);
        if (expires == null) {
            setAccessed();
        } else {
            setLastAccessed(expires.minus(ttl()).toEpochMilli());
        }
        stored = state;
        // Serialize again, because deserializing may have reordered the data.
        clean = state();
    }

    @Override
    public Session regenerateId() {
        super.regenerateId();
        writes.regenerated(this);
        return this;
    }

    Duration ttl() {
        return Duration.ofMillis(Math.min(timeout(), LONGEST_TTL_MILLIS));
    }

    /** Serializes the session. Call this only once per put, because Vert.x Web forgets a newly logged-in user after serializing it. */
    State state() {
        Buffer buffer = Buffer.buffer().appendLong(timeout());
        writeDataToBuffer(buffer);
        return new State(id(), new Value(buffer.getBytes(), TYPE));
    }

    /** Notes that this state is being put, and returns whether it differs from the one before. */
    boolean changeTo(State state) {
        boolean changed = !state.equals(clean);
        clean = state;
        return changed;
    }

    void markDirty() {
        clean = null;
    }

    void markStored(State state) {
        stored = state;
    }

    /** The value last known to be stored under the id; null if the id is new. */
    Value storedUnder(String id) {
        State known = stored;
        return known != null && known.id().equals(id) ? known.value() : null;
    }
}
