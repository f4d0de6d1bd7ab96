package io.kvorum.storage.quota;

import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.table.PrefixCounter;
import io.kvorum.storage.table.Store;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/**
 * The holder of a node's current quotas, which has the store count the records of new prefixes in the background. The
 * store only counts, and refuses nothing because of a quota. Used on the store's thread.
 */
public final class QuotaKeeper {
    private static final long RETRY_MILLIS = 10_000;

    private final Store store;
    private final Scheduler scheduler;
    private final Clock clock;
    private final ToLongFunction<PrefixCounter> capacity;
    private final BooleanSupplier isOpen;
    private final Runnable counted;
    private volatile Quotas inForce = Quotas.NONE;
    private boolean isCounting;

    /**
     * Creates a keeper without quotas.
     *
     * @param capacity how many bytes the node can hold of records like those that the counter has seen; called from any
     *     thread
     * @param counted runs when a count is complete
     */
    public QuotaKeeper(
            Store store,
            StoragePorts ports,
            ToLongFunction<PrefixCounter> capacity,
            BooleanSupplier isOpen,
            Runnable counted) {
        this.store = store;
        this.scheduler = ports.scheduler();
        this.clock = ports.clock();
        this.capacity = capacity;
        this.isOpen = isOpen;
        this.counted = counted;
    }

    /** Callable from any thread. */
    public Quotas inForce() {
        return inForce;
    }

    /** Replaces all quotas. A prefix that already had a quota keeps its counter. */
    public void set(List<Quota> quotas) {
        List<PrefixCounter> counters =
                store.countPrefixes(quotas.stream().map(Quota::prefix).toList());
        inForce = new Quotas(List.copyOf(quotas), counters, capacity, clock::nanoTime);
        if (!isCounting && !counters.stream().allMatch(PrefixCounter::isComplete)) {
            isCounting = true;
            countSoon();
        }
    }

    private void countSoon() {
        scheduler.after(0, () -> {
            if (isOpen.getAsBoolean()) {
                store.prefetcher().countSlice(this::countSlice);
            }
        });
    }

    private void countSlice() {
        if (!isOpen.getAsBoolean()) {
            return;
        }
        boolean hasMore;
        try {
            hasMore = store.countSlice();
        } catch (KvorumException unreadable) {
            scheduler.after(RETRY_MILLIS, this::countSoon);
            return;
        }
        if (hasMore) {
            countSoon();
        } else {
            isCounting = false;
            counted.run();
        }
    }
}
