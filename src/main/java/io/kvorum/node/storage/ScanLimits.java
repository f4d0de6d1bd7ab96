package io.kvorum.node.storage;

/**
 * How much of a scan one question to the storage gets. No user sets these; the simulation lowers them, because it has few keys.
 *
 * @param pageRecords records in a page of a walk
 * @param digestSlices slices of the store that are hashed
 */
public record ScanLimits(int pageRecords, int digestSlices) {
    public static final ScanLimits DEFAULT = new ScanLimits(1_024, 64);
}
