package io.kvorum.spring.cache;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import java.util.concurrent.atomic.LongAdder;

/** The meters that Spring Boot gives a Redis cache. Boot's own registrar would miss every cache that is created after the start. */
final class CacheMetrics extends CacheMeterBinder<KvorumCache> {
    private final KvorumCache cache;

    CacheMetrics(KvorumCache cache, String managerBean) {
        super(
                cache,
                cache.getName(),
                Tags.of("name", cache.getName(), "cache.manager", managerBean.replaceFirst("(?<=.)CacheManager$", "")));
        this.cache = cache;
    }

    /** Unknown, because counting would list all keys at each scrape. */
    @Override
    protected Long size() {
        return null;
    }

    @Override
    protected long hitCount() {
        return cache.hits.sum();
    }

    @Override
    protected Long missCount() {
        return cache.misses.sum();
    }

    /** Unknown, because entries expire on the nodes. */
    @Override
    protected Long evictionCount() {
        return null;
    }

    @Override
    protected long putCount() {
        return cache.puts.sum();
    }

    @Override
    protected void bindImplementationSpecificMetrics(MeterRegistry registry) {
        FunctionCounter.builder("cache.removals", cache.removals, LongAdder::doubleValue)
                .tags(getTagsWithCacheName())
                .description("Entries removed by evict() or clear()")
                .register(registry);
        FunctionCounter.builder("cache.skips", cache.log.skips, LongAdder::doubleValue)
                .tags(getTagsWithCacheName())
                .description("Values that could not be cached")
                .register(registry);
    }
}
