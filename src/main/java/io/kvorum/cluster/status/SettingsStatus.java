package io.kvorum.cluster.status;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings of a node that must fit those of the other nodes.
 *
 * @param matching the values of the settings that must be equal, by name
 * @param w the W that the node applies to a write that names none
 * @param r the same for reads
 */
public record SettingsStatus(Map<String, String> matching, long w, long r) {
    public static final String CONFLICTS = "conflicts";

    public SettingsStatus {
        matching = Collections.unmodifiableMap(new TreeMap<>(matching));
    }
}
