package io.kvorum.spring.cache;

import io.kvorum.api.Kvorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * A cache manager that stores Spring's caches in Kvorum, creating each on first use. Call the setters before then. This
 * class is thread-safe.
 *
 * <p>Unequal keys that print alike, such as {@code 7}, {@code 7L} and {@code "7"}, never get each other's values.
 * Evicting one evicts them all.
 *
 * <p>An object used as a key is compared by all its fields, even transient ones, instead of {@code equals}. Equal
 * objects that differ in a field therefore miss each other's entries, and objects of one class that print alike replace
 * each other's. Nothing is cached under an object that has unreadable state, refers to over 10,000 others or is nested
 * over 64 deep. Prefer an id, as in <code>&#64;Cacheable(key = "#order.id")</code>.
 */
public final class KvorumCacheManager implements CacheManager {
    private static final Logger LOG = LoggerFactory.getLogger(KvorumCacheManager.class);
    private static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.TransactionManager", KvorumCacheManager.class.getClassLoader());

    private final Kvorum kv;
    private final String namespace;
    private final CacheSerializer serializer;
    private final Map<String, KvorumCache> caches = new ConcurrentHashMap<>();
    private final List<Consumer<KvorumCache>> listeners = new ArrayList<>();
    private final Map<String, Duration> ttls = new HashMap<>();
    private Duration defaultTtl = Duration.ofHours(1);
    private boolean allowNullValues = true;

    /**
     * Creates a cache manager. Applications with the same namespace share their caches. The caller remains responsible
     * for closing the client.
     */
    public KvorumCacheManager(Kvorum kv, String namespace, CacheSerializer serializer) {
        Assert.hasText(namespace, "The cache namespace must not be empty");
        this.kv = Objects.requireNonNull(kv, "kv");
        this.namespace = namespace;
        this.serializer = Objects.requireNonNull(serializer, "serializer");
    }

    /**
     * Sets how long after being written an entry expires; one hour by default. Zero keeps entries until the application
     * evicts them.
     */
    public synchronized void setTimeToLive(Duration ttl) {
        requireUnused();
        defaultTtl = checked(ttl);
    }

    /** Like {@link #setTimeToLive(Duration)}, for one cache. */
    public synchronized void setTimeToLive(String cacheName, Duration ttl) {
        Assert.state(!caches.containsKey(cacheName), "Set the time to live before the cache is used");
        ttls.put(cacheName, checked(ttl));
    }

    /** Sets whether null values are cached, which is the default. If not, caching null is an error. */
    public synchronized void setAllowNullValues(boolean allow) {
        requireUnused();
        allowNullValues = allow;
    }

    private void requireUnused() {
        Assert.state(caches.isEmpty(), "Configure the cache manager before any cache is used");
    }

    private static Duration checked(Duration ttl) {
        Assert.isTrue(
                ttl != null && (ttl.isZero() || ttl.toMillis() >= 1),
                "The time to live must be at least 1ms, or 0 for entries that never expire");
        return ttl;
    }

    @Override
    public Cache getCache(String name) {
        KvorumCache cache = caches.get(name);
        return (cache != null ? cache : create(name)).forInvocation();
    }

    private synchronized KvorumCache create(String name) {
        if (!caches.containsKey(name)) {
            warnOfSimilarNames(name);
            CacheLog log = new CacheLog(name);
            CacheStore store =
                    new CacheStore(kv, CacheKeys.prefix(namespace, name), ttls.getOrDefault(name, defaultTtl), log);
            KvorumCache cache = HAS_TRANSACTIONS
                    ? TransactionAwareCache.create(name, store, serializer, allowNullValues, log)
                    : new KvorumCache(name, store, serializer, allowNullValues, log);
            caches.put(name, cache);
            listeners.forEach(listener -> listener.accept(cache));
        }
        return caches.get(name);
    }

    /** Spring Boot lowercases the name of a cache in an environment variable, and drops special characters from one in a property. */
    private void warnOfSimilarNames(String name) {
        for (String other : ttls.keySet()) {
            if (!ttls.containsKey(name) && letters(other).equalsIgnoreCase(letters(name))) {
                LOG.warn(
                        "The time to live of the cache \"{}\" does not apply to the cache \"{}\", because names must match"
                                + " exactly. Set kvorum.cache.caches[{}].time-to-live",
                        other,
                        name,
                        name);
            }
        }
    }

    private static String letters(String name) {
        return name.replaceAll("[^\\p{L}\\p{N}]", "");
    }

    @Override
    public Collection<String> getCacheNames() {
        return Set.copyOf(caches.keySet());
    }

    /** Also for the caches that are created later. */
    synchronized void forEachCache(Consumer<KvorumCache> listener) {
        listeners.add(listener);
        caches.values().forEach(listener);
    }
}
