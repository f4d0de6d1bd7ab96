package io.kvorum.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What one request has changed in a session.
 *
 * @param kept those of {@code set} that were assigned the value that they had
 * @param inPlace those of {@code set} that are still the object that was loaded
 */
record SessionChanges(
        Instant accessed,
        Optional<Duration> timeout,
        Map<String, byte[]> set,
        Set<String> kept,
        Set<String> inPlace,
        Set<String> removed) {
    /** Whether the request did no more than access the session. */
    boolean isEmpty() {
        return timeout.isEmpty() && set.isEmpty() && removed.isEmpty();
    }

    /** A session without a trailer is written at once, which adds it to the index. */
    boolean needsWrite(SessionData stored) {
        // The absolute value, because a server whose clock is ahead may have written the time.
        Duration sinceWrite = Duration.between(stored.accessed(), accessed).abs();
        return !isEmpty()
                || stored.trailer().isEmpty()
                || sinceWrite.compareTo(SessionData.touchInterval(stored.timeout())) >= 0;
    }

    SessionData applyTo(SessionData stored) {
        return withAttributes(stored, applyTo(stored.attributes()));
    }

    private Map<String, byte[]> applyTo(Map<String, byte[]> stored) {
        Map<String, byte[]> attributes = new HashMap<>(stored);
        attributes.keySet().removeAll(removed);
        attributes.putAll(set);
        // The removal of such an attribute may be a logout.
        attributes.keySet().removeIf(name -> kept.contains(name) && !stored.containsKey(name));
        return attributes;
    }

    /** For a session that has left its id. Of what the request has loaded, only the surviving attributes remain. */
    SessionData applyToSurvivors(SessionData loaded, Set<String> survivors) {
        Map<String, byte[]> left = new HashMap<>(loaded.attributes());
        left.keySet().retainAll(survivors);
        Map<String, byte[]> attributes = applyTo(left);
        attributes.keySet().removeIf(name -> inPlace.contains(name) && !survivors.contains(name));
        return withAttributes(loaded, attributes);
    }

    private SessionData withAttributes(SessionData stored, Map<String, byte[]> attributes) {
        return new SessionData(
                stored.created(), accessed, timeout.orElse(stored.timeout()), attributes, stored.trailer());
    }
}
