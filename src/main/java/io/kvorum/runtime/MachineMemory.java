package io.kvorum.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The memory that a node has for itself.
 *
 * @param bytes the machine's memory, the container's limit, or what the operator has granted.
 * @param holdsSystem whether this is the whole machine. The operating system then needs a part of it.
 */
public record MachineMemory(long bytes, boolean holdsSystem) {
    /** The value for a node that may use only its heap. */
    public static final MachineMemory NONE = new MachineMemory(0, false);

    /** Set by jvm.options to the percentage that it gives to the heap. */
    static final String HEAP_PERCENT = "kvorum.offHeapAtHeapPercent";

    /** The system property for the total memory that the process may use, written like the size in -Xmx. */
    static final String GRANTED = "kvorum.memory";

    private static final Pattern SIZE = Pattern.compile("([1-9]\\d{0,7})([mMgG])");
    /** Lower than in jvm.options, because an oversized heap needs larger collector tables, and its young generation uses separate pages. */
    private static final int GUARDED_HEAP_PERCENT = 40;

    private static final KernelMemory KERNEL = new KernelMemory(Path.of("/"));
    private static final long CONTAINER_BYTES = KERNEL.limitBytes();

    /**
     * The heap that a node plans with. It is less than the JVM's when that does not fit into the memory limit, see {@link HeapGuard}.
     *
     * @throws IllegalArgumentException when -Dkvorum.memory is not a size
     */
    public static long heapBytes() {
        long heap = Runtime.getRuntime().maxMemory();
        long limit = limitBytes();
        return heap > limit ? limit * GUARDED_HEAP_PERCENT / 100 : heap;
    }

    static long limitBytes() {
        String granted = System.getProperty(GRANTED);
        if (granted == null) {
            return CONTAINER_BYTES;
        }
        long bytes = parse(granted)
                .orElseThrow(() -> new IllegalArgumentException(
                        "-D" + GRANTED + " must be a size like 1536m or 4g, got \"" + granted + "\""));
        return Math.min(CONTAINER_BYTES, bytes);
    }

    /** The bytes of a value of -Dkvorum.memory; empty if it is not a size. */
    static Optional<Long> parse(String granted) {
        Matcher size = SIZE.matcher(granted);
        return size.matches()
                ? Optional.of(Long.parseLong(size.group(1)) << (size.group(2).equalsIgnoreCase("g") ? 30 : 20))
                : Optional.empty();
    }

    /** The memory of the container or machine, whatever the operator has granted. */
    public static long availableBytes() {
        return Math.min(CONTAINER_BYTES, KERNEL.installedBytes());
    }

    /**
     * What a further process could use now in this container or machine. Outside Linux it is {@link Long#MAX_VALUE}: macOS and Windows
     * swap instead of killing a process, and the JDK's figure for macOS counts the file cache as used.
     */
    public static long freeBytes() {
        return KERNEL.freeBytes();
    }

    /**
     * The memory of this JVM's node. It is {@link #NONE} without jvm.options, or if the operator has sized the heap or direct memory
     * explicitly. With -Dkvorum.memory, the heap may have any size that fits.
     */
    public static MachineMemory ofThisJvm() {
        Integer percent = Integer.getInteger(HEAP_PERCENT);
        boolean isGranted = System.getProperty(GRANTED) != null;
        if ((percent == null && !isGranted)
                || Runtime.getRuntime().maxMemory() > limitBytes()
                || size("MaxDirectMemorySize").isPresent()) {
            return NONE;
        }
        long installed = KERNEL.installedBytes();
        long machine = Math.min(installed, limitBytes());
        if (!isGranted) {
            long heap = size("MaxHeapSize").orElse(0L);
            // Newer JDKs have no MaxRAM, and only Linux reports its memory. The heap size reveals what the JVM assumed.
            machine = Math.min(machine, size("MaxRAM").orElse(heap * 100 / percent));
            if (!isShareOf(machine, heap, percent)) {
                return NONE;
            }
        }
        return new MachineMemory(machine, machine == installed || (!isGranted && installed == KernelMemory.UNLIMITED));
    }

    /** Whether jvm.options alone has sized the heap of G1, and the node can ask for a full collection. */
    public static boolean isHeapAutomatic() {
        return System.getProperty(GRANTED) == null
                && !ofThisJvm().equals(NONE)
                && HeapRegions.bytes() > 0
                && Stream.of("DisableExplicitGC", "ExplicitGCInvokesConcurrent")
                        .flatMap(name -> flag(name).stream())
                        .noneMatch(flag -> Boolean.parseBoolean(flag.getValue()))
                && flag("MinHeapSize")
                        .filter(flag -> flag.getOrigin() == VMOption.Origin.ERGONOMIC)
                        .isPresent();
    }

    private static boolean isShareOf(long machine, long heap, int percent) {
        // The JVM rounds the heap up to whole regions and large pages.
        long rounding = Math.max(2 << 20, HeapRegions.bytes());
        return flag("MaxHeapSize")
                        .filter(flag -> flag.getOrigin() == VMOption.Origin.ERGONOMIC)
                        .isPresent()
                && flag("MaxRAMPercentage")
                        .filter(flag -> Double.parseDouble(flag.getValue()) == percent)
                        .isPresent()
                && Math.abs(heap - machine * percent / 100) <= rounding;
    }

    private static Optional<Long> size(String name) {
        return flag(name).map(flag -> Long.parseLong(flag.getValue())).filter(bytes -> bytes > 0);
    }

    public static Optional<VMOption> flag(String name) {
        try {
            return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
                    .map(flags -> flags.getVMOption(name));
        } catch (IllegalArgumentException noSuchFlag) {
            return Optional.empty();
        }
    }
}
