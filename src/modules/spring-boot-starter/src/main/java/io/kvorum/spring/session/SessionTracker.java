package io.kvorum.spring.session;

import io.kvorum.api.KvorumException;
import io.kvorum.api.WatchEvent;
import io.kvorum.spring.session.KnownSessions.Known;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives session events from this server's own writes and from a watch. Whichever tells of a change first causes its event. */
final class SessionTracker {
    private static final Logger LOG = LoggerFactory.getLogger(SessionTracker.class);

    enum EventType {
        CREATED,
        DELETED,
        EXPIRED
    }

    interface Listener {
        void on(EventType type, String id, SessionData data);
    }

    private final SessionKeys keys;
    private final KnownSessions known;
    private final Listener listener;
    private final Instant started = Instant.now();

    /** Until then, the watch also names the sessions from before the start. */
    private volatile boolean synced;

    SessionTracker(SessionKeys keys, KnownSessions known, Listener listener) {
        this.keys = keys;
        this.known = known;
        this.listener = listener;
    }

    void onSaved(Optional<String> idBefore, StoredSession saved) {
        Known session = new Known(saved.id(), saved.data());
        if (idBefore.equals(Optional.of(saved.id()))) {
            return;
        }
        if (idBefore.isEmpty() || saved.data().wasCreatedAs(saved.id())) {
            if (known.add(keys.key(saved.id()), session)) {
                publish(EventType.CREATED, session);
            }
        } else {
            changeId(idBefore.get(), session);
        }
    }

    void onDeleted(StoredSession last) {
        end(EventType.DELETED, new Known(last.id(), last.data()));
    }

    /** Runs on the thread of the watch, which may block. */
    void onWatchEvent(WatchEvent event) {
        try {
            switch (event.type()) {
                case PUT ->
                    event.entry()
                            .filter(entry -> keys.isSession(entry.key()))
                            .flatMap(keys::decode)
                            .ifPresent(data -> onPut(event.key(), data));
                case EXPIRE -> known.get(event.key()).ifPresent(session -> end(EventType.EXPIRED, session));
                case DELETE -> known.get(event.key()).ifPresent(this::onGone);
                case RESYNC -> known.markAllUnconfirmed();
                case SYNCED -> onSynced();
                case STALE ->
                    LOG.debug(
                            "Session events may be delayed. Cause: {}",
                            event.problem().map(Throwable::getMessage).orElse("unknown"));
            }
        } catch (KvorumException e) {
            LOG.warn(
                    "Cannot publish a session deletion or expiry event; will retry when the cluster is available."
                            + " Cause: {}",
                    e.getMessage());
        }
    }

    private void onPut(String key, SessionData data) {
        data.trailer()
                .map(SessionData.Trailer::id)
                .or(() -> known.get(key).map(Known::id))
                .ifPresent(id -> {
                    Known session = new Known(id, data);
                    boolean sinceStart = synced || data.created().toEpochMilli() >= started.toEpochMilli();
                    if (known.confirm(key, session) && data.wasCreatedAs(id) && sinceStart) {
                        publish(EventType.CREATED, session);
                    }
                });
    }

    void onSynced() {
        synced = true;
        for (Known session : known.unconfirmed()) {
            if (SessionClient.await(keys.read(session.id())).isEmpty()) {
                onGone(session);
            }
        }
    }

    private void onGone(Known session) {
        // If the read fails, the next SYNCED comes back to this session.
        known.markUnconfirmed(keys.key(session.id()));
        Optional<String> newId = SessionClient.await(keys.readNewId(session.id()));
        SessionData data = session.data();
        if (newId.isPresent()) {
            changeId(session.id(), new Known(newId.get(), data));
        } else {
            // A watch that was resumed does not tell an expiry from a delete.
            end(
                    SessionData.hasExpired(data.accessed(), data.timeout()) ? EventType.EXPIRED : EventType.DELETED,
                    session);
        }
    }

    private void changeId(String oldId, Known session) {
        known.end(keys.key(oldId));
        known.add(keys.key(session.id()), session);
    }

    private void end(EventType type, Known session) {
        if (known.end(keys.key(session.id()))) {
            publish(type, session);
        }
    }

    private void publish(EventType type, Known session) {
        try {
            listener.on(type, session.id(), session.data());
        } catch (RuntimeException e) {
            LOG.error("A listener threw an exception while handling a session event of type {}", type, e);
        }
    }
}
