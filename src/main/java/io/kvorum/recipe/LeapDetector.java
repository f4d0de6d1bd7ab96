package io.kvorum.recipe;

import io.kvorum.port.Clock;
import java.util.concurrent.TimeUnit;

/** Notices when the wall clock leaps ahead of the monotonic one: either the machine has slept, or its clock was set. */
final class LeapDetector {
    private static final long TOLERANCE_MILLIS = 1000;

    private final Clock clock;
    private long offsetMillis;

    LeapDetector(Clock clock) {
        this.clock = clock;
        this.offsetMillis = readOffset();
    }

    /** Returns whether there was a leap since the last call. */
    boolean poll() {
        long before = offsetMillis;
        offsetMillis = readOffset();
        return offsetMillis - before > TOLERANCE_MILLIS;
    }

    private long readOffset() {
        return clock.machineMillis() - TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
