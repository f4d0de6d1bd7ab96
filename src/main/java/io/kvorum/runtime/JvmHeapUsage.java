package io.kvorum.runtime;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Reads the usage of this JVM's heap from its garbage collector. Thread-safe. */
final class JvmHeapUsage implements SharedHeap.Usage {
    /** The full collections of Serial, Parallel and G1, which stop the application and leave no garbage. */
    private static final Set<String> FULL_COLLECTORS = Set.of("MarkSweepCompact", "PS MarkSweep", "G1 Old Generation");

    /** The JVM may ignore System.gc(). One of its own full collections then counts for this long. */
    private static final long RECENT_MILLIS = 10_000;

    private final Runtime jvm = Runtime.getRuntime();
    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(GarbageCollectorMXBean.class::isInstance)
            .map(GarbageCollectorMXBean.class::cast)
            .toList();
    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();

    // These change only with a collection, and are costly to read.
    private long collections = -1;
    private long capacity;
    private long usedAfterCollection;

    @Override
    public synchronized long capacity() {
        refresh();
        return capacity;
    }

    @Override
    public long used() {
        return jvm.totalMemory() - jvm.freeMemory();
    }

    @Override
    public synchronized long usedAfterCollection() {
        refresh();
        return usedAfterCollection;
    }

    private void refresh() {
        long count = countCollections();
        if (count == collections) {
            return;
        }
        collections = count;
        // A full heap cannot use its survivor spaces, which Parallel grows to a ninth of the heap each.
        long usable = pools.stream()
                .filter(pool -> !pool.getName().contains("Survivor"))
                .mapToLong(pool -> Math.max(0, pool.getUsage().getMax()))
                .sum();
        capacity = usable == 0 ? jvm.maxMemory() : Math.min(usable, jvm.maxMemory());
        // The pauses of a concurrent collector report no usage.
        usedAfterCollection = collectors.stream()
                .map(GarbageCollectorMXBean::getLastGcInfo)
                .filter(collection -> collection != null && usedAfter(collection) > 0)
                .max(Comparator.comparingLong(GcInfo::getEndTime))
                .map(this::usedAfter)
                .orElse(0L);
    }

    private long countCollections() {
        return collectors.stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    private long usedAfter(GcInfo collection) {
        return pools.stream()
                .map(MemoryPoolMXBean::getName)
                .map(collection.getMemoryUsageAfterGc()::get)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }

    @Override
    public long measureLive() {
        Optional<GarbageCollectorMXBean> full = collectors.stream()
                .filter(collector -> FULL_COLLECTORS.contains(collector.getName()))
                .findFirst();
        if (full.isEmpty()) {
            return measureConcurrently();
        }
        System.gc();
        GcInfo last = full.orElseThrow().getLastGcInfo();
        long uptime = ManagementFactory.getRuntimeMXBean().getUptime();
        return last != null && uptime - last.getEndTime() < RECENT_MILLIS ? usedAfter(last) : 0;
    }

    /** ZGC and Shenandoah keep whatever the application allocates during a collection, so that is subtracted. */
    private long measureConcurrently() {
        if (!(ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads)) {
            return 0;
        }
        long countBefore = countCollections();
        long[] ids = threads.getAllThreadIds();
        long[] before = threads.getThreadAllocatedBytes(ids);
        System.gc();
        long used = used();
        long[] after = threads.getThreadAllocatedBytes(ids);
        long allocated = IntStream.range(0, ids.length)
                .mapToLong(i -> Math.max(0, after[i] - before[i]))
                .sum();
        return countCollections() == countBefore ? 0 : used - allocated;
    }
}
