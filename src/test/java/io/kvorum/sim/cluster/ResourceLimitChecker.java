package io.kvorum.sim.cluster;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.node.coordinator.CoordinatorService;
import io.kvorum.node.storage.StorageService;
import io.kvorum.peer.Wire;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.version.ConflictPolicy;
import io.vertx.core.buffer.Buffer;

/** Checks that nothing grows beyond its limit: each batch as it arrives, and each node's queues, hints and record memory every 250 ms. */
final class ResourceLimitChecker {
    private static final long INTERVAL_NANOS = 250_000_000L;
    /** Each peer has three lanes for small items, with at most eight pending batches each; see {@code PeerBatcher}. */
    private static final int MAX_PENDING_BATCHES = 3 * 8;

    private final SimCluster cluster;

    ResourceLimitChecker(SimCluster cluster) {
        this.cluster = cluster;
    }

    void checkPeriodically() {
        cluster.nodes().forEach(this::checkNode);
        cluster.time().schedule(INTERVAL_NANOS, this::checkPeriodically);
    }

    private void checkNode(SimNode node) {
        SimProcess process = node.process();
        CoordinatorService coordinator = process == null ? null : process.coordinator();
        if (coordinator == null) {
            return;
        }
        int peers = cluster.nodes().size() - 1;
        int maxCalls = peers * MAX_PENDING_BATCHES * cluster.settings().batchRecords();
        require(
                coordinator.peers().waiting() <= maxCalls,
                node.id() + " has " + coordinator.peers().waiting() + " calls waiting");
        for (SimFront front : process.fronts()) {
            require(
                    front.waitingForPeers() <= maxCalls,
                    node.id() + " has " + front.waitingForPeers() + " calls waiting on a front loop");
        }
        checkMemory(node, process.storage());
        long hintBytes = 0;
        for (SimNode other : cluster.nodes()) {
            if (other == node) {
                // A node's hints for itself hold writes that its full disk rejected, and are exempt from the limit.
                continue;
            }
            int waiting = coordinator.repair().hintedHandoff().waiting(other.id());
            require(
                    waiting <= cluster.settings().hintRecords(),
                    node.id() + " keeps " + waiting + " records for " + other.id());
            hintBytes += coordinator.repair().hintedHandoff().bytes(other.id());
        }
        long maxHintBytes = cluster.tuning().busy().maxBacklogBytes();
        require(
                hintBytes <= maxHintBytes,
                node.id() + " keeps " + hintBytes + " bytes of hints, " + maxHintBytes + " are allowed");
        if (hintBytes > maxHintBytes / 2) {
            cluster.coverage().count("hints near their memory limit");
        }
    }

    /**
     * Checks that records use at most twice their memory limit, even after recovery. They can overshoot it through writes that were waiting
     * for the disk, and through growing vector clocks. Clusters with siblings are exempt, because one record can be larger.
     */
    private void checkMemory(SimNode node, StorageService storage) {
        MemorySettings memory = node.memory();
        if (memory.offHeapBytes() > 0
                && storage.recordMemory() > memory.recordBytes()
                && storage.takenMemory() >= memory.recordBytes()) {
            cluster.coverage().count("records off the heap");
        }
        long excess = -storage.freeRecordMemory();
        if (excess > 0 && cluster.settings().policy() == ConflictPolicy.LWW) {
            cluster.coverage().count("full memory judged");
            require(excess <= memory.recordBytes(), node.id() + " holds " + excess + " bytes beyond " + memory);
        }
    }

    /** Checks a batch against its record and byte limits. A batch of one record may exceed the byte limit. */
    void checkBatch(String to, Wire.Call call) {
        Buffer body = call.body();
        if (!call.path().equals("/internal/replicate") && !call.path().equals("/internal/fetch")) {
            return;
        }
        int lines = 0;
        for (int i = 0; i < body.length(); i++) {
            lines += body.getByte(i) == '\n' ? 1 : 0;
        }
        require(
                lines <= cluster.settings().batchRecords(),
                to + " got " + lines + " lines in one call, "
                        + cluster.settings().batchRecords() + " are allowed");
        require(
                lines == 1 || body.length() <= SimSettings.BATCH_BYTES,
                to + " got " + body.length() + " bytes in one call, " + SimSettings.BATCH_BYTES + " are allowed");
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            cluster.reportViolation(new Violation(Promise.BOUNDED, message));
        }
    }
}
