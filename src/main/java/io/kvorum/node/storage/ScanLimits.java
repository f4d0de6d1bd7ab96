package io.kvorum.node.storage;

/**
 * Limits on the scan work that one storage request may do. They are not user settings. The simulation lowers them
 * because it has few keys.
 *
 * @param pageRecords the maximum number of records in a page of a scan
 * @param digestSlices the maximum number of slices hashed per request
 */
public record ScanLimits(int pageRecords, int digestSlices) {
    public static final ScanLimits DEFAULT = new ScanLimits(1_024, 64);
}
