package io.kvorum.spring.cache;

import io.kvorum.spring.cache.PendingFills.Fill;
import io.kvorum.spring.cache.PendingFills.Miss;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.springframework.cache.Cache;
import org.springframework.core.Ordered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A cache that follows the transaction of the calling thread, so that it shows no value that was rolled back or replaced.
 *
 * <p>A change evicts the entry at once, so no old value survives if this server dies just after the commit. The change is applied
 * after the commit, because others may have cached the old value again. Until then, the transaction reads its own changes.
 *
 * <p>A put evicts by writing a placeholder. If that is gone at the commit, another transaction has changed the entry, and the value
 * may be older than the database's. The commit then only evicts.
 *
 * <p>The put after a miss of the same {@link CacheInvocation} is no change, but a fill. It evicts nothing, or a busy key would never get
 * warm. It is stored after the commit, if the {@linkplain CacheStore#lease lease} of its miss still holds.
 *
 * <p>Spring's own decorator only defers the changes. With it, a transaction reads the value that it has just evicted.
 */
final class TransactionAwareCache extends KvorumCache {
    private final CacheStore store;

    private TransactionAwareCache(
            String name, CacheStore store, CacheSerializer serializer, boolean allowNullValues, CacheLog log) {
        super(name, store, serializer, allowNullValues, log);
        this.store = store;
    }

    /** Returns the superclass, so that the manager loads without spring-tx. */
    static KvorumCache create(
            String name, CacheStore store, CacheSerializer serializer, boolean allowNullValues, CacheLog log) {
        return new TransactionAwareCache(name, store, serializer, allowNullValues, log);
    }

    /** A read-only transaction sees only committed data. Deferring its puts would just let them overwrite newer ones. */
    private static boolean isInTransaction() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    }

    /** The changes live in a synchronization, which Spring suspends and discards together with its transaction. */
    private Optional<PendingChanges> registeredChanges() {
        if (isInTransaction()) {
            for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
                if (each instanceof Completion completion && completion.belongsTo(this)) {
                    return Optional.of(completion.changes);
                }
            }
        }
        return Optional.empty();
    }

    private PendingChanges changes() {
        return registeredChanges().orElseGet(() -> {
            Completion completion = new Completion();
            TransactionSynchronizationManager.registerSynchronization(completion);
            return completion.changes;
        });
    }

    @Override
    Optional<byte[]> read(CacheKey key) {
        return registeredChanges()
                .filter(changes -> changes.affect(key))
                .map(changes -> changes.valueOf(key))
                .orElseGet(() -> super.read(key));
    }

    @Override
    CompletableFuture<Optional<byte[]>> readAsync(CacheKey key) {
        return registeredChanges()
                .filter(changes -> changes.affect(key))
                .map(changes -> CompletableFuture.completedFuture(changes.valueOf(key)))
                .orElseGet(() -> super.readAsync(key));
    }

    @Override
    @SuppressWarnings("unchecked") // as in every cache, the caller knows the type of an entry
    public <T> T get(Object key, Callable<T> loader) {
        if (!isInTransaction()) {
            return super.get(key, loader);
        }
        Cache invocation = forInvocation();
        ValueWrapper hit = invocation.get(key);
        if (hit != null) {
            return (T) hit.get();
        }
        // The loader may see uncommitted changes, so other callers must not share its result.
        T value = (T) call(key, loader);
        invocation.put(key, value);
        return value;
    }

    /** Within a transaction the result is not cached, because it may arrive on another thread, or after the rollback. */
    @Override
    @SuppressWarnings("unchecked") // as in every cache, the caller knows the type of an entry
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        if (!isInTransaction()) {
            return super.retrieve(key, loader);
        }
        return retrieve(key)
                .thenCompose(hit -> hit != null ? CompletableFuture.completedFuture((T) hit.get()) : loader.get());
    }

    @Override
    Cache forInvocation() {
        return isInTransaction() ? new CacheInvocation(this, changes()) : this;
    }

    boolean isCurrent(PendingChanges transaction) {
        return registeredChanges().filter(transaction::equals).isPresent();
    }

    /** Empty if the transaction has changed the key, so that no put can be a fill. */
    Optional<Miss> lease(Object key) {
        return usable(key, CacheKeys::of)
                .filter(missed -> !changes().affect(missed))
                .map(missed -> new Miss(missed, store.lease(missed)));
    }

    /** The put is a fill if it is of the missed key, and the transaction has not changed that since. */
    void putAfter(Miss miss, Object key, Object value) {
        if (usable(key, CacheKeys::of).equals(Optional.of(miss.key()))
                && !changes().affect(miss.key())) {
            encodeOrWarn(value).ifPresent(bytes -> changes().fills.add(new Fill(miss, bytes)));
        } else {
            put(key, value);
        }
    }

    @Override
    void replace(CacheKey key, Optional<byte[]> bytes) {
        if (isInTransaction()) {
            defer(new PendingChanges.Change(key, bytes, false));
            bytes.ifPresentOrElse(value -> announce(key, value), () -> super.replace(key, bytes));
        } else {
            super.replace(key, bytes);
        }
    }

    /** Stores at once, because only the cluster can tell who came first. A rollback evicts the entry. */
    @Override
    public ValueWrapper putIfAbsent(Object key, Object value) {
        if (!isInTransaction()) {
            return super.putIfAbsent(key, value);
        }
        CacheKey cacheKey = CacheKeys.of(key);
        if (changes().valueOf(cacheKey).isPresent()) {
            return get(key);
        }
        ValueWrapper present = super.putIfAbsent(key, value);
        if (present == null) {
            defer(new PendingChanges.Change(cacheKey, encodeOrWarn(value), true));
        }
        return present;
    }

    private void defer(PendingChanges.Change change) {
        PendingChanges changes = changes();
        changes.add(change);
        if (changes.isFull()) {
            clear();
        }
    }

    @Override
    public void clear() {
        if (isInTransaction()) {
            changes().clear();
        }
        super.clear();
    }

    /** Applies the changes of one transaction when it ends. */
    private final class Completion implements TransactionSynchronization {
        private PendingChanges changes = new PendingChanges();

        boolean belongsTo(TransactionAwareCache cache) {
            return TransactionAwareCache.this.equals(cache);
        }

        /** Runs first, so that the cache is current when the application's callbacks announce the commit. */
        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void savepointRollback(Object savepoint) {
            changes.forgetValues();
        }

        @Override
        public void afterCommit() {
            apply();
        }

        /** After a commit, this applies what the application's own callbacks have changed since. */
        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_ROLLED_BACK) {
                changes.retainStored();
            }
            if (status != STATUS_COMMITTED) {
                changes.forgetValues();
            }
            apply();
        }

        /** Never throws, because the caller would take a committed transaction for a failed one. */
        private void apply() {
            PendingChanges due = changes;
            changes = new PendingChanges();
            try {
                // This comes first, because clearing deletes the placeholders.
                due.forgetValues(
                        change -> !store.expects(change.key(), change.value().orElseThrow()));
                if (due.isCleared()) {
                    TransactionAwareCache.super.clear();
                }
                due.all().forEach(change -> TransactionAwareCache.super.replace(change.key(), change.value()));
                due.fills.all().forEach(this::fill);
            } catch (RuntimeException e) {
                log.warn("could not be updated after a transaction, so a stale entry may remain until it expires", e);
            }
        }

        private void fill(Fill fill) {
            Optional<CacheStore.Lease> lease = fill.miss().lease();
            if (lease.isPresent() && store.fill(lease.get(), fill.value())) {
                puts.increment();
            }
        }
    }
}
