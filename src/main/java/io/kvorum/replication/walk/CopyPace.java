package io.kvorum.replication.walk;

import io.kvorum.port.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long a copy rests between its pages. Somebody waits for a transfer or for a watch's first load, so it runs at full
 * speed on an idle node. After a page during which the node served clients, it rests as a {@link ScanPace scan} does. That
 * rest has an upper limit, so the copy finishes under any load.
 *
 * @param requests supplies the number of requests for keys that the node has received, from clients or as a replica
 */
public record CopyPace(Clock clock, LongSupplier requests) {
    /** Notes that the work on a page begins. Once it has ended, the result supplies the rest in milliseconds, or 0. */
    public LongSupplier beginPage() {
        long beganNanos = clock.nanoTime();
        long before = requests.getAsLong();
        return () -> requests.getAsLong() == before
                ? 0
                : ScanPace.usualRestMillis(TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - beganNanos));
    }
}
