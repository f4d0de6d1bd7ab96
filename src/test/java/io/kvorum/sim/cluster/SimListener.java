package io.kvorum.sim.cluster;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.ReplicaFailures;
import io.kvorum.replication.ReplicationListener;
import io.kvorum.replication.transfer.TransferListener;
import io.kvorum.sim.runtime.SimTime;
import io.kvorum.storage.StorageListener;
import io.kvorum.testing.Coverage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Turns the storage, replication and transfer events of one simulated process into coverage points and trace entries. The event names are
 * part of the trace hash, and tests require them by name.
 */
final class SimListener implements StorageListener, ReplicationListener, TransferListener {
    private final String node;
    private final Coverage coverage;
    private final SimTime time;
    private final Consumer<Supplier<String>> log;
    private final Consumer<Throwable> onFatal;
    private final Runnable onDataLossDetected;
    /** Whether the node has reported that it cannot check its old files without the operator. */
    private boolean awaitsOperator;

    private Runnable onDroppedBatch = () -> {};
    private Runnable onCheckAfterExclusion = () -> {};

    private final Promise<String> damage = Promise.promise();

    /**
     * Creates the listener for one incarnation of a node.
     *
     * @param onFatal is called when the process must exit, as after a failed fsync
     * @param onDataLossDetected is called when the node learns from a peer that it has lost data
     */
    SimListener(
            String node,
            Coverage coverage,
            SimTime time,
            Consumer<Supplier<String>> log,
            Consumer<Throwable> onFatal,
            Runnable onDataLossDetected) {
        this.node = node;
        this.coverage = coverage;
        this.time = time;
        this.log = log;
        this.onFatal = onFatal;
        this.onDataLossDetected = onDataLossDetected;
    }

    void onDroppedBatch(Runnable observer) {
        onDroppedBatch = observer;
    }

    void onCheckAfterExclusion(Runnable observer) {
        onCheckAfterExclusion = observer;
    }

    /** Counts an event without changing the trace. */
    void count(String event) {
        coverage.count(event);
    }

    private void recordEvent(String event, String to) {
        recordEvent(event);
        coverage.count(event + " to " + to);
    }

    private void recordEvent(String event) {
        coverage.count(event);
        time.trace(event, node.hashCode());
    }

    @Override
    public void batchCommitted(int records, long bytes, long fsyncNanos) {
        if (records > 1) {
            coverage.count("group commit of several");
        }
        time.trace("commit", records);
    }

    @Override
    public void fatal(Throwable cause) {
        recordEvent("stopped after a failed fsync");
        onFatal.accept(cause);
    }

    @Override
    public void recoveryProgress(String file, long bytesRead, long bytesTotal, int keys) {
        coverage.count(file.startsWith("snapshot") ? "recovery reads a snapshot" : "recovery step");
    }

    @Override
    public void notice(String message) {
        log.accept(() -> node + ": " + message);
        if (message.startsWith("Truncated wal-")) {
            recordEvent("torn tail cut");
        } else if (message.startsWith("Removed wal-")) {
            recordEvent("unfinished segment removed");
        } else if (message.contains("missing one of this node's earlier writes")) {
            recordEvent("actor renewed, others remembered more");
        } else if (message.startsWith("This node's data is out of date")) {
            recordEvent("values set aside");
        } else if (message.contains("this node will be full in")) {
            recordEvent("filling up while a member is down");
        } else if (message.endsWith("will reject writes until space is freed")) {
            recordEvent("disk full met by a batch");
            onDroppedBatch.run();
        }
    }

    @Override
    public void skewRefused() {
        recordEvent("clock skew refused");
    }

    @Override
    public void snapshotTaken() {
        recordEvent("snapshot taken");
    }

    @Override
    public void scrubFoundDamage() {
        recordEvent("scrub found damage");
    }

    @Override
    public void tableDamaged(String message) {
        damage.tryComplete(message);
    }

    /** Completes when the running store has found its table damaged. */
    Future<String> damage() {
        return damage.future();
    }

    @Override
    public void scrubCompleted() {
        recordEvent("scrub completed");
    }

    @Override
    public void requestEnded(Kind kind, Result result) {
        recordEvent(kind + " " + result);
    }

    @Override
    public void repaired(String to) {
        recordEvent("repaired", to);
    }

    @Override
    public void repairFailed(String to) {
        recordEvent("repair failed");
    }

    @Override
    public void forwarded(String to) {
        recordEvent("forwarded", to);
    }

    @Override
    public void roundEnded(boolean written) {
        recordEvent(written ? "round done" : "round failed");
    }

    @Override
    public void deferred(Kind kind) {
        coverage.count(kind == Kind.WRITE ? "copy deferred" : "fetch deferred");
    }

    @Override
    public void hedged(String late) {
        recordEvent("hedged");
    }

    @Override
    public void hintsDelivered(String to) {
        recordEvent("redelivered", to);
    }

    @Override
    public void hintDropped(String to) {
        recordEvent("redelivery dropped");
    }

    @Override
    public void comparing(Set<String> nodes) {
        recordEvent("comparison begun");
    }

    @Override
    public void compared(Set<String> nodes, long records, long repaired) {
        recordEvent(nodes.isEmpty() ? "comparison given up" : repaired > 0 ? "comparison repaired" : "compared");
    }

    @Override
    public void removed(int records) {
        recordEvent("record removed");
    }

    @Override
    public void cleanedUp(long records) {
        recordEvent("records cleaned up");
    }

    @Override
    public void expiredRecordPurged() {
        recordEvent("ended record removed");
    }

    @Override
    public void purged(int tombstones) {
        if (tombstones > 0) {
            recordEvent("tombstones purged");
            coverage.add("key purged", tombstones);
        }
    }

    @Override
    public void purgeEnded(long removed, Set<String> silent, Set<String> down) {
        if (!silent.isEmpty()) {
            recordEvent("purge held up");
        }
    }

    @Override
    public void checkingOldFiles(Set<String> awaited) {
        if (!awaited.isEmpty()) {
            recordEvent("old files wait for a member");
        }
    }

    @Override
    public void cannotCheckOldFiles(Set<String> replicas) {
        log.accept(() -> node + ": cannot check its old files, because " + replicas + " miss a source");
        recordEvent("old files wait for the operator");
        awaitsOperator = true;
    }

    @Override
    public void checkHeldUp(Throwable cause) {
        log.accept(() -> node + ": cannot finish its check: " + cause.getMessage());
        recordEvent(ReplicaFailures.isFull(cause) ? "check waits for room" : "check fails");
    }

    @Override
    public void comparisonHeldUp(String member, Throwable refusal) {
        recordEvent("comparison waits for room");
    }

    @Override
    public void excludedNodeIsFull(String member) {
        recordEvent("excluded member is full");
    }

    @Override
    public void purgingWithout(String member) {
        log.accept(() -> node + ": purges without " + member);
        recordEvent("compared without a member");
    }

    @Override
    public void checkingAfterExclusion() {
        log.accept(() -> node + ": was excluded");
        recordEvent("check after an exclusion");
        onCheckAfterExclusion.run();
    }

    boolean awaitsOperator() {
        return awaitsOperator;
    }

    @Override
    public void checkedOldFiles(long keptInDoubt) {
        awaitsOperator = false;
        log.accept(() -> node + ": has checked its old files, and keeps " + keptInDoubt + " values in doubt");
        recordEvent(keptInDoubt == 0 ? "old files checked" : "old values kept in doubt");
    }

    @Override
    public void behind(Incarnation remembered) {
        recordEvent("found to lack data");
        onDataLossDetected.run();
    }

    @Override
    public void started(Topology topology, double share, List<String> sources, int needed) {
        log.accept(() -> node + ": receives " + share + " from " + sources + ", needs " + needed + ", " + topology);
        recordEvent("range transfer started");
    }

    @Override
    public void received(int records) {
        coverage.count("range transfer page");
        coverage.add("record transferred", records);
    }

    @Override
    public void sourceFailed(String source, Throwable failure, long retryMillis) {
        recordEvent("range transfer source failed");
    }

    @Override
    public void sourceGivenUp(String source) {
        recordEvent("range transfer source given up");
    }

    @Override
    public void finished(Topology topology, long records) {
        log.accept(() -> node + ": received its ranges, " + records + " records");
        recordEvent("range transfer finished");
    }

    @Override
    public void notSaved(Throwable failure) {
        recordEvent("settled topology not saved");
    }
}
