package io.kvorum.replication;

/**
 * The load thresholds above which a coordinator economizes on calls; see {@link DeferredCalls}. These are not user
 * settings. The simulation lowers them because it has few clients and keys.
 *
 * @param writes with at least this many writes in flight, copies beyond W are deferred. With Paxos rounds running for
 *     at least this many keys, prepare and accept are combined
 * @param reads with at least this many reads in flight, fetches that only serve read repair are deferred
 * @param sections with records in at least this many sections of the ring, anti-entropy splits differing sections
 *     before it fetches records
 * @param silenceMillis how long a request waits for an unresponsive peer before it proceeds without it, while the usual
 *     response time is unknown
 * @param maxBacklogBytes the upper bound of {@link #backlogBytes}
 * @param starts how many Paxos requests may always start in a turn of the event loop
 * @param assignsIds false makes every write go without an id of its node, as it otherwise does only after three refused ones
 */
public record BusyThresholds(
        int writes, int reads, int sections, int silenceMillis, long maxBacklogBytes, int starts, boolean assignsIds) {
    /** The memory for a backlog even when records fill the heap. */
    public static final long MIN_BACKLOG_BYTES = 8L << 20;

    public static final BusyThresholds DEFAULT = new BusyThresholds(8, 4, 512);

    public BusyThresholds(int writes, int reads, int sections) {
        this(writes, reads, sections, 100, 64L << 20, 4, true);
    }

    /**
     * The memory limit for the hints of a node, and separately for the calls that one loop has queued for unresponsive
     * peers. It shrinks as the node's own records fill the heap.
     *
     * @param readBytes see {@link ReplicationSettings#readBytes}
     */
    public long backlogBytes(long readBytes) {
        return Math.min(maxBacklogBytes, Math.max(MIN_BACKLOG_BYTES, readBytes / 2));
    }
}
