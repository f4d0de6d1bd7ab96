package io.kvorum.quorum;

import io.kvorum.version.Record;
import java.util.List;

/**
 * The read repair that a read calls for: send the {@code merged} record to the {@code stale} replicas.
 *
 * @param merged the merge of all responses; null only if no responding replica knows the key
 * @param stale the replicas that responded with any other state, in preference order. They lack the key, have missed a
 *     write, or hold a value that has been superseded
 * @param holders the replicas that responded with exactly the merged state, in preference order
 */
public record RepairPlan(Record merged, List<String> stale, List<String> holders) {
    public RepairPlan {
        stale = List.copyOf(stale);
        holders = List.copyOf(holders);
    }
}
