package io.kvorum.cli.command;

/** Entries of {@code exitCodeList} that are true of many commands. */
public final class ExitStatusHelp {
    public static final String REFUSED = "1:refused by the node, or an input or output error";
    public static final String USAGE = "2:the command line cannot be understood";
    public static final String NO_ANSWER = "5:no node answered in time; try again";
    public static final String NO_READ_QUORUM = "5:no node or too few replicas answered in time; try again";
    public static final String NO_WRITE_QUORUM =
            "5:unavailable: nothing was written, and a retry is safe. But with the code"
                    + " outcome_unknown, internal or status 5xx the write may have been applied";
    public static final String CHANGE_UNFINISHED =
            "5:unavailable, or the outcome is unknown; with the code still_waiting the"
                    + " change is made, but the wait ended before it was safe to go on";
    public static final String ACCOUNTS_FILE = "1:the file of accounts cannot be read or written, or is malformed";
    public static final String NO_OUTPUT = "1:the output could not be written";

    private ExitStatusHelp() {}
}
