package io.kvorum.cli.keys;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.terminal.Console;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.GetResult;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.json.fast.Utf8;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "take",
        description = "Atomically delete a key and print its value. Only one caller receives the value.",
        exitCodeList = {
            "0:the value was deleted and printed",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            "3:the key does not exist, or another client took it",
            "4:the --if-match condition failed, or the cluster does not support this command",
            ExitStatusHelp.NO_WRITE_QUORUM
        },
        footer = {
            "%nFormats:",
            "  text  (default) the value; non-binary values get a trailing newline",
            "  raw   the value's exact bytes",
            "  json  the full response",
            "%nExamples:",
            "  kvorum take reset:4f1c",
            "  kvorum take jobs/17 -o raw > job.tar"
        })
public final class TakeCommand extends ClientCommand {
    private enum Output {
        TEXT,
        RAW,
        JSON;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Mixin
    private KeyArgument argument;

    @Option(
            names = "--if-match",
            paramLabel = "ETAG",
            description = "Take the value only if it has this ETag (see \"kvorum get -o etag\"); otherwise exit with"
                    + " status 4.")
    private String ifMatch;

    @Option(names = "--w", paramLabel = "W", description = "Write quorum: a number, \"one\", \"quorum\" or \"all\".")
    private String w;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: text, raw or json.")
    private Output output = Output.TEXT;

    public TakeCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        String key = argument.key();
        DeleteOptions options =
                matching(new DeleteOptions(quorum(w), target().timeout(), null), DeleteOptions::ifMatch, ifMatch);
        GetResult result = askKv(client -> client.take(key, options));
        if (!result.found()) {
            throw new CliException(
                    Exit.NOT_FOUND, FailureCode.NOT_FOUND.code(), "The key \"" + key + "\" does not exist");
        }
        if (output == Output.JSON) {
            console().println(result.answer().encodePrettily());
            return;
        }
        byte[] bytes = result.value().bytes();
        console().print(bytes);
        if (output == Output.TEXT && Utf8.isValid(bytes)) {
            console().println("");
        }
    }
}
