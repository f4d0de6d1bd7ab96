package io.kvorum.storage.engine;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Clock;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.storage.table.RecordMemory;
import io.kvorum.storage.wal.WalFormat;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.HybridClock;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.util.Map;

/** What a record may not be; each check throws a {@link KvorumException} that says what to do. */
final class RecordLimits {
    /** What waits is held as a line, as values, and as the body that brought it. */
    private static final int COPIES = 3;
    /** The objects that a write under way consists of beside them. */
    private static final int WRITE_BYTES = 1024;

    private final StorageSettings settings;
    private final StorageListener listener;
    private final Clock clock;
    private final HybridClock time;
    private final Metadata metadata;

    RecordLimits(StorageSettings settings, StorageListener listener, Clock clock, HybridClock time, Metadata metadata) {
        this.settings = settings;
        this.listener = listener;
        this.clock = clock;
        this.time = time;
        this.metadata = metadata;
    }

    /**
     * CLOCK_SKEW when the timestamp is too far ahead of the wall clock: one bad clock must not win for ever. What replaces a
     * state from when this node's own clock was wrong has to be later than that, and passes.
     */
    void requireNoSkew(String what, HybridTimestamp timestamp, Versioned held) {
        if (timestamp.millis() <= held.latest().millis() + 1) {
            return;
        }
        long ahead = time.aheadMillis(timestamp);
        if (ahead > settings.maxSkewMillis()) {
            listener.skewRefused();
            throw new KvorumException(
                    FailureCode.CLOCK_SKEW,
                    what + " is " + ahead + " ms ahead of the clock on " + settings.nodeId()
                            + ", but clock.maxSkewMs allows only "
                            + settings.maxSkewMillis() + " ms. Synchronize the clocks (check NTP)",
                    Map.of("aheadMillis", ahead, "limitMillis", settings.maxSkewMillis()));
        }
    }

    /**
     * The same for what another member sends. While all clocks agree, such a timestamp was left by one that has been set right since, or
     * exceeds such a one. To refuse it would keep the replicas of its key apart, and its rounds without a majority, until that time has come.
     */
    void requireNoSkewOfMember(String what, HybridTimestamp timestamp, Versioned held) {
        if (time.aheadMillis(timestamp) > settings.maxSkewMillis() && !clock.allMembersAgree()) {
            requireNoSkew(what, timestamp, held);
        }
    }

    /**
     * NOT_READY when the record has a form that the directory's files may not have yet: an older build, started on them, would take its
     * line for damage. The directory is raised as soon as the node has heard that the others use such forms.
     */
    void requireKnownForm(Record record) {
        int needed = record.versioned().level().number();
        if (needed > metadata.level()) {
            throw new KvorumException(
                    FailureCode.NOT_READY,
                    "Node " + settings.nodeId() + " cannot accept this write until it has confirmed that all members"
                            + " have been upgraded to protocol level " + needed + ". Try again later");
        }
    }

    /** Whether the key's promise counts. Where siblings are kept, there are no rounds. */
    boolean isReserved(Versioned held) {
        return held.isReserved() && settings.policy() == ConflictPolicy.LWW;
    }

    /** KEY_RESERVED when only a round may write the key. */
    void requireUnreserved(Versioned held) {
        if (isReserved(held)) {
            throw reserved();
        }
    }

    static KvorumException reserved() {
        return new KvorumException(
                FailureCode.KEY_RESERVED,
                "A replica rejected this write because the key currently accepts only conditional writes");
    }

    static KvorumException belowFloor(long floorMillis) {
        return new KvorumException(
                FailureCode.KEY_RESERVED,
                "The write was rejected because its timestamp is too old and it could resurrect a deleted key."
                        + " Writes with timestamps at or before " + floorMillis + " must be conditional");
    }

    /** TOO_MANY_SIBLINGS when a write adds to more than the limit; one that replaces some is always welcome. */
    void requireFewSiblings(String key, Versioned before, Versioned after) {
        int count = after.siblings().size();
        if (settings.policy() == ConflictPolicy.SIBLINGS
                && count > settings.maxSiblings()
                && count > before.siblings().size()) {
            throw new KvorumException(
                    FailureCode.TOO_MANY_SIBLINGS,
                    "Key \"" + key + "\" would hold " + count + " siblings (concurrent values), but the limit is "
                            + settings.maxSiblings()
                            + ". Read the key, merge the values, and write the result with the returned context",
                    Map.of("siblings", count, "limit", settings.maxSiblings()));
        }
    }

    /**
     * Checks that there is room for a record: TOO_LARGE, MEMORY_FULL or OVERLOADED when there is not.
     *
     * @param heldOrNull what it replaces
     * @param heldBack memory that is free only after the next snapshot, see {@link Snapshots#memoryHeldBack}
     * @param waiting memory that the records take which wait for the disk
     * @return memory that this one will take while it waits
     */
    long requireRoom(Record record, Record heldOrNull, RecordMemory store, long heldBack, long waiting) {
        requireLength(record);
        requireMemory(record, heldOrNull, store, heldBack);
        return requireQueue(record, waiting, Math.max(store.claimedMemory(), store.heapMemory()));
    }

    /**
     * MEMORY_FULL when the records take all the memory that is meant for them, and this one has a new key or longer values
     * than what it replaces: a node that runs out of memory could not even start again. A delete is welcome where something
     * is held of the key; of any other key it would add one.
     */
    private void requireMemory(Record record, Record heldOrNull, RecordMemory store, long heldBack) {
        long taken = store.claimedMemory();
        long limit = settings.memory().recordBytes();
        if (taken + heldBack < limit || (heldOrNull != null && mayReplace(record, heldOrNull, taken - limit))) {
            return;
        }
        String remedy = taken < limit
                ? "Try again after the next snapshot, which will reclaim " + heldBack + " bytes of memory"
                : "Give the node more memory, delete keys, or restart the node with storage.engine=disk."
                        + " Run \"kvorum usage\" to see what is using the space";
        throw new KvorumException(
                FailureCode.MEMORY_FULL,
                "The in-memory store has reached its limit of " + store.memoryLimit() + " bytes. " + remedy,
                Map.of("takenBytes", store.usedMemory(), "limitBytes", store.memoryLimit()));
    }

    /** A record with values of the same length can still grow, by a further actor or an expiry, and millions of them add up. */
    private boolean mayReplace(Record record, Record held, long excess) {
        long growth = valueBytes(record) - valueBytes(held);
        boolean fits = excess < settings.memory().excessBytes() || record.line().length <= held.line().length;
        return growth < 0 || (growth == 0 && fits);
    }

    /** OVERLOADED when what waits for the disk has no memory left: a disk may hang while writes go on to come. */
    private long requireQueue(Record record, long waiting, long taken) {
        MemorySettings memory = settings.memory();
        long more = COPIES * memory.heapBytes(record.line().length) + WRITE_BYTES;
        long limit = Math.max(memory.queueBytes(), memory.recordBytes() - taken);
        if (waiting > 0 && waiting + more > limit) {
            throw new KvorumException(
                    FailureCode.OVERLOADED,
                    "The write queue is full because the disk is hung or too slow. Queued writes use " + waiting
                            + " of the " + limit + " bytes allowed",
                    Map.of("waitingBytes", waiting, "limitBytes", limit));
        }
        return more;
    }

    /** Whether a key holds a value afterwards that it did not hold before; not so after a delete, whoever coordinated it. */
    static boolean addsValue(Versioned before, Versioned after) {
        return !before.siblings().containsAll(after.values());
    }

    /** The same for a round, which may only give the value that is there another timestamp. */
    static boolean addsValueInRound(Versioned before, Versioned after) {
        Sibling last = after.last();
        return last != null
                && !last.isTombstone()
                && (before.last() == null || !before.last().dot().equals(last.dot()));
    }

    private static long valueBytes(Record record) {
        return record.versioned().siblings().stream()
                .filter(sibling -> !sibling.isTombstone())
                .mapToLong(sibling -> sibling.value().bytes().length)
                .sum();
    }

    /** TOO_LARGE when the record would be a longer line than recovery takes for one. */
    private void requireLength(Record record) {
        if (record.line().length > WalFormat.MAX_LINE) {
            throw new KvorumException(
                    FailureCode.TOO_LARGE,
                    "This write would grow the key's data to " + record.line().length
                            + " bytes, including any conflicting values, but the limit is "
                            + WalFormat.MAX_LINE + " bytes");
        }
    }
}
