package io.kvorum.spring.cache;

import io.kvorum.api.ConditionFailedException;
import io.kvorum.api.Entry;
import io.kvorum.api.Kvorum;
import io.kvorum.api.KvorumException;
import io.kvorum.api.ListOptions;
import io.kvorum.api.Operation;
import io.kvorum.api.ReadOptions;
import io.kvorum.api.UnavailableException;
import io.kvorum.api.UnknownOutcomeException;
import io.kvorum.api.WriteOptions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The entries of one cache, as bytes. Thread-safe.
 *
 * <p>A caller on an event loop cannot wait for its write. So the writes of a key are sent in order, and reads see those that are still
 * under way. At most one write of a key is in flight, and only the newest one waits behind it.
 */
final class CacheStore {
    private static final int KEYS_PER_PAGE = 1000;
    private static final int MAX_ATTEMPTS = 10;
    private static final String QUOTA_EXCEEDED = "quota_exceeded";
    private static final Set<String> NO_ROOM = Set.of("memory_full", "disk_full", QUOTA_EXCEEDED);
    private static final WriteOptions EXPIRED = WriteOptions.DEFAULT.expires(Instant.ofEpochSecond(1));

    /** An eviction leaves overflow entries behind, so they expire even in a cache without a TTL. */
    private static final Duration OVERFLOW_TTL = Duration.ofDays(1);

    /** For leases too. A transaction that takes longer only evicts its entries, and fills none. */
    private static final WriteOptions PLACEHOLDER = WriteOptions.DEFAULT.ttl(Duration.ofMinutes(10));

    private final Kvorum kv;
    private final String prefix;
    private final Duration ttl;
    private final CacheLog log;
    private final Map<CacheKey, Write> pending = new ConcurrentHashMap<>();
    private final AtomicInteger clears = new AtomicInteger();
    private final AtomicReference<String> firstTypes = new AtomicReference<>();

    /** Until keys of different types appear, a put takes the primary slot without reading it. At worst that costs another key a miss. */
    private volatile boolean hasMixedTypes;

    /** An empty value is a delete. A placeholder names its value, and does not store it. */
    private record Write(
            CacheKey key, Optional<byte[]> value, boolean isPlaceholder, boolean isSent, CompletableFuture<Void> done) {
        /** Another key of the same slot is about to lose its entry. */
        Optional<byte[]> valueOf(CacheKey reader) {
            return reader.equals(key) && !isPlaceholder ? value : Optional.empty();
        }
    }

    /** The version of a slot that a fill may replace. Any eviction or write of the slot ends it. */
    record Lease(CacheSlot slot, String etag) {}

    /** The slot of a key, and what it holds. That may be the entry of another key, a placeholder or a lease. */
    private record Found(CacheSlot slot, Optional<Entry> entry) {
        Optional<byte[]> value() {
            return slot.unwrap(entry);
        }
    }

    CacheStore(Kvorum kv, String prefix, Duration ttl, CacheLog log) {
        this.kv = kv;
        this.prefix = prefix;
        this.ttl = ttl;
        this.log = log;
    }

    Kvorum client() {
        return kv;
    }

    Optional<byte[]> read(CacheKey key) {
        if (clears.get() > 0) {
            return Optional.empty();
        }
        Write write = pending.get(key.withoutFields());
        if (write != null) {
            return write.valueOf(key);
        }
        return find(key, ReadOptions.DEFAULT).value();
    }

    private Found find(CacheKey key, ReadOptions options) {
        Optional<Entry> primary = kv.getEntry(prefix + key.text(), options);
        CacheSlot slot = slot(key, primary);
        return new Found(slot, slot.isOverflow() ? kv.getEntry(prefix + slot.name(), options) : primary);
    }

    CompletableFuture<Optional<byte[]>> readAsync(CacheKey key) {
        if (clears.get() > 0) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Write write = pending.get(key.withoutFields());
        if (write != null) {
            return CompletableFuture.completedFuture(write.valueOf(key));
        }
        return kv.async()
                .getEntry(prefix + key.text())
                .thenCompose(primary -> {
                    CacheSlot slot = slot(key, primary);
                    return slot.isOverflow()
                            ? kv.async().getEntry(prefix + slot.name()).thenApply(slot::unwrap)
                            : CompletableFuture.completedStage(slot.unwrap(primary));
                })
                .toCompletableFuture();
    }

    private CacheSlot slot(CacheKey key, Optional<Entry> primary) {
        CacheSlot slot = CacheSlot.of(key, primary);
        if (slot.isOverflow()) {
            hasMixedTypes = true;
        }
        return slot;
    }

    private CompletionStage<CacheSlot> slotToWrite(CacheKey key) {
        if (!firstTypes.compareAndSet(null, key.types()) && !key.types().equals(firstTypes.get())) {
            hasMixedTypes = true;
        }
        return hasMixedTypes
                ? kv.async().getEntry(prefix + key.text()).thenApply(primary -> slot(key, primary))
                : CompletableFuture.completedStage(CacheSlot.primary(key));
    }

    private WriteOptions expiry(CacheSlot slot) {
        if (ttl.isZero()) {
            return slot.isOverflow() ? WriteOptions.DEFAULT.ttl(OVERFLOW_TTL) : WriteOptions.DEFAULT;
        }
        return WriteOptions.DEFAULT.ttl(ttl);
    }

    /** Atomic among all servers. It replaces an entry that the reader cannot read, and the result is empty when it has written. */
    <T> Optional<T> putIfAbsent(CacheKey key, byte[] value, Function<byte[], Optional<T>> reader) {
        Futures.join(settled(Stream.ofNullable(pending.get(key.withoutFields()))));
        for (int attempt = 1; ; attempt++) {
            Found found = find(key, ReadOptions.DEFAULT.linearizable());
            CacheSlot slot = found.slot();
            Optional<T> present = found.value().flatMap(reader);
            WriteOptions expiry = expiry(slot);
            try {
                if (present.isEmpty()) {
                    kv.put(
                            prefix + slot.name(),
                            slot.wrap(value),
                            found.entry()
                                    .map(entry -> expiry.ifMatch(entry.etag()))
                                    .orElseGet(expiry::ifAbsent));
                }
                return present;
            } catch (ConditionFailedException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /**
     * Takes a lease after a miss, as in memcache. Overlapping misses share one, so the first fill succeeds. Empty if another miss has just
     * come first, or the cluster refuses.
     */
    Optional<Lease> lease(CacheKey key) {
        return unlessOverloaded(() -> unlessRefused(() -> {
            Found found = find(key, ReadOptions.DEFAULT);
            Entry held = found.entry()
                    .orElseGet(() -> kv.put(prefix + found.slot().name(), CacheSlot.lease(), PLACEHOLDER.ifAbsent()));
            return new Lease(found.slot(), held.etag());
        }));
    }

    /** For a call that only serves to store a value. Unlike an outage, an overload refuses some calls and serves the others. */
    private <T> Optional<T> unlessOverloaded(Supplier<Optional<T>> call) {
        try {
            return call.get();
        } catch (UnavailableException e) {
            if (!e.code().equals("overloaded")) {
                throw e;
            }
            log.skipped("could not store a value because of an overload", e);
            return Optional.empty();
        }
    }

    /** Stores the value if the lease still holds, and returns whether it did. */
    boolean fill(Lease lease, byte[] value) {
        CacheSlot slot = lease.slot();
        return unlessRefused(() -> kv.put(
                        prefix + slot.name(), slot.wrap(value), expiry(slot).ifMatch(lease.etag())))
                .isPresent();
    }

    /** A fill that is not stored leaves nothing stale, so its refusal fails no call. An outage does, as for any other write. */
    private <T> Optional<T> unlessRefused(Supplier<T> write) {
        try {
            return Optional.of(write.get());
        } catch (ConditionFailedException e) {
            return Optional.empty();
        } catch (KvorumException e) {
            if (!warnIfSkipped(e)) {
                if (e instanceof UnavailableException || e instanceof UnknownOutcomeException) {
                    throw e;
                }
                log.skipped("could not store a value", e);
            }
            return Optional.empty();
        }
    }

    /** An empty value deletes the entry. */
    CompletableFuture<Void> write(CacheKey key, Optional<byte[]> value) {
        return enqueue(key, value, false);
    }

    /** Evicts the entry in such a way that {@link #expects} notices any later eviction. */
    CompletableFuture<Void> writePlaceholder(CacheKey key, byte[] value) {
        return enqueue(key, Optional.of(value), true);
    }

    /** Whether the key has this value or its placeholder. Transactions that have loaded the same value do not disturb each other. */
    boolean expects(CacheKey key, byte[] value) {
        Futures.join(settled(Stream.ofNullable(pending.get(key.withoutFields()))));
        CacheSlot slot = CacheSlot.primary(key);
        Optional<Entry> found = unlessOverloaded(() -> kv.getEntry(prefix + slot.name()));
        return found.filter(entry -> slot.isPlaceholder(entry, value)).isPresent()
                || slot.unwrap(found)
                        .filter(bytes -> Arrays.equals(bytes, value))
                        .isPresent();
    }

    private CompletableFuture<Void> enqueue(CacheKey key, Optional<byte[]> value, boolean isPlaceholder) {
        Write write = pending.compute(
                key.withoutFields(),
                (unused, last) -> new Write(
                        key,
                        value,
                        isPlaceholder,
                        last == null,
                        last == null || last.isSent() ? new CompletableFuture<>() : last.done()));
        if (write.isSent()) {
            send(write);
        }
        return write.done().copy();
    }

    private void send(Write write) {
        CompletableFuture.completedStage(write).thenCompose(this::request).whenComplete((nothing, failure) -> {
            Write next = pending.compute(
                    write.key().withoutFields(),
                    (unused, last) -> last.isSent()
                            ? null
                            : new Write(last.key(), last.value(), last.isPlaceholder(), true, last.done()));
            if (next != null) {
                send(next);
            }
            if (failure == null) {
                write.done().complete(null);
            } else {
                write.done().completeExceptionally(failure);
            }
        });
    }

    private CompletionStage<Void> request(Write write) {
        CacheKey key = write.key();
        Optional<byte[]> value = write.value();
        if (value.isEmpty()) {
            return ttl.isZero() ? kv.async().delete(prefix + key.text()) : evict(prefix + key.text());
        }
        CompletionStage<?> put = write.isPlaceholder()
                ? kv.async().put(prefix + key.text(), CacheSlot.primary(key).placeholder(value.get()), PLACEHOLDER)
                : slotToWrite(key).thenCompose(slot -> kv.async()
                        .put(prefix + slot.name(), slot.wrap(value.get()), expiry(slot)));
        return put.thenRun(() -> {})
                .exceptionallyCompose(failure ->
                        warnIfSkipped(failure) ? deleteIfPresent(key) : CompletableFuture.failedStage(failure));
    }

    /** Returns whether the failure only means that there is no room for the value. */
    private boolean warnIfSkipped(Throwable failure) {
        String code = code(failure);
        if (code.endsWith("too_large")) {
            log.skipped("skipped an oversized value", failure);
        } else if (code.equals(QUOTA_EXCEEDED)) {
            log.skipped("could not store a value because a storage quota was reached", failure);
        } else if (NO_ROOM.contains(code)) {
            log.skipped("could not store a value", failure);
        } else {
            return false;
        }
        return true;
    }

    /**
     * Writes a value that has already expired, which the nodes keep only as long as the entry that it replaces. Deleting a key that is not
     * cached would leave a tombstone for days.
     */
    private CompletionStage<Void> evict(String wholeKey) {
        return kv.async()
                .put(wholeKey, "", EXPIRED)
                .thenRun(() -> {})
                // A full node still accepts deletes.
                .exceptionallyCompose(failure -> NO_ROOM.contains(code(failure))
                        ? kv.async().delete(wholeKey)
                        : CompletableFuture.failedStage(failure));
    }

    private static String code(Throwable failure) {
        return Futures.cause(failure) instanceof KvorumException refusal ? refusal.code() : "";
    }

    /** An older value must not stand in for a refused one. Usually there is none, and a full node may have no room for a tombstone. */
    private CompletionStage<Void> deleteIfPresent(CacheKey key) {
        return kv.async()
                .getEntry(prefix + key.text())
                .thenCompose(older -> older.isPresent()
                        ? kv.async().delete(prefix + key.text())
                        : CompletableFuture.completedStage(null));
    }

    /** The result is the number of deleted entries. */
    CompletableFuture<Long> clear() {
        clears.incrementAndGet();
        return settled(pending.values().stream())
                .thenCompose(nothing -> deleteAfter(null, 0))
                .whenComplete((deleted, failure) -> clears.decrementAndGet());
    }

    /** A failed write is reported to its own caller. */
    private static CompletableFuture<Void> settled(Stream<Write> writes) {
        return CompletableFuture.allOf(writes.map(Write::done).toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> null);
    }

    private CompletionStage<Long> deleteAfter(String lastKey, long deletedBefore) {
        return kv.async()
                .list(ListOptions.prefix(prefix).after(lastKey).limit(KEYS_PER_PAGE))
                .thenCompose(page -> kv.async()
                        .batch(page.keys().stream().map(Operation::delete).toList())
                        .thenCompose(outcomes -> {
                            outcomes.stream()
                                    .flatMap(outcome -> outcome.failure().stream())
                                    .findFirst()
                                    .ifPresent(failure -> {
                                        throw failure;
                                    });
                            long deleted = deletedBefore + outcomes.size();
                            return page.next()
                                    .map(next -> deleteAfter(next, deleted))
                                    .orElseGet(() -> CompletableFuture.completedStage(deleted));
                        }));
    }
}
