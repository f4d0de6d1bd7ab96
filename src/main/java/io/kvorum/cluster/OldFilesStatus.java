package io.kvorum.cluster;

import java.util.List;
import java.util.SortedMap;

/**
 * What remains to be done after a node has started on old files.
 *
 * @param checking whether it is still comparing their values with the other replicas
 * @param setAsideKeys records in all its set-aside files
 * @param setAsideFiles paths of the oldest of those files
 */
public record OldFilesStatus(boolean checking, long setAsideKeys, List<String> setAsideFiles) {
    private static final int MAX_FILES = 10;

    public OldFilesStatus {
        setAsideFiles = setAsideFiles.stream().limit(MAX_FILES).toList();
    }

    /** Sums up the files, which {@code setAside} maps from their paths to their numbers of records. */
    public static OldFilesStatus of(boolean checking, SortedMap<String, Long> setAside) {
        return new OldFilesStatus(
                checking, setAside.values().stream().mapToLong(Long::longValue).sum(), List.copyOf(setAside.keySet()));
    }
}
