package io.kvorum.client.transport;

import io.kvorum.port.Clock;
import io.kvorum.runtime.SystemClock;

/** The system clock that the HTTP and event bus clients share. */
public final class ClientClock {
    static final Clock SYSTEM = new SystemClock();

    private ClientClock() {}

    /** Monotonic nanoseconds, for deadlines and backoff. */
    public static long nanoTime() {
        return SYSTEM.nanoTime();
    }
}
