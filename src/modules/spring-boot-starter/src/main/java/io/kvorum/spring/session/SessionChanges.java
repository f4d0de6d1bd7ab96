package io.kvorum.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What one request has changed in a session.
 *
 * @param ifPresent those of {@code set} that were changed in place, or were assigned the value that they had
 */
record SessionChanges(
        Instant accessed,
        Optional<Duration> timeout,
        Map<String, byte[]> set,
        Set<String> ifPresent,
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
        attributes.keySet().removeIf(name -> ifPresent.contains(name) && !stored.containsKey(name));
        return attributes;
    }

    /** For a session that has left its id. A loaded attribute survives only if the successor has it with the same value. */
    SessionData applyToSurvivors(SessionData loaded, Map<String, byte[]> successor) {
        Map<String, byte[]> survivors = new HashMap<>(loaded.attributes());
        survivors.entrySet().removeIf(each -> !Arrays.equals(each.getValue(), successor.get(each.getKey())));
        return withAttributes(loaded, applyTo(survivors));
    }

    private SessionData withAttributes(SessionData stored, Map<String, byte[]> attributes) {
        return new SessionData(
                stored.created(), accessed, timeout.orElse(stored.timeout()), attributes, stored.trailer());
    }
}
