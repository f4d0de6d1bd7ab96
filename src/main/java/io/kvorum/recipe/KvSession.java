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

    /** A session at one moment. A login gives the same session another id. */
    record State(String id, Value value) {}

    private final SessionWrites writes;

    /** What the cluster is known to have held; null for a new session. */
    private volatile State stored;

    /** What needs no write, because it is stored or on its way; null when the next put must write. */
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
        // Written anew, because the same data may come in another order once it has been read.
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

    /** To be called once for each put: Vert.x Web forgets a user who has just logged in when it has written that user. */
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

    /** What this session has seen under the id; null when the id is new. */
    Value storedUnder(String id) {
        State known = stored;
        return known != null && known.id().equals(id) ? known.value() : null;
    }
}
