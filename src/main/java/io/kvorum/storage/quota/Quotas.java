package io.kvorum.storage.quota;

import io.kvorum.storage.table.PrefixCounter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** The quotas in force on a node, with their live counters. Thread-safe. */
public final class Quotas {
    public static final Quotas NONE = new Quotas(List.of(), List.of(), counter -> 0, () -> 0);

    /** Longer than an early purge takes by default, so that a client which waits for one need not keep trying. */
    private static final long REFUSAL_MEMORY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final List<Quota> quotas;
    private final List<PrefixCounter> counters;
    private final ToLongFunction<PrefixCounter> capacity;
    private final LongSupplier nanoTime;
    /** The last one of each quota, or null. */
    private final AtomicReferenceArray<Refusal> refusals;

    private record Refusal(long bytes, long nanos) {}

    /** @param counters one for each quota, in the same order */
    Quotas(
            List<Quota> quotas,
            List<PrefixCounter> counters,
            ToLongFunction<PrefixCounter> capacity,
            LongSupplier nanoTime) {
        this.quotas = quotas;
        this.counters = counters;
        this.capacity = capacity;
        this.nanoTime = nanoTime;
        this.refusals = new AtomicReferenceArray<>(quotas.size());
    }

    public boolean isEmpty() {
        return quotas.isEmpty();
    }

    /** The first quota of the key that has no room for so many more bytes; null if all have. Nested quotas all apply. */
    public QuotaUsage exceededBy(String key, long bytes) {
        for (int i = 0; i < quotas.size(); i++) {
            if (key.startsWith(quotas.get(i).prefix())) {
                QuotaUsage usage = usage(i);
                if (usage.usedBytes() + bytes > usage.limitBytes()) {
                    return usage;
                }
            }
        }
        return null;
    }

    /** Notes that a write was refused which needed so many bytes. One that exceeds the whole quota says nothing about its usage. */
    public void refused(QuotaUsage exceeded, long bytes) {
        if (bytes <= exceeded.limitBytes()) {
            refusals.set(quotas.indexOf(exceeded.quota()), new Refusal(bytes, nanoTime.getAsLong()));
        }
    }

    public List<QuotaUsage> usage() {
        return IntStream.range(0, quotas.size()).mapToObj(this::usage).toList();
    }

    /** Of one quota, by its position in the configuration. */
    public QuotaUsage usage(int index) {
        Quota quota = quotas.get(index);
        PrefixCounter counter = counters.get(index);
        // Read before the bytes, so that a partial count is never shown as complete.
        boolean isCounting = !counter.isComplete();
        long used = counter.bytes();
        long limit = quota.limitBytes(capacity.applyAsLong(counter));
        return new QuotaUsage(quota, used, limit, isCounting, isFull(limit - used, refusals.get(index)));
    }

    private boolean isFull(long freeBytes, Refusal last) {
        return freeBytes <= 0
                || (last != null
                        && last.bytes() > freeBytes
                        && nanoTime.getAsLong() - last.nanos() < REFUSAL_MEMORY_NANOS);
    }
}
