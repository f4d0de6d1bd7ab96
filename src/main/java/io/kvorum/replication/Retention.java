package io.kvorum.replication;

import io.kvorum.version.Attribute;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;

/**
 * How long tombstones are kept. One that is gone does not tell any more that its key was deleted, so nothing that it
 * superseded may be left anywhere by then, nor be under way.
 *
 * @param keepMillis age from which a tombstone may be removed; 0 to keep all for ever
 * @param underWayMillis the longest time between the moment that a node reads a record and the one that another has it from
 *     there, clocks that differ included; at most a quarter of {@code keepMillis}
 * @param maxSkewMillis by how much the clocks of two nodes may differ
 * @param longestRequestMillis the longest deadline that a request may name
 * @see <a href="https://cassandra.apache.org/doc/latest/cassandra/managing/operating/compaction/tombstones.html">Tombstones
 *     in Cassandra</a>, where time alone decides
 */
public record Retention(long keepMillis, long underWayMillis, long maxSkewMillis, long longestRequestMillis) {
    /** No tombstone is ever removed. */
    public static final Retention FOR_EVER = new Retention(0, 0, 0, 0);

    /** What is needed until then at the latest nobody has to know of now, whatever clock it goes by. */
    public long forgettableMillis(long wallMillis) {
        return wallMillis - maxSkewMillis;
    }

    /** Whether nobody has to know of the record any more. */
    public boolean isForgettable(Record record, long wallMillis) {
        return record.versioned().neededUntilMillis() <= forgettableMillis(wallMillis);
    }

    /** How high a promise floor may be now: every write that this node began below it has passed its deadline. */
    public long highestFloorMillis(long wallMillis) {
        return wallMillis - longestRequestMillis;
    }

    /** A write normally reaches a replica within so long after its timestamp, by the replica's clock. */
    public long timelyMillis() {
        return maxSkewMillis / 2;
    }

    /** The retention of a node that is short of room: only until nothing that a tombstone replaced can be under way. */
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
     * Whether the record says nothing but that its key was deleted, or that its values have ended, and was written or promised long enough ago.
     * Attributes of the key that this build does not know say more, and for how long they are needed only those know who write them.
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
        return !record.versioned()
                .shownAt(forgettableMillis(wallMillis))
                .values()
                .isEmpty();
    }

    /** Whether another node may be right that a tombstone of that time has been kept for long enough: clocks differ. */
    public boolean mayHaveExpired(long deletedMillis, long wallMillis) {
        return isLimited() && wallMillis - deletedMillis >= keepMillis - underWayMillis;
    }

    /** Whether a tombstone that supersedes all of this record may be removed soon. */
    public boolean isOld(Record record, long wallMillis) {
        return isOld(record.versioned().maxTimestamp(), wallMillis);
    }

    /**
     * Whether the record holds a value, be it beside younger ones, whose tombstone, if there is one, may be removed soon.
     * {@link Hints} drop such records, and nobody takes them from a node that has left, unless by asking for its key ranges.
     * The younger ones cannot go alone: the record's context has seen the old value, and would delete it where it is alive.
     */
    public boolean holdsOldValue(Record record, long wallMillis) {
        return record.versioned().values().stream().anyMatch(value -> isOld(value.timestamp(), wallMillis));
    }

    private boolean isOld(HybridTimestamp written, long wallMillis) {
        return isLimited() && wallMillis - written.millis() >= keepMillis / 2;
    }
}
