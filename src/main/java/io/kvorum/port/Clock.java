package io.kvorum.port;

/** Two clocks: one that people read and that may jump, one that only goes forward. Callable from any thread. */
public interface Clock {
    /** Wall clock, milliseconds since 1970-01-01T00:00Z. May jump both ways. */
    long wallMillis();

    /** What the fastest clock shows among this one and those of the members that agree with it. Write ids go by this time. */
    default long fastestMillis() {
        return wallMillis();
    }

    /** The machine's own wall clock, however wrong. It alone shows at once that the machine was suspended. */
    default long machineMillis() {
        return wallMillis();
    }

    /** Monotonic clock, nanoseconds since an arbitrary origin. For deadlines and durations. */
    long nanoTime();

    /** Whether most members agree with this machine's wall clock. Until then nothing may be removed because of its age or its end. */
    default boolean isConfirmed() {
        return true;
    }

    /** Whether there are other members, and all whose clocks are known agree. A timestamp from the future is an old mistake then. */
    default boolean allMembersAgree() {
        return false;
    }
}
