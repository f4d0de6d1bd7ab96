package io.kvorum.http;

import io.kvorum.cluster.status.ServedRequests;
import io.kvorum.cluster.status.ServedRequests.Bucket;
import io.kvorum.cluster.status.ServedRequests.Counts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The request totals in a node's status. They are summed from the timers of {@link PathMeters}, so that each request is
 * recorded only once.
 */
public final class RequestTotals {
    private static final List<String> READS = List.of("GET", "HEAD");
    private static final List<String> WRITES = List.of("PUT", "DELETE", "PATCH");
    private static final int SERVER_ERROR = 500;
    private static final double NANOS_OF_A_SECOND = TimeUnit.SECONDS.toNanos(1);

    private RequestTotals() {}

    /** Sums the requests that all servers of the node have served so far. Callable from any thread. */
    public static ServedRequests of(MeterRegistry registry) {
        Collection<Timer> ofKeys =
                registry.find(PathMeters.NAME).tag("route", "/kv/:key").timers();
        Collection<Timer> ofAllKeys =
                registry.find(PathMeters.NAME).tag("route", "/kv").timers();
        Collection<Timer> ofItems = registry.find(PathMeters.ITEMS_NAME).timers();
        return new ServedRequests(
                sum(ofKeys, READS),
                sum(ofKeys, WRITES),
                sum(ofAllKeys, List.of("POST")),
                sum(ofItems, READS),
                sum(ofItems, WRITES));
    }

    private static Counts sum(Collection<Timer> timers, List<String> methods) {
        List<Duration> bounds = PathMeters.bounds();
        long[] within = new long[bounds.size()];
        long count = 0;
        long failed = 0;
        for (Timer timer : timers) {
            if (methods.contains(timer.getId().getTag("method"))) {
                HistogramSnapshot snapshot = timer.takeSnapshot();
                CountAtBucket[] buckets = snapshot.histogramCounts();
                for (int i = 0; i < within.length; i++) {
                    // Another thread may record a request between the snapshot's count and its buckets.
                    within[i] += Math.min((long) buckets[i].count(), snapshot.count());
                }
                count += snapshot.count();
                failed += Integer.parseInt(timer.getId().getTag("status")) >= SERVER_ERROR ? snapshot.count() : 0;
            }
        }
        return new Counts(
                count,
                failed,
                IntStream.range(0, within.length)
                        .mapToObj(i -> new Bucket(bounds.get(i).toNanos() / NANOS_OF_A_SECOND, within[i]))
                        .toList());
    }
}
