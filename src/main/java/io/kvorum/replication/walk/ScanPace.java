package io.kvorum.replication.walk;

/**
 * How many records a {@link PacedWalk} visits at once, and how long it rests between its steps. One instance serves one
 * scan.
 *
 * <p>A scan should take little time from clients, so it rests twice as long as it works, and slows down as their load
 * grows. That does not suit a purge, whose work grows with that same load: it would fall behind for good, and the store
 * would fill up with keys that have ended. So a purge that is behind stops resting, and visits more records at once. It
 * does so only while it removes records, so that a purge that is blocked costs no more than any other scan.
 *
 * <p>A node that checks its files has no clients to spare. It rests only while the other replicas are slow to respond.
 */
public final class ScanPace {
    /** The largest part of a purge that is behind. Nodes of all releases accept this many keys in a purge request. */
    public static final int MAX_PURGED_AT_ONCE = 1_024;

    static final long LONGEST_REST_MILLIS = 1_000;

    /**
     * The size at which a part is full. Large records are visited one at a time, because other nodes may respond with
     * their own copies.
     */
    static final int BYTES_AT_ONCE = 256 * 1024;

    private static final int FIRST_AT_ONCE = 16;
    private static final int MAX_AT_ONCE = 128;
    private static final int RESTS = 2;
    private static final long SHORTEST_REST_MILLIS = 1;

    /** A purge is behind once it has run for the pause between two of its scans, divided by this. */
    private static final int BEHIND_DIVISOR = 5;

    private final long behindAfterMillis;
    private final int maxWhenBehind;

    /** A part grows only after a visit that took less than this, so that the next one does not time out. */
    private final long quickVisitMillis;

    /** Whether this node serves nobody until the scan has ended. */
    private final boolean isUrgent;

    /** The maximum number of records in the next part. */
    private int atOnce = FIRST_AT_ONCE;

    /** Whether a purge has run for too long and its latest visit has removed records, or an urgent scan may hurry. */
    private boolean isBehind;

    /** Filters of keys read this on the store's thread. */
    private volatile boolean wasBehind;

    private ScanPace(long behindAfterMillis, int maxWhenBehind, long quickVisitMillis, boolean isUrgent) {
        this.isUrgent = isUrgent;
        this.isBehind = isUrgent;
        this.behindAfterMillis = behindAfterMillis;
        this.maxWhenBehind = maxWhenBehind;
        this.quickVisitMillis = quickVisitMillis;
    }

    /** The pace of a scan that may take as long as it needs. */
    static ScanPace unhurried() {
        return new ScanPace(Long.MAX_VALUE, MAX_AT_ONCE, 0, false);
    }

    /** The pace of the check of old files, whose visits ask the other replicas about each record. */
    public static ScanPace ofCheck(long peerTimeoutMillis) {
        return new ScanPace(0, MAX_AT_ONCE, peerTimeoutMillis / 2, true);
    }

    /**
     * The pace of a purge.
     *
     * @param everyMillis the pause between two of its scans
     * @param maxAtOnce the largest part while it is behind
     * @param visitTimeoutMillis the timeouts of the calls that one visit makes in turn, added up
     */
    public static ScanPace ofPurge(long everyMillis, int maxAtOnce, long visitTimeoutMillis) {
        return new ScanPace(behindAfterMillis(everyMillis), maxAtOnce, visitTimeoutMillis / 2, false);
    }

    /** The pace of a purge whose visits ask the holders of their keys twice: whether they agree, and then to remove them. */
    public static ScanPace ofAgreedPurge(long everyMillis, long peerTimeoutMillis) {
        return ofPurge(everyMillis, MAX_PURGED_AT_ONCE, 2 * peerTimeoutMillis);
    }

    /** How long a purge with this pause between its scans may run before it counts as behind. */
    public static long behindAfterMillis(long everyMillis) {
        return everyMillis / BEHIND_DIVISOR;
    }

    int atOnce() {
        return atOnce;
    }

    boolean isBehind() {
        return isBehind;
    }

    /** Whether the scan has been behind at any time. Callable from any thread. */
    public boolean wasBehind() {
        return wasBehind;
    }

    /** Adapts to a visit that has succeeded. */
    void visited(PacedWalk.Part part, long visitMillis, long scanMillis) {
        isBehind = isUrgent ? visitMillis < quickVisitMillis : part.hasRemoved() && scanMillis >= behindAfterMillis;
        if (isBehind) {
            wasBehind = true;
        }
        int usual = Math.min(MAX_AT_ONCE, atOnce + 1);
        if (part.answeredBytes() > BYTES_AT_ONCE) {
            atOnce = half();
        } else if (isBehind && visitMillis < quickVisitMillis) {
            atOnce = Math.max(usual, Math.min(maxWhenBehind, 2 * atOnce));
        } else {
            atOnce = Math.max(usual, half());
        }
    }

    /** Adapts to a visit that has failed, which may mean that a peer's queue overflowed. */
    void failed() {
        isBehind = false;
        atOnce = half();
    }

    private int half() {
        return Math.max(1, atOnce / 2);
    }

    long restMillis(long workedMillis) {
        return isBehind ? SHORTEST_REST_MILLIS : usualRestMillis(workedMillis);
    }

    static long usualRestMillis(long workedMillis) {
        return Math.min(LONGEST_REST_MILLIS, Math.max(SHORTEST_REST_MILLIS, RESTS * workedMillis));
    }
}
