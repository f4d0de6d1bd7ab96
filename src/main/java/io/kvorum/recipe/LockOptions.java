package io.kvorum.recipe;

import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

/** Options for acquiring and keeping a lock. Instances are immutable; each setter returns a modified copy. */
public final class LockOptions {
    /** A lease of 20 s, a wait of 10 s and a margin of 10 s. */
    public static final LockOptions DEFAULT = new LockOptions(
            Duration.ofSeconds(20), null, Duration.ofSeconds(10), thisProcess(), Duration.ZERO, true, false);

    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(10);
    private static final Duration LONGEST = Duration.ofDays(365);

    private final Duration lease;

    /** Null until it is set, because its default depends on {@link #atLeast}. */
    private final Duration maxWait;

    private final Duration margin;
    private final String holder;
    private final Duration atLeast;
    private final boolean renew;
    private final boolean readFirst;

    private LockOptions(
            Duration lease,
            Duration maxWait,
            Duration margin,
            String holder,
            Duration atLeast,
            boolean renew,
            boolean readFirst) {
        this.lease = lease;
        this.maxWait = maxWait;
        this.margin = margin;
        this.holder = holder;
        this.atLeast = atLeast;
        this.renew = renew;
        this.readFirst = readFirst;
    }

    /**
     * Describes this process. Takes the host name from the environment, where containers set it, because a lookup could block an event
     * loop.
     */
    private static String thisProcess() {
        String host = System.getenv("HOSTNAME");
        return "process " + ProcessHandle.current().pid() + (host == null ? "" : " on " + host);
    }

    /** Returns how long the holder keeps the lock if no renewal succeeds. */
    public Duration lease() {
        return lease;
    }

    /**
     * Sets {@link #lease()}.
     *
     * @throws IllegalArgumentException if it is not between 1 second and 365 days. After {@code renew(false)}, the
     *     minimum is 1 ms
     */
    public LockOptions lease(Duration time) {
        return new LockOptions(checkedLease(time, renew), maxWait, margin, holder, atLeast, renew, readFirst);
    }

    /**
     * Returns how long to wait for a lock that is held; zero means a single attempt. The default is 10 s, or zero with
     * {@link #atLeast()}, because a caller that waited would run the job a second time.
     */
    public Duration maxWait() {
        if (maxWait != null) {
            return maxWait;
        }
        return atLeast.isZero() ? DEFAULT_WAIT : Duration.ZERO;
    }

    /**
     * Sets {@link #maxWait()}.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public LockOptions maxWait(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("The maximum wait time must not be negative, got " + text(time));
        }
        return new LockOptions(lease, time, margin, holder, atLeast, renew, readFirst);
    }

    /**
     * Returns how long the nodes keep others out after a lease has expired. This must cover the skew between their
     * clocks, so the default matches that of {@code clock.maxSkewMs}.
     */
    public Duration margin() {
        return margin;
    }

    /**
     * Sets {@link #margin()}.
     *
     * @throws IllegalArgumentException if it is not between 0 and 365 days
     */
    public LockOptions margin(Duration time) {
        return new LockOptions(
                lease, maxWait, within("Lock margin", time, Duration.ZERO), holder, atLeast, renew, readFirst);
    }

    /**
     * Returns a human-readable description of the holder. Two holders with the same description still exclude each
     * other.
     */
    public String holder() {
        return holder;
    }

    /** Sets {@link #holder()}. */
    public LockOptions holder(String text) {
        return new LockOptions(
                lease, maxWait, margin, Objects.requireNonNull(text, "holder"), atLeast, renew, readFirst);
    }

    /**
     * Returns the minimum time for which the lock excludes others after it is acquired, even if its holder releases it
     * or dies sooner. This makes a short job run only once when several machines start it at about the same time. The
     * default is zero.
     */
    public Duration atLeast() {
        return atLeast;
    }

    /**
     * Sets {@link #atLeast()}.
     *
     * @throws IllegalArgumentException if it is not between 0 and 365 days
     */
    public LockOptions atLeast(Duration time) {
        return new LockOptions(
                lease, maxWait, margin, holder, within("The minimum hold time", time, Duration.ZERO), renew, readFirst);
    }

    /**
     * Returns whether the lease is renewed in the background, which is the default. Otherwise only
     * {@link KvLock#extend} renews it, and a very short lease may have expired by the time the caller gets the lock.
     */
    public boolean renew() {
        return renew;
    }

    /**
     * Sets {@link #renew()}.
     *
     * @throws IllegalArgumentException if renewal is enabled and the lease is below 1 second
     */
    public LockOptions renew(boolean inBackground) {
        return new LockOptions(
                checkedLease(lease, inBackground), maxWait, margin, holder, atLeast, inBackground, readFirst);
    }

    /** The TTL of the key when the lease begins. */
    Duration ttl() {
        return ttl(atLeast);
    }

    /** The TTL always covers what is left of the minimum hold time, because the holder may die before it releases the lock. */
    Duration ttl(Duration kept) {
        // One node's clock sets the expiry, and another's may check it. The margin covers their skew.
        Duration leased = lease.plus(margin);
        return kept.compareTo(leased) > 0 ? kept : leased;
    }

    /** An attachment reads first. It waits only through outages, so {@link #atLeast} is no reason to give up at once. */
    LockOptions forAttachment() {
        return readFirst(true).maxWait(maxWait == null ? DEFAULT_WAIT : maxWait);
    }

    boolean readFirst() {
        return readFirst;
    }

    /**
     * Sets whether even a caller that waits reads the key before its first write. That is slower, but a call that begins
     * in an outage then cannot leave an unowned lock.
     */
    public LockOptions readFirst(boolean always) {
        return new LockOptions(lease, maxWait, margin, holder, atLeast, renew, always);
    }

    private static Duration checkedLease(Duration time, boolean renewed) {
        return within("Lock lease", time, renewed ? Duration.ofSeconds(1) : Duration.ofMillis(1));
    }

    static Duration within(String what, Duration time, Duration min) {
        if (time.compareTo(min) < 0 || time.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(what + " must be between " + text(min) + " and 365d, got " + text(time));
        }
        return time;
    }

    static String text(Duration time) {
        if (time.toDays() != 0 && time.equals(Duration.ofDays(time.toDays()))) {
            return time.toDays() + "d";
        }
        return time.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }
}
