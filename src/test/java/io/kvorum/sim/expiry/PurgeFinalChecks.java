package io.kvorum.sim.expiry;

import io.kvorum.bus.StorageMessages;
import io.kvorum.check.Violation;
import io.kvorum.replication.KeysRequest;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.sim.cluster.QuotaRecount;
import io.kvorum.sim.cluster.SimCluster;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.runtime.SimClock;
import io.kvorum.storage.table.ListedPage;
import io.kvorum.version.Receipts;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The final check of every simulation: expired values must be freed within a minute, and each node's key count and
 * quota usage must match its records.
 */
public final class PurgeFinalChecks {
    private static final long SECOND = 1_000_000_000L;
    private static final int TIMEOUT_SECONDS = 60;

    private final SimCluster cluster;

    public PurgeFinalChecks(SimCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Runs the checks, after faults and writes have stopped.
     */
    public void check(List<SimNode> members) {
        long startMillis = new SimClock(cluster.time()).wallMillis();
        long deadline = cluster.time().nowNanos() + TIMEOUT_SECONDS * SECOND;
        for (SimNode node : members) {
            while (true) {
                Optional<String> problem = findUnreclaimed(node, startMillis).or(() -> findMiscount(node));
                if (problem.isEmpty()) {
                    break;
                }
                if (cluster.time().nowNanos() > deadline) {
                    cluster.history().verify();
                    throw new Violation(Violation.Promise.ROOM_COMES_BACK, node.id() + " " + problem.get());
                }
                cluster.time().advance(2 * SECOND);
            }
            QuotaRecount.check(cluster, node, records(node));
        }
    }

    private Optional<String> findUnreclaimed(SimNode node, long startMillis) {
        return records(node).stream()
                .filter(record -> hasReclaimableData(record.versioned(), startMillis))
                .findFirst()
                .map(record -> "still holds " + record);
    }

    private static boolean hasReclaimableData(Versioned state, long startMillis) {
        return state.values().stream().anyMatch(value -> value.isOver(startMillis))
                || (state.latest().millis() <= startMillis && Receipts.areWorthStripping(state));
    }

    /** Compares the node's key count with a listing. Values that expired since the check began may still be counted. */
    private Optional<String> findMiscount(SimNode node) {
        long now = node.clock().wallMillis();
        long justExpired = records(node).stream()
                .map(Record::versioned)
                .filter(state ->
                        !state.values().isEmpty() && state.shownAt(now).values().isEmpty())
                .count();
        int listed = 0;
        String after = null;
        do {
            ListedPage page = await(node.process()
                    .request(
                            new StorageMessages.ListKeys(new KeysRequest("", after, 1_000, 1 << 20)),
                            SimSettings.TIMEOUT_MILLIS));
            listed += page.keys().size();
            after = page.upTo();
        } while (after != null);
        int counted = node.process().storage().keyCount();
        return counted == listed + justExpired
                ? Optional.empty()
                : Optional.of("counts " + counted + " keys and lists " + listed);
    }

    /** Returns all records that the node stores. */
    List<Record> records(SimNode node) {
        List<Record> records = new ArrayList<>();
        String cursor = null;
        do {
            RecordWalk.Page page = await(node.process().coordinator().storage().walk(key -> true, cursor));
            page.records().forEach(held -> records.add(held.record()));
            cursor = page.cursor();
        } while (cursor != null);
        return records;
    }

    private <T> T await(Future<T> response) {
        cluster.time().runUntil(response::isComplete, TIMEOUT_SECONDS * SECOND);
        if (!response.succeeded()) {
            throw new Violation(Violation.Promise.SERVES_AGAIN, "A node does not show its records: " + response);
        }
        return response.result();
    }
}
