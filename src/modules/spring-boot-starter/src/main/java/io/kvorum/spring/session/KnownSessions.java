package io.kvorum.spring.session;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sessions whose end a server awaits, by key, within a limit of memory. The cluster keeps nothing of an ended session. Thread-safe. */
final class KnownSessions {
    private static final Logger LOG = LoggerFactory.getLogger(KnownSessions.class);

    /** Estimates of the heap that the objects around the data take. */
    private static final int SESSION_BYTES = 512;

    private static final int ATTRIBUTE_BYTES = 128;

    /** An end is remembered so that the watch, which lags behind this server's own requests, does not report the session again. */
    private static final int MAX_ENDED = 10_000;

    record Known(String id, SessionData data) {}

    private final long maxSessions;
    private final long maxAttributeBytes;
    private final Map<String, Known> sessions = new HashMap<>();
    private final Set<String> ended = new LinkedHashSet<>();

    /** The sessions that the watch has not named, so that it may not report their end either. */
    private final Set<String> unconfirmed = new HashSet<>();

    private final Set<String> warnings = new HashSet<>();
    private long attributeBytes;

    KnownSessions(long maxBytes) {
        this.maxSessions = maxBytes / 2 / SESSION_BYTES;
        this.maxAttributeBytes = maxBytes / 2;
    }

    /** Takes a session that did not come from the watch, and tells whether it is news. */
    synchronized boolean add(String key, Known session) {
        if (sessions.containsKey(key) || ended.contains(key)) {
            return false;
        }
        if (confirm(key, session)) {
            unconfirmed.add(key);
        }
        return true;
    }

    /** Takes a version from the watch, and tells whether the session is followed only from now on. */
    synchronized boolean confirm(String key, Known session) {
        if (ended.contains(key)) {
            return false;
        }
        boolean isNew = !remove(key);
        if (sessions.size() >= maxSessions) {
            warnOnce("Some session events will not be published");
            return false;
        }
        SessionData data = session.data();
        boolean fits = attributeBytes + weight(data) <= maxAttributeBytes;
        if (!fits) {
            warnOnce("Some session events will not include the session's attributes");
        }
        SessionData kept = new SessionData(
                data.created(), data.accessed(), data.timeout(), fits ? data.attributes() : Map.of(), Optional.empty());
        sessions.put(key, new Known(session.id(), kept));
        attributeBytes += weight(kept);
        return isNew;
    }

    /** Tells whether the end is news. */
    synchronized boolean end(String key) {
        remove(key);
        boolean isNews = ended.add(key);
        if (ended.size() > MAX_ENDED) {
            ended.remove(ended.iterator().next());
        }
        return isNews;
    }

    synchronized Optional<Known> get(String key) {
        return Optional.ofNullable(sessions.get(key));
    }

    synchronized void markUnconfirmed(String key) {
        if (sessions.containsKey(key)) {
            unconfirmed.add(key);
        }
    }

    synchronized void markAllUnconfirmed() {
        unconfirmed.addAll(sessions.keySet());
    }

    synchronized List<Known> unconfirmed() {
        return unconfirmed.stream().map(sessions::get).toList();
    }

    private boolean remove(String key) {
        unconfirmed.remove(key);
        Known removed = sessions.remove(key);
        if (removed != null) {
            attributeBytes -= weight(removed.data());
        }
        return removed != null;
    }

    private static long weight(SessionData data) {
        return data.attributes().entrySet().stream()
                .mapToLong(
                        attribute -> (long) ATTRIBUTE_BYTES + attribute.getKey().length() + attribute.getValue().length)
                .sum();
    }

    private void warnOnce(String consequence) {
        if (warnings.add(consequence)) {
            LOG.warn(
                    "{} because session tracking reached its memory limit at {} sessions."
                            + " Increase kvorum.session.events.max-memory",
                    consequence,
                    sessions.size());
        }
    }
}
