package io.kvorum.cli.command;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import picocli.CommandLine.Option;

/** The flag with which a command accepts a part of the keys. Without it, a script would take that part for all of them. */
public final class ReadableOnlyOption {
    @Option(
            names = "--readable-only",
            description = "If the account can read only some of the keys, continue with those instead of failing.")
    private boolean isGiven;

    public boolean isGiven() {
        return isGiven;
    }

    /** The failure of a command without the flag. */
    public static CliException refusal(String prefix) {
        return new CliException(
                Exit.ERROR,
                FailureCode.FORBIDDEN.code(),
                "This account can read only some of the keys"
                        + (prefix.isEmpty() ? "" : " with the prefix \"" + prefix + "\"")
                        + ". Use a prefix that it can read in full, or add --readable-only to continue with the readable keys");
    }
}
