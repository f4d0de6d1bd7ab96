package io.kvorum.sim.cluster;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Topology;
import io.kvorum.replication.ReplicationListener;
import io.kvorum.replication.transfer.TransferListener;
import io.kvorum.sim.runtime.SimTime;
import io.kvorum.storage.StorageListener;
import io.kvorum.testing.Coverage;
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
    private final Consumer<Throwable> fatal;
    private final Runnable foundBehind;
    /** Whether the node has reported that it cannot check its old files without the operator. */
    private boolean awaitsOperator;

    /**
     * Creates the listener for one incarnation of a node.
     *
     * @param fatal is called when the process must exit, as after a failed fsync
     * @param foundBehind is called when the node learns from a peer that it has lost data
     */
    SimListener(
            String node,
            Coverage coverage,
            SimTime time,
            Consumer<Supplier<String>> log,
            Consumer<Throwable> fatal,
            Runnable foundBehind) {
        this.node = node;
        this.coverage = coverage;
        this.time = time;
        this.log = log;
        this.fatal = fatal;
        this.foundBehind = foundBehind;
    }

    private void saw(String what) {
        coverage.count(what);
        time.trace(what, node.hashCode());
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
        saw("stopped after a failed fsync");
        fatal.accept(cause);
    }

    @Override
    public void recoveryProgress(String file, long bytesRead, long bytesTotal, int keys) {
        coverage.count(file.startsWith("snapshot") ? "recovery reads a snapshot" : "recovery step");
    }

    @Override
    public void notice(String message) {
        log.accept(() -> node + ": " + message);
        if (message.startsWith("Truncated wal-")) {
            saw("torn tail cut");
        } else if (message.startsWith("Removed wal-")) {
            saw("unfinished segment removed");
        } else if (message.contains("missing one of this node's earlier writes")) {
            saw("actor renewed, others remembered more");
        } else if (message.startsWith("This node's data is out of date")) {
            saw("values set aside");
        } else if (message.endsWith("will reject writes until space is freed")) {
            saw("disk full met by a batch");
        }
    }

    @Override
    public void skewRefused() {
        saw("clock skew refused");
    }

    @Override
    public void snapshotTaken() {
        saw("snapshot taken");
    }

    @Override
    public void scrubFoundDamage() {
        saw("scrub found damage");
    }

    @Override
    public void scrubCompleted() {
        saw("scrub completed");
    }

    @Override
    public void requestEnded(Kind kind, Result result) {
        saw(kind + " " + result);
    }

    @Override
    public void repaired(String to) {
        saw("repaired");
    }

    @Override
    public void repairFailed(String to) {
        saw("repair failed");
    }

    @Override
    public void forwarded(String to) {
        saw("forwarded");
    }

    @Override
    public void roundEnded(boolean written) {
        saw(written ? "round done" : "round failed");
    }

    @Override
    public void deferred(Kind kind) {
        coverage.count(kind == Kind.WRITE ? "copy deferred" : "fetch deferred");
    }

    @Override
    public void hedged(String late) {
        saw("hedged");
    }

    @Override
    public void hintsDelivered(String to) {
        saw("redelivered");
    }

    @Override
    public void hintDropped(String to) {
        saw("redelivery dropped");
    }

    @Override
    public void comparing(Set<String> nodes) {
        saw("comparison begun");
    }

    @Override
    public void compared(Set<String> nodes, long records, long repaired) {
        saw(nodes.isEmpty() ? "comparison given up" : repaired > 0 ? "comparison repaired" : "compared");
    }

    @Override
    public void removed(int records) {
        saw("record removed");
    }

    @Override
    public void cleanedUp(long records) {
        saw("records cleaned up");
    }

    @Override
    public void expiredRecordPurged() {
        saw("ended record removed");
    }

    @Override
    public void purged(int tombstones) {
        if (tombstones > 0) {
            saw("tombstones purged");
            coverage.add("key purged", tombstones);
        }
    }

    @Override
    public void purgeEnded(long removed, Set<String> silent, Set<String> down) {
        if (!silent.isEmpty()) {
            saw("purge held up");
        }
    }

    @Override
    public void checkingOldFiles(Set<String> awaited) {
        if (!awaited.isEmpty()) {
            saw("old files wait for a member");
        }
    }

    @Override
    public void cannotCheckOldFiles(Set<String> replicas) {
        log.accept(() -> node + ": cannot check its old files, because " + replicas + " miss a source");
        saw("old files wait for the operator");
        awaitsOperator = true;
    }

    boolean awaitsOperator() {
        return awaitsOperator;
    }

    @Override
    public void checkedOldFiles(long keptInDoubt) {
        awaitsOperator = false;
        log.accept(() -> node + ": has checked its old files, and keeps " + keptInDoubt + " values in doubt");
        saw(keptInDoubt == 0 ? "old files checked" : "old values kept in doubt");
    }

    @Override
    public void behind(Incarnation remembered) {
        saw("found to lack data");
        foundBehind.run();
    }

    @Override
    public void started(Topology topology, double share, List<String> sources, int needed) {
        log.accept(() -> node + ": receives " + share + " from " + sources + ", needs " + needed + ", " + topology);
        saw("range transfer started");
    }

    @Override
    public void received(int records) {
        coverage.count("range transfer page");
        coverage.add("record transferred", records);
    }

    @Override
    public void sourceFailed(String source, Throwable failure, long retryMillis) {
        saw("range transfer source failed");
    }

    @Override
    public void sourceGivenUp(String source) {
        saw("range transfer source given up");
    }

    @Override
    public void finished(Topology topology, long records) {
        log.accept(() -> node + ": received its ranges, " + records + " records");
        saw("range transfer finished");
    }

    @Override
    public void notSaved(Throwable failure) {
        saw("settled topology not saved");
    }
}
