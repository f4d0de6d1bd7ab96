package io.kvorum.api;

import java.time.Duration;

/** Options for acquiring and keeping a lock. Instances are immutable; each setter returns a modified copy. */
public final class LockOptions {
    /**
     * A lease of 20 seconds and a margin of 10 seconds. {@code lock} waits for 10 seconds, and {@code tryLock} does not
     * wait.
     */
    public static final LockOptions DEFAULT = new LockOptions(io.kvorum.recipe.LockOptions.DEFAULT, false);

    private final io.kvorum.recipe.LockOptions options;
    private final boolean setsWait;

    private LockOptions(io.kvorum.recipe.LockOptions options, boolean setsWait) {
        this.options = options;
        this.setsWait = setsWait;
    }

    /** Sets how long to wait for a lock that is held; zero means a single attempt. */
    public LockOptions maxWait(Duration time) {
        return new LockOptions(options.maxWait(time), true);
    }

    /**
     * Sets how long the holder keeps the lock if no renewal succeeds; at least 1 second. It does not limit how long a
     * job may take.
     */
    public LockOptions lease(Duration time) {
        return new LockOptions(options.lease(time), setsWait);
    }

    /**
     * Sets how long the nodes keep others out after the lease has expired. This must cover the skew between their
     * clocks.
     */
    public LockOptions margin(Duration time) {
        return new LockOptions(options.margin(time), setsWait);
    }

    /**
     * Excludes others for at least this long after the lock is acquired, even if it is closed sooner. This makes a
     * short job run only once when several machines start it together. With this option, {@code lock} waits only if
     * {@link #maxWait} is set.
     */
    public LockOptions atLeast(Duration time) {
        return new LockOptions(options.atLeast(time), setsWait);
    }

    /**
     * Sets whether the lease is renewed in the background, which is the default. After {@code renew(false)}, a lease
     * may be as short as 1 ms.
     */
    public LockOptions renew(boolean inBackground) {
        return new LockOptions(options.renew(inBackground), setsWait);
    }

    /** Sets a human-readable description of the holder; by default the process id. */
    public LockOptions holder(String text) {
        return new LockOptions(options.holder(text), setsWait);
    }

    io.kvorum.recipe.LockOptions forLock() {
        return options;
    }

    io.kvorum.recipe.LockOptions forTryLock() {
        return setsWait ? options.readFirst(true) : options.maxWait(Duration.ZERO);
    }
}
