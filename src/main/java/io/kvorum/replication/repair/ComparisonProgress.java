package io.kvorum.replication.repair;

import io.kvorum.replication.task.Task;
import io.kvorum.replication.task.TaskKind;
import io.kvorum.replication.task.Tasks;
import io.kvorum.ring.KeyRanges;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The task of {@link AntiEntropy}, whose share is measured in the key ranges that this node shares with each other
 * node. A {@link Comparison} becomes a task only once it visits records or waits long for digests, because equal
 * replicas are compared in a moment. If it fails without repairing anything, the next one continues the task, so that
 * repeated failures show as a stall.
 */
final class ComparisonProgress {
    /** About a second of computing digests. */
    private static final int POLLS_UNTIL_SHOWN = 200;

    private final Tasks tasks;
    /** For each node of the comparison, the share of the ring that has been searched. */
    private final Map<String, Double> searched = new HashMap<>();

    private double total;
    private double done;
    /** An estimate of the records that the current or next scan has to visit. */
    private double toVisit;

    private long polls;
    /** Whether the current comparison has reported a step. */
    private boolean hasReported;
    /** Null while there is nothing to show. */
    private Task task;

    ComparisonProgress(Tasks tasks) {
        this.tasks = tasks;
    }

    /** Begins a comparison of these ranges with each node. */
    void begin(Map<String, KeyRanges> shared) {
        searched.clear();
        shared.keySet().forEach(node -> searched.put(node, 0.0));
        total = shared.values().stream().mapToDouble(KeyRanges::share).sum();
        done = 0;
        toVisit = 0;
        polls = 0;
        hasReported = false;
    }

    /** Notes that a node is still computing digests. */
    void polled() {
        if (hasReported || ++polls >= POLLS_UNTIL_SHOWN) {
            report(done, 0);
        }
    }

    /**
     * Notes a step of the search at a node.
     *
     * @param ranges all that have been searched there. They are done once their differing records have been visited
     * @param records an estimate of the differing records that this step has found
     */
    void searched(String node, KeyRanges ranges, double records) {
        searched.put(node, ranges.share());
        toVisit += records;
        if (toVisit == 0) {
            scanned();
        }
    }

    /**
     * Reports a step of a scan, and completes when the next may follow.
     *
     * @param records how many the scan has visited so far
     */
    Future<Void> visited(long records, long bytes) {
        double ofScan = records / Math.max(toVisit, records + 1.0);
        return hasReported || bytes > 0 ? report(done + ofScan * (searched() - done), bytes) : Future.succeededFuture();
    }

    void scanned() {
        done = searched();
        toVisit = 0;
    }

    private double searched() {
        return searched.values().stream().mapToDouble(share -> share).sum();
    }

    private Future<Void> report(double shareOfRing, long bytes) {
        if (task == null) {
            task = tasks.begin(TaskKind.ANTI_ENTROPY);
        }
        hasReported = true;
        return task.advanced(Math.min(1, shareOfRing / total), bytes);
    }

    /**
     * Notes the end of a comparison. One that has failed at once ends the task too, because the other node refuses
     * comparisons for as long as it receives its key ranges.
     *
     * @param completed the nodes with which all records were compared
     */
    void compared(Set<String> completed, long repaired) {
        if (hasReported && repaired == 0 && !completed.containsAll(searched.keySet())) {
            task.failed();
        } else {
            end();
        }
    }

    void end() {
        if (task != null) {
            task.end();
            task = null;
        }
    }
}
