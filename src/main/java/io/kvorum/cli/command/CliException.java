package io.kvorum.cli.command;

import io.kvorum.failure.FailureCode.Exit;

/** A failure that a command found itself: its one line and its exit status. */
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
     * A command has done what {@code --partial} allows, and a script must not take that for all.
     *
     * @param what begins the sentence
     */
    public static CliException incomplete(String what) {
        return incomplete(what, "");
    }

    /** The same, with a remedy that is appended as it is. */
    public static CliException incomplete(String what, String remedy) {
        return withGaps(what + " because too few replicas responded when it was created", remedy);
    }

    /** The same for a backup that has just been written. */
    public static CliException incompleteBackup() {
        return withGaps("Only a partial backup was written, because too few replicas responded", "");
    }

    /** The same for a list that has just been printed. */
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
