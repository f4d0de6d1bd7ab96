package io.kvorum.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties under kvorum.cache.
 *
 * @param enabled Whether to store the application's caches in Kvorum.
 * @param namespace Namespace of the caches. Applications with the same namespace share their caches. Defaults to
 *     spring.application.name.
 * @param timeToLive Time after which an entry expires, measured from when it was written. Zero keeps entries until the
 *     application evicts them.
 * @param caches Settings of individual caches, by name.
 * @param cacheNullValues Whether to cache null values. If false, caching null is an error.
 * @param allowedClasses Classes outside the application's packages that may be cached: com.shop.Price, com.shop.* for a
 *     package, or com.shop.** to include its subpackages.
 */
public record KvorumCacheProperties(
        @DefaultValue("false") boolean enabled,
        String namespace,
        @DefaultValue("1h") Duration timeToLive,
        @DefaultValue Map<String, Cache> caches,
        @DefaultValue("true") boolean cacheNullValues,
        @DefaultValue List<String> allowedClasses) {

    /**
     * The settings of one cache.
     *
     * @param timeToLive Time after which an entry of this cache expires.
     */
    public record Cache(Duration timeToLive) {}
}
