package io.kvorum.spring.cache;

import io.kvorum.spring.cache.PendingFills.Miss;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.cache.Cache;

/**
 * A cache as one annotation uses it for one method call within a transaction. Spring asks the manager for the cache each time.
 *
 * <p>Only this tells a fill from a change. {@code @Cacheable} misses and puts through one object, while {@code @CachePut} only puts. A miss
 * that no put follows, as with {@code unless} or an exception, ends with its object.
 *
 * <p>An application may keep this object. In other transactions and threads it only delegates, so it is thread-safe.
 */
final class CacheInvocation implements Cache {
    private final TransactionAwareCache cache;
    private final PendingChanges transaction;
    private boolean hasRead;

    /** Of the first read, until the next read or put. A later lease could be newer than the value. */
    private Optional<Miss> miss = Optional.empty();

    CacheInvocation(TransactionAwareCache cache, PendingChanges transaction) {
        this.cache = cache;
        this.transaction = transaction;
    }

    @Override
    public String getName() {
        return cache.getName();
    }

    @Override
    public Object getNativeCache() {
        return cache.getNativeCache();
    }

    @Override
    public ValueWrapper get(Object key) {
        ValueWrapper hit = cache.get(key);
        if (cache.isCurrent(transaction)) {
            miss = hit == null && !hasRead ? cache.lease(key) : Optional.empty();
            hasRead = true;
        }
        return hit;
    }

    @Override
    public <T> T get(Object key, Class<T> type) {
        return cache.get(key, type);
    }

    @Override
    public <T> T get(Object key, Callable<T> loader) {
        return cache.get(key, loader);
    }

    @Override
    public CompletableFuture<?> retrieve(Object key) {
        return cache.retrieve(key);
    }

    @Override
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        return cache.retrieve(key, loader);
    }

    @Override
    public void put(Object key, Object value) {
        if (cache.isCurrent(transaction) && miss.isPresent()) {
            Miss answered = miss.get();
            miss = Optional.empty();
            cache.putAfter(answered, key, value);
        } else {
            cache.put(key, value);
        }
    }

    @Override
    public ValueWrapper putIfAbsent(Object key, Object value) {
        return cache.putIfAbsent(key, value);
    }

    @Override
    public void evict(Object key) {
        cache.evict(key);
    }

    @Override
    public void clear() {
        cache.clear();
    }
}
