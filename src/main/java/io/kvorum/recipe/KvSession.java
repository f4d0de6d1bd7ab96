package io.kvorum.recipe;

import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.auth.prng.VertxContextPRNG;
import io.vertx.ext.web.Session;
import io.vertx.ext.web.sstore.AbstractSession;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A session and its stored form: the timeout, then the data as Vert.x Web writes it. */
final class KvSession extends AbstractSession {
    private static final String TYPE = "application/vnd.kvorum.session";
    private static final long LONGEST_TTL_MILLIS = TimeUnit.DAYS.toMillis(36_500);
    private static final long LONGEST_PAUSE_MILLIS = 1000;

    /** A snapshot of a session. It includes the id, because a login changes that. */
    record State(String id, Value value) {}

    private final SessionWrites writes;

    /** The last state known to be stored in the cluster; null for a new session. */
    private volatile State stored;

    /** The last state whose put had an unknown outcome, or null. */
    private volatile State unconfirmed;

    /** When the TTL was last set, by the nodes' clocks and as of the read; 0 if that is not known. */
    private volatile long extendedMillis;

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
            extendedMillis = expires.minus(ttl()).toEpochMilli();
            setLastAccessed(extendedMillis);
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

    /**
     * Whether extending the TTL would gain less than a second, and less than 1% of the timeout. Each extension changes the ETag, so
     * a stream of them would let no save through.
     */
    boolean wasJustExtended(long nowMillis) {
        return Math.abs(nowMillis - extendedMillis) < Math.min(LONGEST_PAUSE_MILLIS, timeout() / 100);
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
        unconfirmed = null;
    }

    void markUnconfirmed(State state) {
        unconfirmed = state;
    }

    /** Whether this copy has read or written the value found under the id. A new id has no value, which is null. */
    boolean mayReplace(String id, Value found) {
        State known = stored;
        return Objects.equals(found, known != null && known.id().equals(id) ? known.value() : null)
                || new State(id, found).equals(unconfirmed);
    }
}
