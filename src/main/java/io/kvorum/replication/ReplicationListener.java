package io.kvorum.replication;

import java.util.Set;

/** Told of what a coordinator did, for metrics and for tests that count rare paths. Calls must be cheap. */
public interface ReplicationListener {
    /** A read or write ended. */
    void requestEnded(Kind kind, Result result);

    /** A round ended: enough replicas took what it wrote, or too few voted for one of its steps. */
    void roundEnded(boolean written);

    /** Another replica was asked because this one had not answered a read in the usual time. */
    void hedged(String node);

    /** A copy or a fetch that no quorum needs waits for the next call to its replica. */
    default void deferred(Kind kind) {}

    /** A stale replica was brought up to date after a read or a comparison. */
    void repaired(String node);

    /** A repair did not reach its replica. */
    void repairFailed(String node);

    /** A write went to a replica because this node is none. */
    void forwarded(String node);

    /** A record that a replica missed was delivered later. */
    void hintsDelivered(String node);

    /** A record that a replica missed was given up, for lack of room; reads or anti-entropy will repair it. */
    void hintDropped(String node);

    /** This node begins to compare the records that it shares with these. */
    void comparing(Set<String> nodes);

    /**
     * A comparison ended.
     *
     * @param nodes those with which all was compared; the others failed, and their turn comes again
     * @param records how many were compared one by one
     * @param repaired how often one was brought up to date, here or there
     */
    void compared(Set<String> nodes, long records, long repaired);

    /** A record was removed here, of a key that other nodes are the replicas of now. */
    void removed();

    /** All such records were looked at, and so many removed, at least one. */
    void cleanedUp(long records);

    /** A record was removed here because all that it held had ended, and nothing that it replaced can come back. */
    void forgotten();

    /** So many tombstones were removed from all members, because they had been kept long enough. */
    void purged(int tombstones);

    /**
     * All tombstones that have been kept long enough were looked at.
     *
     * @param removed how many are gone
     * @param silent members without whose answer the others stay; empty when all answered
     */
    void purgeEnded(long removed, Set<String> silent);

    /**
     * This node has started on old files, and checks them for purged values.
     *
     * @param awaited nodes that hold the check up; empty when it begins
     */
    default void checkingOldFiles(Set<String> awaited) {}

    /**
     * The check of old files has ended.
     *
     * @param keptInDoubt values that may have been purged, and stay because too many replicas have lost data to tell
     */
    default void checkedOldFiles(long keptInDoubt) {}

    /** What a request was. */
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
