package io.kvorum.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Names a key of the {@link PrincipalIndex}. A renewal writes another key, so no late write can shorten the life of one that is in use.
 *
 * @param principal the hash of the principal's name
 * @param nonce tells the keys of one principal apart
 * @param timeout that of the session when the key was written
 */
record IndexEntry(String principal, long nonce, Instant written, Duration timeout) {
    private static final Duration MIN_MARGIN = Duration.ofSeconds(10);
    private static final Duration MAX_MARGIN = Duration.ofHours(1);

    Optional<Duration> ttl() {
        return SessionData.ttl(timeout).map(margin()::plus);
    }

    /** Whether the key outlives a session that is written now. Half of the margin is left for slow writes and clocks that differ. */
    boolean outlives(Duration sessionTimeout, Instant now) {
        return timeout.toMillis() == sessionTimeout.toMillis()
                && (timeout.isNegative() || Duration.between(written, now).abs().compareTo(margin().dividedBy(2)) < 0);
    }

    Duration margin() {
        return Collections.min(List.of(MAX_MARGIN, Collections.max(List.of(MIN_MARGIN, timeout))));
    }
}
