package io.kvorum.spring;

import io.kvorum.api.Kvorum;
import io.kvorum.api.KvorumException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** What the health indicators of both versions of Spring Boot report. */
record ClusterHealth(String status, Map<String, Object> details) {
    private static final Set<String> SHOWN = Set.of("id", "cluster", "version", "members", "reachable");

    static ClusterHealth of(Kvorum kv) {
        try {
            return of(kv.health().details());
        } catch (KvorumException e) {
            // Only a node that is ready and knows the account gets as far as refusing the details.
            return e.code().equals("forbidden")
                    ? new ClusterHealth("UP", Map.of("members", "unknown (requires the monitor permission)"))
                    : new ClusterHealth("DOWN", Map.of("error", e.getMessage()));
        }
    }

    /** A node that is cut off from the others is still ready, but can serve neither locks nor sessions. */
    static ClusterHealth of(Map<String, Object> answer) {
        Map<String, Object> details = new HashMap<>(answer);
        details.keySet().retainAll(SHOWN);
        if (details.get("members") instanceof Number members
                && details.get("reachable") instanceof Number reachable
                && reachable.intValue() <= members.intValue() / 2) {
            details.put("error", "The node cannot reach a majority of the cluster members");
            return new ClusterHealth("DOWN", details);
        }
        return new ClusterHealth("UP", details);
    }
}
