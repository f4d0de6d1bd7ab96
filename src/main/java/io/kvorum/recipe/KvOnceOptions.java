package io.kvorum.recipe;

import io.kvorum.text.Sha256;
import java.time.Duration;

/**
 * Options for {@code once}. Instances are immutable; each setter returns a modified copy, or throws
 * {@link IllegalArgumentException} if its argument is out of range.
 */
public final class KvOnceOptions {
    /** A TTL of one day, a lease of 20 seconds, a margin of 10 seconds, and a wait of 10 seconds more than those two. */
    public static final KvOnceOptions DEFAULT = new KvOnceOptions(LockOptions.DEFAULT, false, Duration.ofDays(1), null);

    /** The nodes' limit. They would reject a longer TTL only after the function has run. */
    private static final Duration LONGEST_TTL = Duration.ofDays(36_500);

    /** The default wait outlasts a dead runner's entry by this much, so that a waiter takes over. */
    private static final Duration TAKEOVER_TIME = Duration.ofSeconds(10);

    private final LockOptions terms;

    /** Whether the wait in {@link #terms} is the caller's. Otherwise it follows from the lease and the margin. */
    private final boolean setsWait;

    private final Duration ttl;

    /** The fingerprint as it is stored; null if there is none. */
    private final String digest;

    private KvOnceOptions(LockOptions terms, boolean setsWait, Duration ttl, String digest) {
        this.terms = terms;
        this.setsWait = setsWait;
        this.ttl = ttl;
        this.digest = digest;
    }

    /** Sets how long the result is kept, from 1 ms to 36,500 days. */
    public KvOnceOptions ttl(Duration time) {
        if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(LONGEST_TTL) > 0) {
            throw new IllegalArgumentException("The TTL must be between 1 ms and " + LockOptions.text(LONGEST_TTL)
                    + ", got " + LockOptions.text(time));
        }
        return new KvOnceOptions(terms, setsWait, time, digest);
    }

    /** Sets how long the runner keeps the key if no renewal succeeds; at least 1 second. The function may run longer. */
    public KvOnceOptions lease(Duration time) {
        return new KvOnceOptions(terms.lease(time), setsWait, ttl, digest);
    }

    /** Sets how long the nodes keep others out after the lease has expired. This must cover the skew between their clocks. */
    public KvOnceOptions margin(Duration time) {
        return new KvOnceOptions(terms.margin(time), setsWait, ttl, digest);
    }

    /** Sets how long to wait for another caller's result, or for the end of an outage; zero means a single attempt. */
    public KvOnceOptions maxWait(Duration time) {
        return new KvOnceOptions(terms.maxWait(time), true, ttl, digest);
    }

    /** Sets a text that identifies the request, such as its body; null for none. Only its SHA-256 is stored. */
    public KvOnceOptions fingerprint(String text) {
        return new KvOnceOptions(terms, setsWait, ttl, text == null ? null : Sha256.hex(text));
    }

    /** Sets a human-readable description of the runner; by default the process id. */
    public KvOnceOptions holder(String text) {
        return new KvOnceOptions(terms.holder(text), setsWait, ttl, digest);
    }

    LockOptions forLease() {
        return setsWait ? terms : terms.maxWait(pendingTtl().plus(TAKEOVER_TIME));
    }

    Duration pendingTtl() {
        return terms.lease().plus(terms.margin());
    }

    Duration resultTtl() {
        return ttl;
    }

    String digest() {
        return digest;
    }
}
