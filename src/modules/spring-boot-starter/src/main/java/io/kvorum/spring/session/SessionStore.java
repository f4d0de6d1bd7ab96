package io.kvorum.spring.session;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.kvorum.api.KvorumException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.MapSession;
import org.springframework.session.SaveMode;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;
import org.springframework.util.unit.DataSize;

/** What the servlet and the reactive repository have in common. Thread-safe once it is set up. */
final class SessionStore {
    private static final Logger LOG = LoggerFactory.getLogger(SessionStore.class);

    private final SessionClient client;
    private final SessionKeys keys;
    private final PrincipalIndex index;
    private final AttributeSerializer serializer;

    /**
     * For each new id that is not saved yet, the id under which its session is stored. A logout names only the new one. An entry ends with
     * its session object at the latest, which holds the key.
     */
    private final Map<String, String> storedIds = Collections.synchronizedMap(new WeakHashMap<>());

    private final List<SessionTracker> trackers = new CopyOnWriteArrayList<>();

    private Duration defaultTimeout = MapSession.DEFAULT_MAX_INACTIVE_INTERVAL;
    private Duration clientTimeout = Duration.ofSeconds(5);
    private SessionIdGenerator ids = UuidSessionIdGenerator.getInstance();
    private SaveMode saveMode = SaveMode.ON_SET_ATTRIBUTE;

    SessionStore(SessionClient client, String namespace, List<String> allowedClasses, ClassLoader classLoader) {
        this.client = client;
        this.keys = new SessionKeys(client, namespace);
        this.serializer = new AttributeSerializer(allowedClasses, classLoader);
        this.index = new PrincipalIndex(client, keys, serializer);
    }

    void setDefaultTimeout(Duration timeout) {
        this.defaultTimeout = Objects.requireNonNull(timeout, "timeout");
    }

    void setClientTimeout(Duration timeout) {
        this.clientTimeout = Objects.requireNonNull(timeout, "timeout");
    }

    void setIdGenerator(SessionIdGenerator generator) {
        this.ids = Objects.requireNonNull(generator, "generator");
    }

    void setSaveMode(SaveMode mode) {
        this.saveMode = Objects.requireNonNull(mode, "mode");
    }

    void setSerializer(SessionSerializer chosen) {
        serializer.use(Objects.requireNonNull(chosen, "serializer"));
    }

    void setSecrets(List<String> secrets) {
        keys.setSecrets(secrets);
    }

    boolean hasSecrets() {
        return keys.hasSecrets();
    }

    boolean isEncrypting() {
        return keys.encrypts();
    }

    SessionEvents publishEvents(Object source, ApplicationEventPublisher publisher, DataSize maxMemory) {
        SessionTracker tracker = new SessionTracker(keys, new KnownSessions(maxMemory.toBytes()), (type, id, data) -> {
            KvorumSession copy = session(id, data);
            if (type != SessionTracker.EventType.CREATED) {
                copy.markEnded();
            }
            copy.markReadOnly();
            publisher.publishEvent(
                    switch (type) {
                        case CREATED -> new SessionCreatedEvent(source, copy);
                        case DELETED -> new SessionDeletedEvent(source, copy);
                        case EXPIRED -> new SessionExpiredEvent(source, copy);
                    });
        });
        trackers.add(tracker);
        return SessionEvents.start(
                client.kv().async(), keys.prefix(), tracker::onWatchEvent, () -> trackers.remove(tracker));
    }

    KvorumSession create() {
        Instant now = Instant.now();
        return session(ids.generate(), new SessionData(now, now, defaultTimeout, Map.of(), Optional.empty()));
    }

    KvorumSession open(StoredSession stored) {
        KvorumSession session = session(stored.id(), stored.data());
        session.markStored(stored);
        return session;
    }

    private KvorumSession session(String id, SessionData data) {
        return new KvorumSession(
                id, data, new SessionAttributes(serializer, saveMode, data.attributes()), ids, storedIds);
    }

    CompletionStage<Optional<StoredSession>> read(String id) {
        return keys.read(id);
    }

    CompletionStage<Map<String, KvorumSession>> find(String indexName, String value) {
        if (!PrincipalIndex.NAMES.contains(indexName) || value == null) {
            return completedFuture(Map.of());
        }
        return index.find(value)
                .thenApply(found -> found.stream().collect(Collectors.toMap(StoredSession::id, this::open)));
    }

    CompletionStage<Void> save(KvorumSession session, RequestCache request) {
        if (!session.isWritable()) {
            return completedFuture(null);
        }
        StoredSession known = session.stored().orElse(null);
        if (session.getMaxInactiveInterval().isZero()) {
            CompletionStage<Void> deleted = known == null ? completedFuture(null) : delete(known.id(), request);
            return deleted.thenRun(session::markEnded);
        }
        SessionChanges changes = session.changes();
        boolean onlyAccessed = known != null && known.id().equals(session.getId()) && changes.isEmpty();
        if (onlyAccessed && !changes.needsWrite(known.data()) && !keys.needsEncryption(known)) {
            return completedFuture(null);
        }
        CompletionStage<Void> saved = request.unlessDown(() -> write(session, known, changes))
                .thenAccept(written -> {
                    written.ifPresentOrElse(version -> session.markSaved(version, changes), session::markEnded);
                    if (known != null) {
                        request.update(known.id(), written.filter(version -> version.id()
                                .equals(known.id())));
                    }
                    written.ifPresent(version -> {
                        request.update(version.id(), written);
                        trackers.forEach(tracker ->
                                tracker.onSaved(Optional.ofNullable(known).map(StoredSession::id), version));
                    });
                });
        return onlyAccessed ? saved.exceptionallyCompose(SessionStore::notProlonged) : saved;
    }

    private CompletionStage<Optional<StoredSession>> write(
            KvorumSession session, StoredSession known, SessionChanges changes) {
        String id = session.getId();
        if (known == null) {
            return writer(id).create(id, changes.applyTo(session.base()));
        }
        return known.id().equals(id)
                ? writer(id).update(known, changes)
                : writer(id).changeId(known, id, changes);
    }

    /** The request has lost nothing, and the next one tries again. */
    private static CompletionStage<Void> notProlonged(Throwable failure) {
        if (SessionClient.unwrap(failure) instanceof KvorumException e) {
            LOG.warn("Failed to extend a session's expiry: {}", e.getMessage());
            return completedFuture(null);
        }
        return failedFuture(failure);
    }

    CompletionStage<Void> delete(String id, RequestCache request) {
        String storedId = storedIds.get(id);
        return storedId == null
                ? deleteKey(id, request)
                : deleteKey(storedId, request).thenCompose(deleted -> deleteKey(id, request));
    }

    private CompletionStage<Void> deleteKey(String id, RequestCache request) {
        return request.unlessDown(() -> writer(id).delete(id)).thenAccept(last -> {
            request.update(id, Optional.empty());
            last.ifPresent(session -> trackers.forEach(tracker -> tracker.onDeleted(session)));
        });
    }

    private SessionWriter writer(String id) {
        return new SessionWriter(keys, index, new StepRetries(client, keys.key(id), clientTimeout));
    }
}
