package io.kvorum.spring.cache;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns at most once a minute of each problem of one cache, since a problem usually strikes every request. Thread-safe. */
final class CacheLog {
    private static final Logger LOG = LoggerFactory.getLogger(KvorumCacheManager.class);
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    final LongAdder skips = new LongAdder();

    private final String cacheName;
    private final Map<String, Long> lastWarned = new HashMap<>();

    CacheLog(String cacheName) {
        this.cacheName = cacheName;
    }

    /** Counts a value that is not cached, and warns of it. */
    void skipped(String problem, Throwable cause) {
        skips.increment();
        warn(problem, cause);
    }

    synchronized void warn(String problem, Throwable cause) {
        long now = System.nanoTime();
        Long last = lastWarned.get(problem);
        if (last == null || now - last >= PAUSE_NANOS) {
            lastWarned.put(problem, now);
            LOG.warn(
                    "The cache \"{}\" {}. Cause: {}",
                    cacheName,
                    problem,
                    Futures.cause(cause).toString().replaceAll("\\p{Cc}", " "));
        }
    }
}
