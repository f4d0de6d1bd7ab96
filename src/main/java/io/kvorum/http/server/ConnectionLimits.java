package io.kvorum.http.server;

import io.kvorum.runtime.Descriptors;

/**
 * How many connections the server takes: as many as configured, unless the process may not open so many sockets. A node that runs
 * out of descriptors can open no file for its log either.
 *
 * @param open at one time, whoever opened them
 * @param reserved beyond these, for other nodes and probes
 * @param shortage for the log at start when they are fewer than configured, else null
 * @param serious whether they are so few that somebody should do something about it
 */
public record ConnectionLimits(int open, int reserved, String shortage, boolean serious) {
    /** Three other nodes' calls in a busy hour, and probes. */
    private static final int RESERVED = 256;
    /** For the log, the snapshot, libraries, and the calls to other nodes. */
    private static final int OWN = 512;
    /** Of few descriptors a quarter is reserved, and the node keeps another. */
    private static final int PART = 4;
    /** The default asks for more than many systems give to everybody, and more than most clusters need. */
    private static final int SERIOUS_PART = 4;

    /** How many of the connections watches and waiting reads may take. The rest is left to the writes that they wait for. */
    int followers() {
        return open - open / PART;
    }

    /**
     * The limits of a node.
     *
     * @param configured {@code limits.connections}
     * @param descriptors that the process may have open, files included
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
