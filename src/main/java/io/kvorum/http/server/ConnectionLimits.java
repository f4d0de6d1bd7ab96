package io.kvorum.http.server;

import io.kvorum.runtime.Descriptors;

/**
 * The limits on a node's incoming connections: as configured, unless the process may not open that many sockets. A node
 * that ran out of file descriptors could not open files for its log either.
 *
 * @param open the maximum number of open connections, from all callers
 * @param reserved the number of additional connections for other nodes and probes
 * @param shortage a message for the startup log if the limit is lower than configured, and otherwise null
 * @param serious whether the limit is so low that the operator should act
 */
public record ConnectionLimits(int open, int reserved, String shortage, boolean serious) {
    /** Enough reserved connections for the calls of three other nodes at peak load, and for probes. */
    private static final int RESERVED = 256;
    /** The descriptors that the node keeps for its log, snapshots, libraries and calls to other nodes. */
    private static final int OWN = 512;
    /** If descriptors are scarce, a quarter goes to reserved connections, and another quarter to the node itself. */
    private static final int PART = 4;
    /**
     * A shortage is serious only below a quarter of the configured limit. The default is more than many systems allow,
     * and more than most clusters need.
     */
    private static final int SERIOUS_PART = 4;

    /** How many connections watches and long polls may use. The rest is left for the writes that they wait for. */
    int followers() {
        return open - open / PART;
    }

    /**
     * Computes the limits of a node.
     *
     * @param configured {@code limits.connections}
     * @param descriptors the number of descriptors that the process may have open, including files
     * @param hasTable whether the node keeps its records on disk
     */
    public static ConnectionLimits within(int configured, long descriptors, boolean hasTable) {
        int reserved = (int) Math.min(RESERVED, descriptors / PART);
        long left = descriptors
                - reserved
                - Math.min(OWN, descriptors / PART)
                - (hasTable ? Descriptors.ofTable(descriptors) : 0);
        if (configured <= left) {
            return new ConnectionLimits(configured, reserved, null, false);
        }
        return new ConnectionLimits(
                (int) left,
                reserved,
                "limits.connections is " + configured + ", but this process may open only " + descriptors
                        + " files and sockets. The node therefore accepts at most " + left
                        + " connections. Raise the open file limit to at least "
                        + (configured + RESERVED + OWN + (hasTable ? Descriptors.ofTable(Long.MAX_VALUE) : 0))
                        + " (ulimit -n, LimitNOFILE in systemd, --ulimit nofile in Docker), or lower limits.connections.",
                left < configured / SERIOUS_PART);
    }
}
