package io.kvorum.runtime;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** The files and sockets that the operating system lets this process have open at one time. */
public final class Descriptors {
    private static final int MAX_OF_TABLE = 4_096;
    private static final int PART_OF_TABLE = 4;

    private Descriptors() {}

    /** How many of so many descriptors the table of a disk node may keep open. */
    public static int ofTable(long descriptors) {
        return (int) Math.min(MAX_OF_TABLE, descriptors / PART_OF_TABLE);
    }

    /** {@link Long#MAX_VALUE} where nothing bounds them, or the system does not tell. */
    public static long max() {
        long max = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : 0;
        return max > 0 ? max : Long.MAX_VALUE;
    }
}
