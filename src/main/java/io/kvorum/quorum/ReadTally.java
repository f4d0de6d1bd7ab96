package io.kvorum.quorum;

import io.kvorum.failure.Invariant;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.kvorum.version.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The tally of one read: it counts the responses of the key's replicas, reconciles their versions, and finds the stale
 * replicas for read repair.
 *
 * <p>Only a replica's first response counts. A failure is not a response, so a response that arrives after a failure
 * still counts. As in {@link WriteTally}, only such a late response can lift an IMPOSSIBLE verdict. Not thread-safe.
 */
public final class ReadTally {
    private final String key;
    private final ReplicaResponses responses;
    private final ConflictPolicy policy;

    /**
     * Each replica's record, by its index in the preference list; null if the replica holds nothing or has not
     * responded.
     */
    private final Record[] held;

    /** The number of distinct replicas that have responded. */
    private int responseCount;

    /** The merge of all responses so far. Each new response resets it to null, and it is recomputed on demand. */
    private Versioned merged;

    /** The merged state as a record; null until first needed. */
    private Record mergedRecord;

    /**
     * @param replicas distinct node ids in preference order
     * @param required the responses needed, at least 1. If there are fewer replicas, the verdict is IMPOSSIBLE from the
     *     start
     */
    public ReadTally(String key, List<String> replicas, int required, ConflictPolicy policy) {
        this(key, new Quorum(replicas, required), policy);
    }

    public ReadTally(String key, Quorum quorum, ConflictPolicy policy) {
        this.key = Objects.requireNonNull(key, "key");
        this.responses = new ReplicaResponses(quorum);
        this.policy = Objects.requireNonNull(policy, "policy");
        this.held = new Record[responses.replicas().size()];
    }

    /** Counts a replica's response. The record is null if the replica does not know the key. */
    public void responded(String node, Record recordOrNull) {
        Invariant.check(
                recordOrNull == null || recordOrNull.key().equals(key),
                "a record of the tally's key",
                () -> recordOrNull + " for " + key);
        int index = responses.recordSuccess(node);
        if (index >= 0) {
            held[index] = recordOrNull == null || recordOrNull.versioned().isEmpty() ? null : recordOrNull;
            responseCount++;
            merged = null;
            mergedRecord = null;
        }
    }

    /** Counts a replica that refused, failed, or will not respond in time. */
    public void failed(String node) {
        responses.recordFailure(node);
    }

    public Verdict verdict() {
        return responses.verdict();
    }

    /** All replicas, in preference order. */
    public List<String> replicas() {
        return responses.replicas();
    }

    /** The number of responses needed. */
    public int required() {
        return responses.required();
    }

    /** The replicas that responded, in preference order. */
    public List<String> responders() {
        return responses.nodesIn(ReplicaResponses.State.SUCCEEDED);
    }

    /** The replicas that failed and have not responded since, in preference order. */
    public List<String> failedNodes() {
        return responses.nodesIn(ReplicaResponses.State.FAILED);
    }

    /** The replicas that have neither responded nor failed, in preference order. */
    public List<String> pending() {
        return responses.nodesIn(ReplicaResponses.State.PENDING);
    }

    /**
     * The merge of all responses, which is empty if no responding replica knows the key. Requires at least one
     * response.
     */
    public Versioned merged() {
        Invariant.check(responseCount > 0, "a response from at least one replica", () -> "none for " + key);
        if (merged == null) {
            merge();
        }
        return merged;
    }

    /**
     * The {@link #merged} state as a record, or null if that state is empty. Reuses a replica's record if it has
     * exactly that state.
     */
    public Record mergedRecord() {
        Versioned state = merged();
        if (mergedRecord == null && !state.isEmpty()) {
            mergedRecord = toRecord(state);
        }
        return mergedRecord;
    }

    private void merge() {
        Versioned joined = Versioned.empty();
        Record previous = null;
        for (Record record : held) {
            // Replicas usually agree byte for byte, and then there is nothing to merge or to encode.
            if (record != null && !record.equals(previous)) {
                joined = joined.merge(record.versioned(), policy);
                previous = record;
            }
        }
        merged = joined;
    }

    private Record toRecord(Versioned state) {
        for (Record record : held) {
            if (record != null && record.versioned().equals(state)) {
                return record;
            }
        }
        return Record.of(key, state);
    }

    /** Whether any replica responded with a state other than the merged one; false before the first response. */
    public boolean hasStale() {
        if (responseCount == 0) {
            return false;
        }
        Versioned state = merged();
        for (int i = 0; i < held.length; i++) {
            if (responses.hasSucceeded(i) && !holds(i, state)) {
                return true;
            }
        }
        return false;
    }

    private boolean holds(int index, Versioned state) {
        Record record = held[index];
        return (record == null ? Versioned.empty() : record.versioned()).equals(state);
    }

    /** The read repair that the responses so far call for. Requires at least one response. */
    public RepairPlan repairPlan() {
        Record target = mergedRecord();
        List<String> stale = new ArrayList<>();
        List<String> holders = new ArrayList<>();
        for (String node : responders()) {
            boolean same = holds(responses.replicas().indexOf(node), merged);
            (same ? holders : stale).add(node);
        }
        return new RepairPlan(target, stale, holders);
    }
}
