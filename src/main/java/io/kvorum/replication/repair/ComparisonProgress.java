package io.kvorum.replication.repair;

import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.task.Tasks;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;

/**
 * The share of a {@link Comparison} that is done, measured in the key ranges that this node shares with each other
 * node. A comparison becomes a task only once it has found records to visit, because equal replicas are compared in a
 * moment.
 */
final class ComparisonProgress {
    private final Tasks tasks;
    /** For each node, the share of the ring that has been searched. */
    private final Map<String, Double> searched = new HashMap<>();

    private double total;
    private double done;
    /** Null until records are visited. */
    private Task task;

    ComparisonProgress(Tasks tasks) {
        this.tasks = tasks;
    }

    /** Adds the ranges that are to be compared with one node. */
    void expect(KeyRanges shared) {
        total += shared.share();
    }

    /** Notes all the ranges that have been searched at a node. They are done after the next scan. */
    void searched(String node, KeyRanges ranges) {
        searched.put(node, ranges.share());
    }

    void scanned() {
        done = searched.values().stream().mapToDouble(share -> share).sum();
    }

    /** Reports visited records, and completes when more may be visited. */
    Future<Void> visited(long bytes) {
        if (task == null && bytes > 0) {
            task = tasks.begin(TaskKind.ANTI_ENTROPY);
        }
        return task == null ? Future.succeededFuture() : task.advanced(Math.min(1, done / total), bytes);
    }

    void end() {
        if (task != null) {
            task.end();
        }
    }
}
