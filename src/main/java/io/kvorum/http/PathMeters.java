package io.kvorum.http;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The latency timers of one path, or of batch items, by method and status. A timer is created on first use and then
 * found by index, because a lookup by labels would cost more than many requests do. Used on one event loop.
 */
final class PathMeters {
    static final String NAME = "kvorum.http.requests";
    static final String ITEMS_NAME = "kvorum.batch.items";
    static final String OTHER = "other";

    private static final List<String> METHODS = List.of("GET", "HEAD", "PUT", "POST", "DELETE", "OPTIONS", "PATCH");
    private static final int STATUSES = 600;
    private static final Duration[] BUCKETS = {
        Duration.ofMillis(1),
        Duration.ofNanos(2_500_000),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(25),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(250),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofMillis(2_500),
        Duration.ofSeconds(5),
        Duration.ofSeconds(10)
    };

    private final MeterRegistry registry;
    private final String name;
    private final String description;
    private final Tags tags;
    private final Timer[][] timers = new Timer[METHODS.size() + 1][];

    /** @param pattern the path's pattern, never a path that a client chose */
    PathMeters(MeterRegistry registry, String pattern) {
        this(registry, NAME, "HTTP request count and latency", Tags.of("route", pattern));
    }

    private PathMeters(MeterRegistry registry, String name, String description, Tags tags) {
        this.registry = registry;
        this.name = name;
        this.description = description;
        this.tags = tags;
    }

    /**
     * The timers of batch items. An item has the method and status that it would have as a single request, so that
     * queries can add up both.
     */
    static PathMeters ofBatchItems(MeterRegistry registry) {
        return new PathMeters(registry, ITEMS_NAME, "Count and latency of the items of HTTP batches", Tags.empty());
    }

    /** The upper bounds of the buckets of every timer, ascending. */
    static List<Duration> bounds() {
        return List.of(BUCKETS);
    }

    void record(String method, int status, long nanos) {
        int found = METHODS.indexOf(method);
        int index = found < 0 ? METHODS.size() : found;
        if (timers[index] == null) {
            timers[index] = new Timer[STATUSES];
        }
        Timer timer = timers[index][status];
        if (timer == null) {
            timer = timer(found < 0 ? OTHER : method, status);
            timers[index][status] = timer;
        }
        timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer timer(String method, int status) {
        return Timer.builder(name)
                .description(description)
                .tags(tags)
                .tag("method", method)
                .tag("status", Integer.toString(status))
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }
}
