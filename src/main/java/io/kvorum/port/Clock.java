package io.kvorum.port;

/** A wall clock, which may jump, and a monotonic clock. Callable from any thread. */
public interface Clock {
    /** Wall clock, milliseconds since 1970-01-01T00:00Z. May jump both ways. */
    long wallMillis();

    /** The latest time among this clock and the members' clocks that agree with it. Write ids use this time. */
    default long fastestMillis() {
        return wallMillis();
    }

    /** The machine's uncorrected wall clock. Only this clock shows immediately that the machine was suspended. */
    default long machineMillis() {
        return wallMillis();
    }

    /** Monotonic clock, nanoseconds since an arbitrary origin. For deadlines and durations. */
    long nanoTime();

    /** Whether a majority of members agrees with this machine's wall clock. Until then, nothing may be removed for its age or expiry. */
    default boolean isConfirmed() {
        return true;
    }

    /** Whether there are other members, and all known clocks agree. A timestamp in the future then stems from a past clock error. */
    default boolean allMembersAgree() {
        return false;
    }
}
