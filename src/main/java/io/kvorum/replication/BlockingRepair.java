package io.kvorum.replication;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.Quorum;
import io.kvorum.quorum.RepairPlan;
import io.kvorum.quorum.Verdict;
import io.kvorum.quorum.WriteTally;
import io.kvorum.text.ListFormat;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Record;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * A read repair that holds back the read's response until enough replicas have the value that the read will return.
 * Replicas that the read found stale are sent the merged record. Replicas that respond only after the read's quorum was
 * reached count if they already hold the merged record, and are sent it otherwise.
 */
final class BlockingRepair {
    private final ReadRepair repair;
    private final RepairPlan plan;
    private final ConflictPolicy policy;

    /** Counts the replicas that are known to have the merged record. */
    private final WriteTally holders;

    /** Completes when the holders form a write quorum. */
    private final Promise<Void> quorumReached = Promise.promise();

    private boolean isKeyReserved;
    private boolean isRefused;

    /**
     * Creates the repair without sending anything.
     *
     * @param plan must have a merged record
     */
    BlockingRepair(ReadRepair repair, RepairPlan plan, Quorum required, ConflictPolicy policy) {
        this.repair = repair;
        this.plan = plan;
        this.policy = policy;
        this.holders = new WriteTally(required);
    }

    /** Completes when enough replicas have the merged record on disk, and fails when that becomes impossible. */
    Future<Void> start() {
        plan.holders().forEach(holders::acked);
        plan.stale().forEach(this::send);
        decide();
        return quorumReached.future();
    }

    /**
     * Counts a replica that responded after the read's quorum was reached. The record is null if the replica does not know
     * the key.
     */
    void responded(String node, Record recordOrNull) {
        if (recordOrNull != null
                && recordOrNull.versioned().covers(plan.merged().versioned(), policy)) {
            holders.acked(node);
            decide();
        } else {
            send(node);
        }
    }

    /** Counts a replica that failed the read as failed here too, without sending it the merged record. */
    void failed(String node) {
        holders.failed(node);
        decide();
    }

    /**
     * Whether a later plan has the same merged state, so that its stale replicas have already been sent all that they
     * lack.
     */
    boolean coversAll(RepairPlan later) {
        return later.merged().versioned().equals(plan.merged().versioned());
    }

    /** Whether a replica refused the merged record because it has made a Paxos promise for the key since the read. */
    boolean isKeyReserved() {
        return isKeyReserved;
    }

    /**
     * Whether a replica refused the merged record as invalid, as replicas do with an old value from a departed node.
     */
    boolean isRefused() {
        return isRefused;
    }

    private void send(String node) {
        repair.send(node, plan.merged()).onComplete(done -> {
            if (done.succeeded()) {
                holders.acked(node);
            } else {
                isKeyReserved |= ReplicaFailures.isReserved(done.cause());
                isRefused |= ReplicaFailures.is(done.cause(), FailureCode.INVALID_REQUEST);
                holders.failed(node);
            }
            decide();
        });
    }

    private void decide() {
        Verdict verdict = holders.verdict();
        if (verdict == Verdict.REACHED) {
            quorumReached.tryComplete();
        } else if (verdict == Verdict.IMPOSSIBLE) {
            quorumReached.tryFail(new KvorumException(
                    FailureCode.READ_QUORUM_UNAVAILABLE,
                    "Could not write the latest value to " + ListFormat.format(holders.failedNodes())
                            + (holders.ackedBy().isEmpty() ? "" : "; it is stored only on ")
                            + ListFormat.format(holders.ackedBy())));
        }
    }
}
