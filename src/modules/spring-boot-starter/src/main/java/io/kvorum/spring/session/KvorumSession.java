package io.kvorum.spring.session;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;

/** A session as one request sees it. Each request has its own copy, which the threads of that request may share. */
public final class KvorumSession implements Session {
    private final SessionAttributes attributes;
    private final SessionIdGenerator ids;
    private final Map<String, String> storedIds;

    private String id;
    private Instant accessed;
    private Duration timeout;
    private SessionData base;
    private StoredSession stored;
    private boolean ended;
    private boolean readOnly;
    private CompletionStage<Void> lastSave = completedFuture(null);

    KvorumSession(
            String id,
            SessionData base,
            SessionAttributes attributes,
            SessionIdGenerator ids,
            Map<String, String> storedIds) {
        this.id = id;
        this.base = base;
        this.accessed = base.accessed();
        this.timeout = base.timeout();
        this.attributes = attributes;
        this.ids = ids;
        this.storedIds = storedIds;
    }

    @Override
    public synchronized String getId() {
        return id;
    }

    @Override
    public synchronized String changeSessionId() {
        id = ids.generate();
        stored().ifPresent(version -> storedIds.put(id, version.id()));
        return id;
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public synchronized <T> T getAttribute(String name) {
        return (T) attributes.get(name);
    }

    @Override
    public synchronized Set<String> getAttributeNames() {
        return attributes.names();
    }

    @Override
    public synchronized void setAttribute(String name, Object value) {
        attributes.set(Objects.requireNonNull(name, "name"), value);
    }

    @Override
    public synchronized void removeAttribute(String name) {
        setAttribute(name, null);
    }

    @Override
    public synchronized Instant getCreationTime() {
        return base.created();
    }

    @Override
    public synchronized void setLastAccessedTime(Instant time) {
        accessed = Objects.requireNonNull(time, "time");
    }

    @Override
    public synchronized Instant getLastAccessedTime() {
        return accessed;
    }

    @Override
    public synchronized void setMaxInactiveInterval(Duration interval) {
        timeout = Objects.requireNonNull(interval, "interval");
    }

    @Override
    public synchronized Duration getMaxInactiveInterval() {
        return timeout;
    }

    @Override
    public synchronized boolean isExpired() {
        return ended || SessionData.hasExpired(accessed, timeout);
    }

    synchronized SessionChanges changes() {
        Optional<Duration> newTimeout = timeout.equals(base.timeout()) ? Optional.empty() : Optional.of(timeout);
        return attributes.changes(accessed, newTimeout);
    }

    /** In WebFlux two saves of one copy may overlap, and both would create the session or change its id. */
    synchronized CompletionStage<Void> afterEarlierSaves(Supplier<CompletionStage<Void>> save) {
        lastSave = lastSave.exceptionally(reportedToItsCaller -> null).thenCompose(ready -> save.get());
        return lastSave;
    }

    /** What the changes are counted from. */
    synchronized SessionData base() {
        return base;
    }

    /** Empty until the session is first saved. */
    synchronized Optional<StoredSession> stored() {
        return Optional.ofNullable(stored);
    }

    synchronized void markStored(StoredSession version) {
        storedIds.remove(version.id());
        stored = version;
        base = version.data();
    }

    /** What was changed while the save was under way is left for the next one. */
    synchronized void markSaved(StoredSession version, SessionChanges changes) {
        if (timeout.equals(changes.timeout().orElse(base.timeout()))) {
            timeout = version.data().timeout();
        }
        attributes.markSaved(version.data().attributes(), changes);
        markStored(version);
    }

    synchronized boolean isWritable() {
        return !ended && !readOnly;
    }

    /** For the copy in an event, which must not bring its session back when a listener saves it. */
    synchronized void markReadOnly() {
        readOnly = true;
    }

    synchronized void markEnded() {
        ended = true;
    }
}
