package io.kvorum.recipe;

import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

/** How a lock is taken and kept. Immutable: each setter returns a changed copy. */
public final class LockOptions {
    /** A lease of 20 s, a wait of 10 s and a margin of 10 s. */
    public static final LockOptions DEFAULT =
            new LockOptions(Duration.ofSeconds(20), Duration.ofSeconds(10), Duration.ofSeconds(10), thisProcess());

    private static final Duration LONGEST = Duration.ofDays(365);

    private final Duration lease;
    private final Duration maxWait;
    private final Duration margin;
    private final String holder;

    private LockOptions(Duration lease, Duration maxWait, Duration margin, String holder) {
        this.lease = lease;
        this.maxWait = maxWait;
        this.margin = margin;
        this.holder = holder;
    }

    /** To look the host's name up could block an event loop. Containers have it in their environment. */
    private static String thisProcess() {
        String host = System.getenv("HOSTNAME");
        return "process " + ProcessHandle.current().pid() + (host == null ? "" : " on " + host);
    }

    /** How long the holder keeps the lock when no renewal succeeds. */
    public Duration lease() {
        return lease;
    }

    /**
     * Sets {@link #lease()}.
     *
     * @throws IllegalArgumentException unless it is 1 second to 365 days
     */
    public LockOptions lease(Duration time) {
        return new LockOptions(within("lease", time, Duration.ofSeconds(1)), maxWait, margin, holder);
    }

    /** How long to wait for a lock that somebody else holds; zero tries once. */
    public Duration maxWait() {
        return maxWait;
    }

    /**
     * Sets {@link #maxWait()}.
     *
     * @throws IllegalArgumentException when it is negative
     */
    public LockOptions maxWait(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("The wait for a lock is 0 or more, found " + time);
        }
        return new LockOptions(lease, time, margin, holder);
    }

    /**
     * How long after the end of a lease the nodes still keep others out. It must cover how far their clocks differ, so the default is
     * that of {@code clock.maxSkewMs}.
     */
    public Duration margin() {
        return margin;
    }

    /**
     * Sets {@link #margin()}.
     *
     * @throws IllegalArgumentException unless it is 0 to 365 days
     */
    public LockOptions margin(Duration time) {
        return new LockOptions(lease, maxWait, within("margin", time, Duration.ZERO), holder);
    }

    /** Tells people who holds the lock. Two holders with the same text still keep each other out. */
    public String holder() {
        return holder;
    }

    /** Sets {@link #holder()}. */
    public LockOptions holder(String text) {
        return new LockOptions(lease, maxWait, margin, Objects.requireNonNull(text, "holder"));
    }

    private static Duration within(String what, Duration time, Duration least) {
        if (time.compareTo(least) < 0 || time.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "The " + what + " of a lock is " + least.toSeconds() + "s to 365d, found "
                            + time.toString().substring("PT".length()).toLowerCase(Locale.ROOT));
        }
        return time;
    }
}
