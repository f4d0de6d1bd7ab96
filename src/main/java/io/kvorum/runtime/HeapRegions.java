package io.kvorum.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/** The regions into which G1 divides the heap. An object larger than half a region occupies whole regions. */
public final class HeapRegions {
    private HeapRegions() {}

    /** The region size, or 0 if this JVM's collector has no regions. */
    public static int bytes() {
        try {
            HotSpotDiagnosticMXBean flags = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return flags == null
                    ? 0
                    : Integer.parseInt(flags.getVMOption("G1HeapRegionSize").getValue());
        } catch (IllegalArgumentException noSuchFlag) {
            return 0;
        }
    }
}
