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

    /**
     * How long a refused write marks its quota as full. This is longer than an early purge takes by default, so a
     * client that waits for the purge need not keep retrying.
     */
    private static final long REFUSAL_MEMORY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final List<Quota> quotas;
    private final List<PrefixCounter> counters;
    private final ToLongFunction<PrefixCounter> capacity;
    private final LongSupplier nanoTime;
    /** The last refusal of each quota, or null. */
    private final AtomicReferenceArray<Refusal> refusals;

    private record Refusal(long bytes, long nanos) {}

    /** Creates the quotas from two lists in the same order: each quota has one counter. */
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

    /**
     * Returns the first of the key's quotas that this many more bytes would exceed, or null if there is none. Nested
     * quotas all apply.
     */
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

    /**
     * Records that a write of this size was refused. A write larger than the whole quota is ignored, because it says
     * nothing about the usage.
     */
    public void refused(QuotaUsage exceeded, long bytes) {
        if (bytes <= exceeded.limitBytes()) {
            refusals.set(quotas.indexOf(exceeded.quota()), new Refusal(bytes, nanoTime.getAsLong()));
        }
    }

    public List<QuotaUsage> usage() {
        return IntStream.range(0, quotas.size()).mapToObj(this::usage).toList();
    }

    /** Returns the usage of the quota at this index in the configuration. */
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
