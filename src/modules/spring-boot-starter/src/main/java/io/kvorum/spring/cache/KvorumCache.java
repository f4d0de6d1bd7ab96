package io.kvorum.spring.cache;

import io.kvorum.api.Kvorum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.cache.Cache;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.cache.support.NullValue;
import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/** One cache of a {@link KvorumCacheManager}. A stored value is one byte that tells null from an object, then the serialized object. */
class KvorumCache extends AbstractValueAdaptingCache {
    private static final byte NULL = 0;
    private static final byte OBJECT = 1;
    private static final boolean HAS_REACTOR =
            ClassUtils.isPresent("reactor.core.scheduler.Schedulers", KvorumCache.class.getClassLoader());

    final LongAdder hits = new LongAdder();
    final LongAdder misses = new LongAdder();
    final LongAdder puts = new LongAdder();
    final LongAdder removals = new LongAdder();
    final CacheLog log;

    private final String name;
    private final CacheStore store;
    private final CacheSerializer serializer;

    /** The running loads of {@code sync=true}. A write removes the loads of its slot, whose results are then too old to be stored. */
    private final Map<CacheKey, Load> loads = new ConcurrentHashMap<>();

    /** The thread is null for an asynchronous load. */
    private record Load(Thread thread, CompletableFuture<Loaded> result) {}

    /** With the bytes, each caller gets an object of its own. Callers share a value that cannot be serialized. */
    private record Loaded(Object value, Optional<byte[]> bytes) {}

    KvorumCache(String name, CacheStore store, CacheSerializer serializer, boolean allowNullValues, CacheLog log) {
        super(allowNullValues);
        this.name = name;
        this.store = store;
        this.serializer = serializer;
        this.log = log;
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public Kvorum getNativeCache() {
        return store.client();
    }

    @Override
    protected Object lookup(Object key) {
        return hitOrNull(usable(key, CacheKeys::of).flatMap(this::read));
    }

    /** What the manager hands out for one use of this cache. */
    Cache forInvocation() {
        return this;
    }

    @Override
    public CompletableFuture<ValueWrapper> retrieve(Object key) {
        return usable(key, CacheKeys::of)
                .map(this::readAsync)
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))
                .thenApply(bytes -> toValueWrapper(hitOrNull(bytes)));
    }

    Optional<byte[]> read(CacheKey key) {
        return store.read(key);
    }

    CompletableFuture<Optional<byte[]>> readAsync(CacheKey key) {
        return store.readAsync(key);
    }

    /** Empty for a key under which nothing can be stored. */
    static Optional<CacheKey> usable(Object key, Function<Object, CacheKey> describe) {
        try {
            return Optional.of(describe.apply(key));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private Optional<CacheKey> usableOrWarn(Object key) {
        try {
            return Optional.of(CacheKeys.of(key));
        } catch (IllegalArgumentException e) {
            log.skipped("was bypassed because of an unsupported cache key", e);
            return Optional.empty();
        }
    }

    private Object hitOrNull(Optional<byte[]> bytes) {
        Object stored = bytes.flatMap(this::decode).orElse(null);
        (stored == null ? misses : hits).increment();
        return stored;
    }

    @Override
    @SuppressWarnings("unchecked") // as in every cache, the caller knows the type of an entry
    public <T> T get(Object key, Callable<T> loader) {
        Object stored = lookup(key);
        return (T) (stored != null ? fromStoreValue(stored) : loadOnce(key, loader));
    }

    private Object loadOnce(Object key, Callable<?> loader) {
        CacheKey cacheKey = usableOrWarn(key).orElse(null);
        if (cacheKey == null) {
            return call(key, loader);
        }
        Load own = new Load(Thread.currentThread(), new CompletableFuture<>());
        Load running = loads.putIfAbsent(cacheKey, own);
        if (running != null) {
            // A loader that asks for its own key would wait for itself.
            return own.thread().equals(running.thread()) ? call(key, loader) : valueOf(Futures.join(running.result()));
        }
        try {
            // Another load may have ended since the miss.
            Optional<Loaded> found = store.read(cacheKey).flatMap(this::loaded);
            if (found.isPresent()) {
                own.result().complete(found.get());
                return valueOf(found.get());
            }
            Object value = call(key, loader);
            own.result().complete(Futures.join(storeLoaded(cacheKey, own, value)));
            return value;
        } catch (RuntimeException | Error e) {
            own.result().completeExceptionally(e);
            throw e;
        } finally {
            loads.remove(cacheKey, own);
        }
    }

    static Object call(Object key, Callable<?> loader) {
        try {
            return loader.call();
        } catch (Exception e) {
            throw new ValueRetrievalException(key, loader, e);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // as in every cache, the caller knows the type of an entry
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        return retrieve(key)
                .thenCompose(hit -> hit != null
                        ? CompletableFuture.completedFuture((T) hit.get())
                        : usableOrWarn(key)
                                .map(cacheKey ->
                                        loadOnceAsync(cacheKey, loader).thenApply(loaded -> (T) valueOf(loaded)))
                                .orElseGet(loader));
    }

    private <T> CompletableFuture<Loaded> loadOnceAsync(CacheKey key, Supplier<CompletableFuture<T>> loader) {
        Load own = new Load(null, new CompletableFuture<>());
        Load running = loads.putIfAbsent(key, own);
        if (running != null) {
            return running.result();
        }
        CompletableFuture.completedStage(key)
                .thenCompose(store::readAsync)
                .thenCompose(found -> found.flatMap(this::loaded)
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> loader.get().thenCompose(value -> storeLoaded(key, own, value))))
                .whenComplete((loaded, failure) -> {
                    loads.remove(key, own);
                    if (failure == null) {
                        own.result().complete(loaded);
                    } else {
                        own.result().completeExceptionally(failure);
                    }
                });
        return own.result();
    }

    private CompletableFuture<Loaded> storeLoaded(CacheKey key, Load load, Object value) {
        Loaded loaded = new Loaded(value, encodeOrWarn(value));
        return loaded.bytes().isPresent() && load.equals(loads.get(key))
                ? write(key, loaded.bytes()).thenApply(done -> loaded)
                : CompletableFuture.completedFuture(loaded);
    }

    /** Without bytes it deletes the entry, so that an older value does not stand in for one that cannot be cached. */
    private CompletableFuture<Void> write(CacheKey key, Optional<byte[]> bytes) {
        CompletableFuture<Void> written = store.write(key, bytes);
        return bytes.isPresent() ? written.thenRun(puts::increment) : written;
    }

    @Override
    public void put(Object key, Object value) {
        usableOrWarn(key).ifPresentOrElse(cacheKey -> replace(cacheKey, encodeOrWarn(value)), () -> evict(key));
    }

    /** Stores the bytes, or evicts the entry if there are none. */
    void replace(CacheKey key, Optional<byte[]> bytes) {
        forgetLoads(key.withoutFields());
        finish(write(key, bytes));
    }

    /** Evicts the entry, and leaves a placeholder for these bytes. */
    void announce(CacheKey key, byte[] bytes) {
        forgetLoads(key.withoutFields());
        finish(store.writePlaceholder(key, bytes));
    }

    /** Equal keys may differ in their fields. There are no more loads than callers, so the search is short. */
    private void forgetLoads(CacheKey withoutFields) {
        loads.keySet().removeIf(loading -> loading.withoutFields().equals(withoutFields));
    }

    /** Throws for what cannot be cached, because null would tell every caller that it came first. */
    @Override
    public ValueWrapper putIfAbsent(Object key, Object value) {
        Optional<Object> present = store.putIfAbsent(CacheKeys.of(key), encode(toStoreValue(value)), this::decode);
        if (present.isEmpty()) {
            puts.increment();
        }
        return toValueWrapper(present.orElse(null));
    }

    @Override
    public void evict(Object key) {
        usable(key, CacheKeys::withoutFields).ifPresent(cacheKey -> {
            replace(cacheKey, Optional.empty());
            removals.increment();
        });
    }

    @Override
    public void clear() {
        loads.clear();
        finish(store.clear().thenAccept(removals::add));
    }

    /** Spring calls put, evict and clear on whatever thread completes a Mono or a Flux, and an event loop must not wait. */
    private void finish(CompletionStage<Void> write) {
        if (HAS_REACTOR && Schedulers.isInNonBlockingThread()) {
            write.exceptionally(failure -> {
                log.warn("could not be updated, so a stale entry may remain until it expires", failure);
                return null;
            });
        } else {
            Futures.join(write.toCompletableFuture());
        }
    }

    Optional<byte[]> encodeOrWarn(Object value) {
        // Outside the try block: with cache-null-values=false, the application has asked for this exception.
        Object storeValue = toStoreValue(value);
        try {
            return Optional.of(encode(storeValue));
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            log.skipped("failed to serialize a value", e.getCause() instanceof IOException reason ? reason : e);
            return Optional.empty();
        }
    }

    private byte[] encode(Object value) {
        if (value instanceof NullValue) {
            return new byte[] {NULL};
        }
        try {
            byte[] serialized = serializer.serialize(name, value);
            return ByteBuffer.allocate(1 + serialized.length)
                    .put(OBJECT)
                    .put(serialized)
                    .array();
        } catch (IOException e) {
            throw new IllegalArgumentException("The cache \"" + name + "\" cannot store a value: " + e.getMessage(), e);
        }
    }

    /** Empty for an entry that counts as a miss. A cached null is a {@link NullValue}. */
    private Optional<Object> decode(byte[] bytes) {
        if (bytes.length == 1 && bytes[0] == NULL) {
            return isAllowNullValues() ? Optional.of(NullValue.INSTANCE) : Optional.empty();
        }
        try {
            if (bytes.length == 0 || bytes[0] != OBJECT) {
                throw new IOException("the value was not written by a Kvorum cache");
            }
            return Optional.of(serializer.deserialize(name, Arrays.copyOfRange(bytes, 1, bytes.length)));
        } catch (IOException | RuntimeException | LinkageError | StackOverflowError e) {
            log.warn("treated an unreadable entry as a miss", e);
            return Optional.empty();
        }
    }

    private Optional<Loaded> loaded(byte[] bytes) {
        return decode(bytes).map(stored -> new Loaded(fromStoreValue(stored), Optional.of(bytes)));
    }

    private Object valueOf(Loaded loaded) {
        return loaded.bytes().flatMap(this::loaded).orElse(loaded).value();
    }
}
