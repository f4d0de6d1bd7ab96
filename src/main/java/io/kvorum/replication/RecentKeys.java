package io.kvorum.replication;

import io.kvorum.port.Clock;
import io.kvorum.ring.KeyHash;
import java.util.concurrent.TimeUnit;

/**
 * A constant-size table of when each key was last noted. Keys share slots, so a key may seem more recent than it is.
 */
public final class RecentKeys {
    private static final int SLOTS = 1 << 14;

    private final Clock clock;
    private final long originNanos;

    /** For each slot, the nanoseconds since the origin, or 0 for never. Null until a key is noted. */
    private long[] noted;

    public RecentKeys(Clock clock) {
        this.clock = clock;
        this.originNanos = clock.nanoTime() - 1;
    }

    public void note(String key) {
        if (noted == null) {
            noted = new long[SLOTS];
        }
        noted[slot(key)] = clock.nanoTime() - originNanos;
    }

    public boolean wasNotedWithin(String key, long millis) {
        long at = noted == null ? 0 : noted[slot(key)];
        return at != 0 && clock.nanoTime() - originNanos - at < TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static int slot(String key) {
        return Math.floorMod(KeyHash.hash(key), SLOTS);
    }
}
