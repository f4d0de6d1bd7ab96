package io.kvorum.sim.cluster;

import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.node.coordinator.CoordinatorService;
import io.kvorum.node.storage.StorageService;
import io.kvorum.peer.Wire;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.version.ConflictPolicy;
import io.vertx.core.buffer.Buffer;

/** Looks at what could grow: batches as they travel, and the queues and records of each node, every quarter of a second. */
final class Bounds {
    private static final long EVERY_NANOS = 250_000_000L;
    /** Three lanes to each peer for what is small, each with eight batches waiting at the most, see {@code peer.PeerBatcher}. */
    private static final int WAITING_BATCHES = 3 * 8;

    private final SimCluster cluster;

    Bounds(SimCluster cluster) {
        this.cluster = cluster;
    }

    void watch() {
        cluster.nodes().forEach(this::look);
        cluster.time().after(EVERY_NANOS, this::watch);
    }

    private void look(SimNode node) {
        SimProcess process = node.process();
        CoordinatorService coordinator = process == null ? null : process.coordinator();
        if (coordinator == null) {
            return;
        }
        int peers = cluster.nodes().size() - 1;
        int maxCalls = peers * WAITING_BATCHES * cluster.settings().batchRecords();
        require(
                coordinator.peers().waiting() <= maxCalls,
                node.id() + " has " + coordinator.peers().waiting() + " calls waiting");
        for (SimFront front : process.fronts()) {
            require(
                    front.waitingForPeers() <= maxCalls,
                    node.id() + " has " + front.waitingForPeers() + " calls waiting on a front loop");
        }
        lookAtMemory(node, process.storage());
        long hintBytes = 0;
        for (SimNode other : cluster.nodes()) {
            if (other == node) {
                // What its full disk took back is kept whatever the setting.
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
     * Records may pass their limit by the writes that waited for the disk when it was reached, and by growing clocks. Here that is less
     * than the limit again, also after a recovery. One record with siblings may be larger than that.
     */
    private void lookAtMemory(SimNode node, StorageService storage) {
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

    /** A batch is as large as it may be, unless it is a single record that is larger. */
    void arrived(String to, Wire.Call call) {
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

    private void require(boolean kept, String found) {
        if (!kept) {
            cluster.broken(new Violation(Promise.BOUNDED, found));
        }
    }
}
