package io.kvorum.testing;

import io.kvorum.port.Clock;
import java.util.concurrent.atomic.AtomicLong;

/** The system clock plus an offset, with which a test fast-forwards both wall time and monotonic time. Thread-safe. */
final class SkippingClock implements Clock {
    private final AtomicLong offsetMillis = new AtomicLong();

    @Override
    public long wallMillis() {
        return System.currentTimeMillis() + offsetMillis.get();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime() + offsetMillis.get() * 1_000_000;
    }

    void skip(long millis) {
        offsetMillis.addAndGet(millis);
    }
}
