package io.kvorum.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.vertx.core.Vertx;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forces garbage collection in a JVM whose heap exceeds its memory limit. Such a JVM sees no need to collect, so the kernel would kill it
 * however few records it holds. A running JVM's maximum heap cannot be lowered.
 */
public final class HeapGuard {
    private static final Logger LOG = LoggerFactory.getLogger(HeapGuard.class);
    private static final long EVERY_MILLIS = 50;
    /** At least an eighth of the heap fills between two collections, so that they cannot run back to back. */
    private static final int MIN_PART = 8;
    /** If the committed heap exceeds this multiple of the limit, a full collection alone would exceed the limit. */
    private static final int MAX_LIMITS = 20;
    /** As in jvm.options. */
    private static final int ADVISED_HEAP_PERCENT = 60;

    private final long heapBytes;
    private final LongSupplier usedBytes;
    private final Runnable collect;
    private long threshold;

    HeapGuard(long heapBytes, LongSupplier usedBytes, Runnable collect) {
        this.heapBytes = heapBytes;
        this.usedBytes = usedBytes;
        this.collect = collect;
        this.threshold = heapBytes;
    }

    /** Starts the guard unless the heap fits. Only for a node that runs in its own process. */
    public static void start(Vertx vertx) {
        Runtime jvm = Runtime.getRuntime();
        long heap = MachineMemory.heapBytes();
        if (heap >= jvm.maxMemory()) {
            return;
        }
        long limitMib = MachineMemory.limitBytes() >> 20;
        LOG.warn(
                "The maximum heap size ({} MiB) exceeds the memory limit ({} MiB). The node will be slower and"
                        + " may be OOM-killed. Restart it with JDK_JAVA_OPTIONS=\"-Xmx{}m -Dkvorum.memory={}m\"",
                jvm.maxMemory() >> 20,
                limitMib,
                limitMib * ADVISED_HEAP_PERCENT / 100,
                limitMib);
        if (jvm.totalMemory() / MAX_LIMITS <= MachineMemory.limitBytes()) {
            shrinkHeap();
            HeapGuard guard = new HeapGuard(heap, () -> jvm.totalMemory() - jvm.freeMemory(), jvm::gc);
            vertx.setPeriodic(EVERY_MILLIS, tick -> guard.check());
        }
    }

    /** A full collection touches tables for all of the committed heap, which jvm.options makes large from the start. */
    private static void shrinkHeap() {
        HotSpotDiagnosticMXBean flags = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (flags != null) {
            flags.setVMOption("MinHeapFreeRatio", "10");
            flags.setVMOption("MaxHeapFreeRatio", "40");
            System.gc();
        }
    }

    void check() {
        if (usedBytes.getAsLong() > threshold) {
            collect.run();
            threshold = Math.max(heapBytes, usedBytes.getAsLong() + heapBytes / MIN_PART);
        }
    }
}
