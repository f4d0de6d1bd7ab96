package io.kvorum.runtime;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** The operating system's limit on this process's open files and sockets. */
public final class Descriptors {
    private static final int MAX_OF_TABLE = 4_096;
    private static final int PART_OF_TABLE = 4;

    private Descriptors() {}

    /** How many of the given descriptors the disk engine's table may use. */
    public static int ofTable(long descriptors) {
        return (int) Math.min(MAX_OF_TABLE, descriptors / PART_OF_TABLE);
    }

    /** The descriptor limit, or {@link Long#MAX_VALUE} if it is unlimited or unknown. */
    public static long max() {
        long max = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : 0;
        return max > 0 ? max : Long.MAX_VALUE;
    }
}
