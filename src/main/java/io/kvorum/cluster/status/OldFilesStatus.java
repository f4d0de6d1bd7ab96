package io.kvorum.cluster.status;

import java.util.List;
import java.util.SortedMap;

/**
 * What remains to be done after a node has started on an old copy of its files.
 *
 * @param checking whether the node is still comparing the old values with the other replicas
 * @param setAsideKeys the total number of records in the node's set-aside files
 * @param setAsideFiles the paths of the oldest of those files
 */
public record OldFilesStatus(boolean checking, long setAsideKeys, List<String> setAsideFiles) {
    private static final int MAX_FILES = 10;

    public OldFilesStatus {
        setAsideFiles = setAsideFiles.stream().limit(MAX_FILES).toList();
    }

    /** Summarizes the set-aside files, given as a map from each path to its number of records. */
    public static OldFilesStatus of(boolean checking, SortedMap<String, Long> setAside) {
        return new OldFilesStatus(
                checking, setAside.values().stream().mapToLong(Long::longValue).sum(), List.copyOf(setAside.keySet()));
    }
}
