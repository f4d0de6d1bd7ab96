package io.kvorum.recipe;

import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.auth.prng.VertxContextPRNG;
import io.vertx.ext.web.Session;
import io.vertx.ext.web.sstore.AbstractSession;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** A session as one request sees it, and what that request has yet to save. */
final class KvSession extends AbstractSession {
    /** The item in which Vert.x Web keeps the user. */
    private static final String USER_HOLDER = "__vertx.userHolder";

    private static final long LONGEST_TTL_MILLIS = TimeUnit.DAYS.toMillis(36_500);
    private static final long LONGEST_PAUSE_MILLIS = 1000;

    /** A snapshot of a session. It includes the id, because a login changes that. */
    record State(String id, long timeout, Map<String, Buffer> items) {
        Value value() {
            return SessionCodec.encode(timeout, items);
        }
    }

    /**
     * One put that has something to write.
     *
     * @param base what its changes count from. Valid once the earlier saves of this copy have ended; holds null for a new session
     */
    record Save(AtomicReference<State> base, State state, Set<String> assigned) {}

    private final SessionWrites writes;

    /** The items that were given another object since the last put. */
    private final Set<String> assigned = new HashSet<>();

    /** The last state that this copy has loaded or saved. The cluster may have other requests' changes too. */
    private AtomicReference<State> base = new AtomicReference<>();

    /** The state of the load or the last put; null for a new session. */
    private State latest;

    /** Whether the next put must write even if its state is the latest. */
    private boolean isDirty;

    /** When the TTL was last set, by the nodes' clocks as of the read, or by ours as of a save; 0 if that is not known. */
    private volatile long extendedMillis;

    KvSession(VertxContextPRNG random, SessionWrites writes, long timeout, int idLength) {
        super(random, timeout, idLength);
        this.writes = writes;
    }

    /** @param expires null when it is not known */
    KvSession(VertxContextPRNG random, SessionWrites writes, String id, Value value, Instant expires) {
        super(random);
        this.writes = writes;
        setData(SessionCodec.decode(value));
        setTimeout(SessionCodec.timeout(value));
        // A string of its own, by which SessionWrites recognizes this copy.
        setId(new String(id));
        if (expires == null) {
            setAccessed();
        } else {
            extendedMillis = expires.minus(ttl()).toEpochMilli();
            setLastAccessed(extendedMillis);
        }
        latest = state();
        base.set(latest);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public synchronized Session put(String name, Object object) {
        // The JVM shares these objects, so they do not show where the caller has got them.
        boolean isShared = object instanceof Boolean || object instanceof Number || object instanceof Character;
        if (object != null && (isShared || object != data().get(name))) {
            assigned.add(name);
        }
        return super.put(name, object);
    }

    @Override
    public Session regenerateId() {
        super.regenerateId();
        writes.regenerated(this);
        return this;
    }

    @Override
    public void flushed(boolean skipCrc) {
        super.flushed(skipCrc);
        writes.forgetNewId(this);
    }

    /** Vert.x Web lets a request go on with a destroyed session. It is then a new one. */
    @Override
    public synchronized void destroy() {
        super.destroy();
        base = new AtomicReference<>();
        latest = null;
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

    State state() {
        Map<String, Buffer> items = SessionCodec.encodeItems(isEmpty() ? Map.of() : data());
        Buffer user = items.get(USER_HOLDER);
        // The holder forgets a newly logged-in user once it has been serialized, and the next put would save that.
        if (user != null && !user.equals(SessionCodec.encodeItem(USER_HOLDER, get(USER_HOLDER)))) {
            data().putAll(SessionCodec.decode(SessionCodec.encode(timeout(), Map.of(USER_HOLDER, user))));
        }
        return new State(id(), timeout(), items);
    }

    /** The id of the load or the last put; empty for a new session. */
    synchronized Optional<String> latestId() {
        return Optional.ofNullable(latest).map(State::id);
    }

    /** Notes that the present state is being put. Empty if that needs no write. */
    synchronized Optional<Save> beginSave() {
        State state = state();
        if (state.equals(latest) && assigned.isEmpty() && !isDirty) {
            return Optional.empty();
        }
        Save save = new Save(base, state, Set.copyOf(assigned));
        latest = state;
        assigned.clear();
        isDirty = false;
        return Optional.of(save);
    }

    void markSaved(Save save, long nowMillis) {
        save.base().set(save.state());
        extendedMillis = nowMillis;
    }

    synchronized void markFailed(Save save) {
        assigned.addAll(save.assigned());
        markDirty();
    }

    synchronized void markDirty() {
        isDirty = true;
    }
}
