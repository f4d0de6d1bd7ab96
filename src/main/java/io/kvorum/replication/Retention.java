package io.kvorum.replication;

import io.kvorum.version.Attribute;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;

/**
 * The rules for how long tombstones are kept. Once a tombstone is purged, nothing records that its key was deleted. By
 * then, no value that it superseded may be stored anywhere or be in transit.
 *
 * @param keepMillis the age from which a tombstone may be purged; 0 to keep all tombstones forever
 * @param underWayMillis the maximum transit time, from one node reading a record until another node has received it,
 *     including clock skew. At most a quarter of {@code keepMillis}
 * @param maxSkewMillis the maximum difference between the clocks of two nodes, which is twice {@code clock.maxSkewMs}
 * @param longestRequestMillis the maximum timeout that a request may specify
 * @see <a href="https://cassandra.apache.org/doc/latest/cassandra/managing/operating/compaction/tombstones.html">Tombstones
 *     in Cassandra</a>, where time alone decides
 */
public record Retention(long keepMillis, long underWayMillis, long maxSkewMillis, long longestRequestMillis) {
    /** No tombstone is ever removed. */
    public static final Retention FOR_EVER = new Retention(0, 0, 0, 0);

    /**
     * The latest time that has passed on every node's clock. A record that was needed only until then can be purged.
     */
    public long purgeableMillis(long wallMillis) {
        return wallMillis - maxSkewMillis;
    }

    /** Whether no node needs the record any more, so that it can be purged. */
    public boolean isPurgeable(Record record, long wallMillis) {
        return record.versioned().neededUntilMillis() <= purgeableMillis(wallMillis);
    }

    /** The maximum promise floor at this time. Every write that this node began below it has passed its deadline. */
    public long highestFloorMillis(long wallMillis) {
        return wallMillis - longestRequestMillis;
    }

    /** How soon after its timestamp a write normally reaches a replica, by the replica's clock. */
    public long timelyMillis() {
        return maxSkewMillis / 2;
    }

    /**
     * The retention for a node that is short of space: tombstones are kept only until nothing that they replaced can be
     * in transit.
     */
    public Retention shortened() {
        return new Retention(
                Math.min(keepMillis, timelyMillis() + underWayMillis),
                underWayMillis,
                maxSkewMillis,
                longestRequestMillis);
    }

    /** Whether tombstones are removed at all. */
    public boolean isLimited() {
        return keepMillis > 0;
    }

    /**
     * Whether the record holds only tombstones or expired values, and its last write or promise is old enough for a
     * purge. A record with key attributes that this build does not know never qualifies, because only the builds that
     * write them know how long they are needed.
     */
    public boolean hasExpired(Record record, long wallMillis) {
        return isLimited()
                && wallMillis - record.versioned().latest().millis() >= keepMillis
                && !holdsValue(record, wallMillis)
                && record.versioned()
                        .attributes()
                        .without(Attribute.NEEDED_UNTIL)
                        .without(Attribute.PROMISED)
                        .without(Attribute.PLAIN_UNTIL)
                        .without(Attribute.ROUNDS_AFTER)
                        .isEmpty();
    }

    private boolean holdsValue(Record record, long wallMillis) {
        return record.versioned().shownAt(purgeableMillis(wallMillis)).hasValue();
    }

    /**
     * Whether another node may be right that a tombstone from the given time has been kept long enough, allowing for
     * clock skew.
     */
    public boolean mayHaveExpired(long deletedMillis, long wallMillis) {
        return isLimited() && wallMillis - deletedMillis >= keepMillis - underWayMillis;
    }

    /** Whether the record is so old that a tombstone that supersedes all of it may be purged soon. */
    public boolean isOld(Record record, long wallMillis) {
        return isOld(record.versioned().maxTimestamp(), wallMillis);
    }

    /**
     * Whether the record holds a value so old that its tombstone, if there is one, may be purged soon. Younger siblings
     * do not change that. {@link Hints} drop such records, and nodes accept them from a departed node only in a
     * transfer of key ranges. The younger siblings cannot be sent alone: the record's context covers the old value, and
     * would delete it where it is still live.
     */
    public boolean holdsOldValue(Record record, long wallMillis) {
        return record.versioned().values().stream().anyMatch(value -> isOld(value.timestamp(), wallMillis));
    }

    private boolean isOld(HybridTimestamp written, long wallMillis) {
        return isLimited() && wallMillis - written.millis() >= keepMillis / 2;
    }
}
