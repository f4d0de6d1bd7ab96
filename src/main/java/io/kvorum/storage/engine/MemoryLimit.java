package io.kvorum.storage.engine;

import io.kvorum.port.Heap;
import io.kvorum.port.Scheduler;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.storage.table.RecordMemory;
import java.util.function.BooleanSupplier;

/**
 * The heap that the records may claim now. While a shared heap is nearly full, the limit is lowered to what they had
 * when it filled, so deletes make room as in any full store. Used on the store's thread, but any thread may read the limit.
 */
final class MemoryLimit {
    static final long POLL_MILLIS = 250;

    /** The heap is checked whenever the records have grown or shrunk by this much. */
    private static final long STEP_BYTES = 16 << 10;

    /**
     * Records always get this fraction of their limit, about 4% of the heap, because a cache of soft references makes a healthy heap
     * look full. A larger part could exhaust a heap that is really full.
     */
    private static final int GUARANTEED_PART = 16;

    private final long configured;
    private final RecordMemory records;
    private final Heap heap;
    private final Scheduler scheduler;
    private final BooleanSupplier isOpen;
    private volatile long bytes;
    private long checkedAtBytes;
    private boolean isPolling;

    MemoryLimit(MemorySettings settings, RecordMemory records, Scheduler scheduler, BooleanSupplier isOpen) {
        this.configured = settings.recordBytes();
        this.records = records;
        this.heap = settings.heap();
        this.scheduler = scheduler;
        this.isOpen = isOpen;
        this.bytes = configured;
    }

    long bytes() {
        return bytes;
    }

    boolean isLowered() {
        return bytes < configured;
    }

    /** Call before each write. */
    void update() {
        if (Math.abs(records.claimedMemory() - checkedAtBytes) >= STEP_BYTES) {
            check();
        }
    }

    private void check() {
        long claimed = records.claimedMemory();
        Heap.Pressure pressure =
                claimed < configured / GUARANTEED_PART ? Heap.Pressure.LOW : heap.pressure(claimed - checkedAtBytes);
        checkedAtBytes = claimed;
        if (pressure != Heap.Pressure.HIGH) {
            bytes = configured;
        } else if (!isLowered()) {
            bytes = Math.min(configured, claimed);
        }
        if (pressure != Heap.Pressure.LOW && !isPolling) {
            isPolling = true;
            scheduler.after(POLL_MILLIS, this::poll);
        }
    }

    private void poll() {
        isPolling = false;
        if (isOpen.getAsBoolean()) {
            check();
        }
    }
}
