package io.kvorum.cli;

/** Entries of {@code exitCodeList} that are true of many commands. */
final class ExitStatusHelp {
    static final String REFUSED = "1:refused by the node, or an input or output error";
    static final String USAGE = "2:the command line cannot be understood";
    static final String NO_ANSWER = "5:no node answered in time; try again";
    static final String NO_READ_QUORUM = "5:no node or too few replicas answered in time; try again";
    static final String NO_WRITE_QUORUM = "5:unavailable: nothing was written, and a retry is safe. But with the code"
            + " outcome_unknown, internal or status 5xx the write may have been applied";
    static final String CHANGE_UNFINISHED = "5:unavailable, or the outcome is unknown; with the code still_waiting the"
            + " change is made, but the wait ended before it was safe to go on";
    static final String ACCOUNTS_FILE = "1:the file of accounts cannot be read or written, or is malformed";
    static final String NO_OUTPUT = "1:the output could not be written";

    private ExitStatusHelp() {}
}
