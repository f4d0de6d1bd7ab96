package io.kvorum.replication;

import java.util.Set;

/** Receives a coordinator's events, for metrics and for tests that count rare paths. Implementations must be cheap. */
public interface ReplicationListener {
    /** A read or write ended. */
    void requestEnded(Kind kind, Result result);

    /** A Paxos round ended: either enough replicas accepted its write, or too few voted for one of its steps. */
    void roundEnded(boolean written);

    /** A read was hedged, because the given replica had not responded in the usual time. */
    void hedged(String node);

    /** A copy or a fetch that no quorum needs waits for the next call to its replica. */
    default void deferred(Kind kind) {}

    /** A stale replica was brought up to date after a read or a comparison. */
    void repaired(String node);

    /** A repair did not reach its replica. */
    void repairFailed(String node);

    /**
     * A write was forwarded to the given replica, because this node is not a replica of the key, or because the key's
     * Paxos rounds queue there.
     */
    void forwarded(String node);

    /** A hint was delivered to the replica that had missed the record. */
    void hintsDelivered(String node);

    /** A hint was dropped for lack of capacity. Read repair or anti-entropy will bring the replica up to date. */
    void hintDropped(String node);

    /** Anti-entropy begins to compare the records that this node shares with the given nodes. */
    void comparing(Set<String> nodes);

    /**
     * An anti-entropy comparison ended.
     *
     * @param nodes the nodes with which everything was compared. The others failed, and will be tried again
     * @param records the number of records that were compared individually
     * @param repaired the number of repairs, on this node or on its peers
     */
    void compared(Set<String> nodes, long records, long repaired);

    /** Local records were removed because this node is no longer a replica of their keys. */
    void removed(int records);

    /**
     * A scan for records that this node no longer replicates ended, and removed the given number of them, at least one.
     */
    void cleanedUp(long records);

    /** A local record was purged, because all its values had expired and nothing that it replaced can come back. */
    void expiredRecordPurged();

    /** The given number of tombstones had been kept long enough, and were purged from all members. */
    void purged(int tombstones);

    /**
     * A scan of all tombstones that have been kept long enough ended.
     *
     * @param removed the number of tombstones that were purged
     * @param silent the members that did not respond, so that the remaining tombstones stay; empty if all responded
     * @param down those of them that are unreachable. The others have declined
     */
    void purgeEnded(long removed, Set<String> silent, Set<String> down);

    /**
     * This node has started on old files, and is checking them for purged values.
     *
     * @param awaited the nodes that the check is waiting for; empty when the check begins
     */
    default void checkingOldFiles(Set<String> awaited) {}

    /** The check of old files cannot go on because of a failure at this node, such as a full storage. It keeps trying. */
    default void checkHeldUp(Throwable cause) {}

    /** The check of old files waits for the operator, because these replicas lack what a former member held. */
    default void cannotCheckOldFiles(Set<String> replicas) {}

    /**
     * The check of old files has ended.
     *
     * @param keptInDoubt the number of values that may have been purged, but stay because too many replicas have lost
     *     data to tell
     */
    default void checkedOldFiles(long keptInDoubt) {}

    /** Another member has been excluded, or has passed the check that ends its exclusion. */
    default void exclusionChanged(String node, boolean isExcluded) {}

    /** This node has compared its records with its fellow replicas, and now purges without the excluded member. */
    default void purgingWithout(String node) {}

    /** This node has no room for the records that it must fetch before it can purge without the excluded member. */
    default void comparisonHeldUp(String node, Throwable refusal) {}

    /** An excluded member has no room to finish its check. */
    default void excludedNodeIsFull(String node) {}

    /** This node was excluded, and begins to check its files. The check reports like one of old files. */
    default void checkingAfterExclusion() {}

    /** The type of a request. */
    enum Kind {
        READ,
        WRITE
    }

    /** How a request ended. */
    enum Result {
        MET,
        UNAVAILABLE,
        UNKNOWN,
        REFUSED
    }
}
