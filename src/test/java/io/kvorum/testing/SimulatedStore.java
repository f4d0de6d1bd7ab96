package io.kvorum.testing;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Attributes;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridClock;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import java.util.Map;
import java.util.TreeMap;

/** An in-memory model of one node's storage. It creates versions, merges records and refuses writes by the real engine's rules. */
public final class SimulatedStore {
    /** The node's name in vector clocks. */
    private final String actor;

    private final ConflictPolicy policy;
    private final long maxSkewMillis;
    private final HybridClock hybridClock;
    private final Map<String, Record> records = new TreeMap<>();

    /** The counter of the last dot that this node created. */
    private long counter;

    private long clockOffsetMillis;
    private boolean isDiskFull;

    public SimulatedStore(String nodeId, Clock clock, ConflictPolicy policy, long maxSkewMillis) {
        this.actor = nodeId + "@0000000000000001";
        this.policy = policy;
        this.maxSkewMillis = maxSkewMillis;
        this.hybridClock = new HybridClock(() -> clock.wallMillis() + clockOffsetMillis, maxSkewMillis);
    }

    /** Sets the offset of this node's wall clock from the true time. */
    public void setClockOffset(long millis) {
        clockOffsetMillis = millis;
    }

    public void setDiskFull(boolean isFull) {
        isDiskFull = isFull;
    }

    /** Returns the node's record of the key, or null if it has none. */
    public Record get(String key) {
        return records.get(key);
    }

    Record write(WriteRequest request) {
        requireFreeSpace();
        Versioned before = currentVersion(request.key());
        HybridTimestamp floor = before.maxTimestamp();
        VectorClock covered = null;
        if (request.context() != null) {
            requireNoSkew(request.context().timestamp());
            floor = floor.max(request.context().timestamp());
            covered = request.context().clock();
        }
        Dot dot = new Dot(actor, ++counter);
        HybridTimestamp timestamp = hybridClock.tick(floor);
        Attributes attributes = request.expiry() == null
                ? request.attributes()
                : request.expiry().beside(request.attributes(), hybridClock.millis());
        Versioned after = before.write(dot, timestamp, covered, request.value(), attributes, policy);
        return save(Record.of(request.key(), after));
    }

    void merge(Record incoming) {
        requireNoSkew(incoming.versioned().maxTimestamp());
        hybridClock.observe(incoming.versioned().maxTimestamp());
        Versioned before = currentVersion(incoming.key());
        Versioned merged = before.merge(incoming.versioned(), policy);
        if (!merged.equals(before)) {
            requireFreeSpace();
            save(Record.of(incoming.key(), merged));
        }
    }

    private Versioned currentVersion(String key) {
        Record record = records.get(key);
        return record == null ? Versioned.empty() : record.versioned();
    }

    private Record save(Record record) {
        records.put(record.key(), record);
        return record;
    }

    private void requireFreeSpace() {
        if (isDiskFull) {
            throw new KvorumException(FailureCode.DISK_FULL, actor + " has no room");
        }
    }

    private void requireNoSkew(HybridTimestamp timestamp) {
        long ahead = hybridClock.aheadMillis(timestamp);
        if (ahead > maxSkewMillis) {
            throw new KvorumException(FailureCode.CLOCK_SKEW, timestamp + " is " + ahead + " ms ahead of " + actor);
        }
    }
}
