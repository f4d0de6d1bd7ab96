package io.kvorum.cli.command;

import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.ReaderGoneException;
import io.kvorum.client.ConflictException;
import io.kvorum.client.KvClientException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Turns an exception into one line on stderr and an exit status. */
public final class Failures {
    private final Console console;

    public Failures(Console console) {
        this.console = console;
    }

    /** Reports an invalid command line. */
    public int usage(ParameterException e, String[] args) {
        String command = e.getCommandLine().getCommandSpec().qualifiedName(" ");
        if (Slips.passesSecret(args)) {
            // The parser's own message would repeat the secret.
            console.error(
                    "Secrets cannot be passed as options, because other users can see the command line. "
                            + CredentialOptions.HOW_TO_PASS,
                    "usage");
            return Exit.USAGE;
        }
        String hint = e instanceof UnmatchedArgumentException unmatched ? Slips.hint(unmatched) : "";
        String problem = problem(e).replaceFirst("\\.$", "") + (hint.isEmpty() ? "." : hint);
        console.error(problem + " See \"" + command + " --help\"", "usage");
        return Exit.USAGE;
    }

    /** Names the first word that the parser could not place, instead of its index. */
    private static String problem(ParameterException e) {
        if (!(e instanceof UnmatchedArgumentException unmatched) || unmatched.isUnknownOption()) {
            return e.getMessage();
        }
        boolean expectsCommand = !e.getCommandLine().getSubcommands().isEmpty();
        String word = unmatched.getUnmatched().get(0);
        return (expectsCommand ? "Unknown command" : "Unexpected argument") + " \"" + word + "\"";
    }

    /** Reports an exception that a command threw. */
    public int failed(Exception e, CommandLine command, ParseResult parsed) {
        if (e.getCause() instanceof ReaderGoneException) {
            return Exit.OK;
        }
        if (e instanceof CliException failure) {
            console.error(failure.getMessage(), failure.code());
            return failure.exitStatus();
        }
        if (e instanceof KvClientException failure) {
            console.error(withRemedy(failure), name(failure));
            return exitStatus(failure);
        }
        String message = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        console.error(message, "error");
        return Exit.ERROR;
    }

    private static String withRemedy(KvClientException failure) {
        String sentence = failure.detail().replaceFirst("\\.$", "") + ". ";
        if (failure.status() == FailureCode.UNAUTHENTICATED.status()) {
            return sentence + "This command reads the token from --token-file FILE or the environment variable "
                    + CredentialOptions.TOKEN_VARIABLE;
        }
        return failure.codeText().equals(FailureCode.TLS_REQUIRED.code())
                ? sentence + "If the node's certificate is from a private CA, also pass --cacert FILE"
                : failure.detail();
    }

    /** The error code that ends the message. */
    public static String name(KvClientException failure) {
        return failure.codeText().isEmpty() ? "status " + failure.status() : failure.codeText();
    }

    /**
     * Maps a failure to an exit status. An unknown outcome is always 5, even after an internal error. A script must not assume that a write
     * failed if it may have been applied.
     */
    public static int exitStatus(KvClientException failure) {
        if (failure instanceof UnknownOutcomeException) {
            return Exit.UNAVAILABLE;
        }
        return failure.code().map(FailureCode::exitStatus).orElseGet(() -> {
            if (failure instanceof ConflictException) {
                return Exit.CONFLICT;
            }
            return failure instanceof UnavailableException ? Exit.UNAVAILABLE : Exit.ERROR;
        });
    }
}
