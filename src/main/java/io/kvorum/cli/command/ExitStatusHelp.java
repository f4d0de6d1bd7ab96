package io.kvorum.cli.command;

/** Entries of {@code exitCodeList} that many commands share. */
public final class ExitStatusHelp {
    public static final String REFUSED = "1:the node rejected the request, or an I/O error occurred";
    public static final String USAGE = "2:invalid usage";
    public static final String NO_ANSWER = "5:no node responded in time; try again";
    public static final String NO_READ_QUORUM =
            "5:no node was reachable, or too few replicas responded in time; try again";
    public static final String NO_WRITE_QUORUM =
            "5:the cluster is unavailable. If the error message ends with (outcome_unknown), (internal) or an HTTP"
                    + " status such as (status 502), the write may have been applied. Otherwise, nothing was written"
                    + " and it is safe to retry";
    public static final String CHANGE_UNFINISHED =
            "5:the cluster is unavailable, the outcome is unknown, or --wait timed out (still_waiting). The change may"
                    + " still be running. Do not stop a node or make another change until it has finished";
    public static final String ACCOUNTS_FILE = "1:the accounts file cannot be read or written, or is malformed";
    public static final String NO_OUTPUT = "1:the output could not be written";

    private ExitStatusHelp() {}
}
