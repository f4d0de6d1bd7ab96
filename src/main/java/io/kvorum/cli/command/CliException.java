package io.kvorum.cli.command;

import io.kvorum.failure.FailureCode.Exit;

/** A failure that the command itself detected, with a one-line message and an exit status. */
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitStatus;
    private final String code;

    /** @param exitStatus one of {@code FailureCode.Exit} */
    public CliException(int exitStatus, String code, String sentence) {
        super(sentence, null, false, false);
        this.exitStatus = exitStatus;
        this.code = code;
    }

    /**
     * Reports a partial result. Even with {@code --partial}, a script must not mistake it for a complete one.
     *
     * @param what the start of the message
     */
    public static CliException incomplete(String what) {
        return incomplete(what, "");
    }

    /** Reports a partial result, and appends the remedy verbatim. */
    public static CliException incomplete(String what, String remedy) {
        return withGaps(what + " because too few replicas responded when it was created", remedy);
    }

    /** Reports that the backup just written is partial. */
    public static CliException incompleteBackup() {
        return withGaps("Only a partial backup was written, because too few replicas responded", "");
    }

    /** Reports that the list just printed is partial. */
    public static CliException incompleteList() {
        return withGaps("The list is partial because too few replicas responded", "");
    }

    private static CliException withGaps(String cause, String remedy) {
        return new CliException(
                Exit.NOT_FOUND,
                "incomplete",
                cause + ". Some keys may be missing or stale, and deleted keys may be included" + remedy);
    }

    public int exitStatus() {
        return exitStatus;
    }

    public String code() {
        return code;
    }
}
