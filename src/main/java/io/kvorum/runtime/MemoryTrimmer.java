package io.kvorum.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Returns memory to the operating system, whose page cache serves the reads of the disk engine.
 *
 * <p>jvm.options sizes the heap before the engine is known, and a running JVM's maximum cannot be lowered. But G1 stays within its
 * committed heap until it comes under pressure, and a full collection can shrink that.
 */
public final class MemoryTrimmer {
    private static final long TICK_MILLIS = 100;
    private static final int RETRY_TICKS = 30;
    private static final int USUAL_TICKS = 600;
    /** G1 returns memory in the background, so the effect of a trim shows late. */
    private static final int MIN_TICKS = 3;
    /** Above this share of its limit, a node trims early. In 512 MiB, the whole heap and RocksDB together barely fit. */
    private static final double URGENT_SHARE = 0.85;
    /** The target for the committed heap. G1 keeps part of it in reserve, so about half of the maximum is then in use. */
    private static final double COMMITTED_SHARE = 0.625;
    /** A committed heap below this share of the maximum is not worth a pause to shrink. */
    private static final double TOLERATED_SHARE = 0.8;

    private static final String MAX_FREE = "MaxHeapFreeRatio";

    private final BooleanSupplier isUrgent;
    private final Supplier<Future<Boolean>> trim;
    private Future<Boolean> last = Future.succeededFuture(false);
    private int ticks;

    MemoryTrimmer(BooleanSupplier isUrgent, Supplier<Future<Boolean>> trim) {
        this.isUrgent = isUrgent;
        this.trim = trim;
    }

    /** Trims soon, then every minute, and whenever the memory limit is near. Returns the id of the timer. */
    public static long start(Vertx vertx) {
        KernelMemory kernel = new KernelMemory(Path.of("/"));
        double urgentBytes = URGENT_SHARE * MachineMemory.ofThisJvm().bytes();
        MemoryTrimmer trimmer = new MemoryTrimmer(
                () -> hasHeapGrown() && kernel.anonymousBytes() > urgentBytes,
                () -> vertx.executeBlocking(MemoryTrimmer::trim, false));
        return vertx.setPeriodic(TICK_MILLIS, timer -> trimmer.tick());
    }

    void tick() {
        if (!last.isComplete()) {
            return;
        }
        ticks++;
        int due = last.failed() || last.result() ? USUAL_TICKS : RETRY_TICKS;
        if (ticks >= due || (ticks >= MIN_TICKS && isUrgent.getAsBoolean())) {
            ticks = 0;
            last = trim.get();
        }
    }

    /** Blocks. Needs {@link MachineMemory#isHeapAutomatic}. Returns false if the JVM has skipped a collection. */
    public static synchronized boolean trim() {
        boolean isDone = !hasHeapGrown() || shrinkHeap(Runtime.getRuntime());
        trimNativeHeap();
        return isDone;
    }

    private static boolean hasHeapGrown() {
        Runtime jvm = Runtime.getRuntime();
        return jvm.totalMemory() > TOLERATED_SHARE * jvm.maxMemory();
    }

    /** G1 takes the new size only as a ratio to what is live, so a first collection measures that. */
    private static boolean shrinkHeap(Runtime jvm) {
        HotSpotDiagnosticMXBean flags = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        String usual = flags.getVMOption(MAX_FREE).getValue();
        if (!collect()) {
            return false;
        }
        // G1 counts whole regions.
        long live = jvm.totalMemory() - jvm.freeMemory() + 2L * HeapRegions.bytes();
        long livePercent = Math.max(1, Math.round(100 * live / (COMMITTED_SHARE * jvm.maxMemory())));
        long minFree = Long.parseLong(flags.getVMOption("MinHeapFreeRatio").getValue());
        flags.setVMOption(MAX_FREE, Long.toString(Math.max(minFree, 100 - livePercent)));
        boolean hasShrunk = collect();
        flags.setVMOption(MAX_FREE, usual);
        return hasShrunk;
    }

    /** JDK 17 skips the collection while native code holds an array, as it does to inflate a class. */
    private static boolean collect() {
        long before = fullCollections();
        System.gc();
        return fullCollections() > before;
    }

    private static long fullCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().equals("G1 Old Generation"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    /** glibc keeps what RocksDB frees in the arena of the thread that allocated it, where other threads cannot use it. */
    private static void trimNativeHeap() {
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "systemTrimNativeHeap",
                            null,
                            null);
        } catch (JMException noSuchCommand) {
            // Only JVMs for Linux have this command.
        }
    }
}
