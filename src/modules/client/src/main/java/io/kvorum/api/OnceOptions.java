package io.kvorum.api;

import java.time.Duration;

/**
 * Options for {@code once}. Instances are immutable; each setter returns a modified copy, or throws
 * {@link IllegalArgumentException} if its argument is out of range.
 */
public final class OnceOptions {
    /** A TTL of one day, a lease of 20 seconds, a margin of 10 seconds, and a wait of 10 seconds more than those two. */
    public static final OnceOptions DEFAULT = new OnceOptions(io.kvorum.recipe.KvOnceOptions.DEFAULT);

    private final io.kvorum.recipe.KvOnceOptions options;

    private OnceOptions(io.kvorum.recipe.KvOnceOptions options) {
        this.options = options;
    }

    /** Sets how long the result is kept, from 1 ms to 36,500 days. */
    public OnceOptions ttl(Duration time) {
        return new OnceOptions(options.ttl(time));
    }

    /** Sets how long the runner keeps the key if no renewal succeeds; at least 1 second. The function may run longer. */
    public OnceOptions lease(Duration time) {
        return new OnceOptions(options.lease(time));
    }

    /** Sets how long the nodes keep others out after the lease has expired. This must cover the skew between their clocks. */
    public OnceOptions margin(Duration time) {
        return new OnceOptions(options.margin(time));
    }

    /** Sets how long to wait for another caller's result, or for the end of an outage; zero means a single attempt. */
    public OnceOptions maxWait(Duration time) {
        return new OnceOptions(options.maxWait(time));
    }

    /** Sets a text that identifies the request, such as its body; null for none. Only its SHA-256 is stored. */
    public OnceOptions fingerprint(String text) {
        return new OnceOptions(options.fingerprint(text));
    }

    /** Sets a human-readable description of the runner; by default the process id. */
    public OnceOptions holder(String text) {
        return new OnceOptions(options.holder(text));
    }

    io.kvorum.recipe.KvOnceOptions forOnce() {
        return options;
    }
}
