package io.kvorum.cli.keys;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.DurationOption;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.terminal.Console;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.json.fast.Utf8;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "get",
        description = "Print the value of a key.",
        exitCodeList = {
            "0:the value was printed",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            "3:the key does not exist",
            "4:the key has siblings (conflicting values), --wait timed out, or the cluster must be upgraded to"
                    + " support this request",
            ExitStatusHelp.NO_READ_QUORUM
        },
        footer = {
            "%nFormats:",
            "  text  (default) the value; non-binary values get a trailing newline",
            "  raw   the value's exact bytes",
            "  json  the full response: value, clock, timestamp, context, replicas, etag",
            "  etag  the value's ETag, for --if-match",
            "If the key has siblings (conflicting values), \"json\" shows all of them, and the other formats exit with"
                    + " status 4.",
            "%nExamples:",
            "  kvorum get hello",
            "  kvorum get photos/cat.png -o raw > cat.png",
            "  kvorum get hello -o json --r all",
            "  kvorum get hello -o etag --r linearizable",
            "  kvorum get job/result --wait 5m",
            "  kvorum get -- -key-that-begins-with-a-dash"
        })
public final class GetCommand extends ClientCommand {
    private enum Output {
        TEXT,
        RAW,
        JSON,
        ETAG;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Mixin
    private KeyArgument argument;

    @Option(
            names = "--r",
            paramLabel = "R",
            description = "Read quorum: a number, \"one\", \"quorum\", \"all\" or \"linearizable\".")
    private String r;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: text, raw, json or etag.")
    private Output output = Output.TEXT;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "If the key does not exist, wait up to TIME (such as 90s or 10m) for it to be created.")
    private String wait;

    @Option(
            names = "--if-none-match",
            paramLabel = "ETAG",
            description = "Wait until the key's ETag differs from ETAG. Requires --wait.")
    private String known;

    @Spec
    private CommandSpec getSpec;

    public GetCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        String key = argument.key();
        GetOptions options = waiting(new GetOptions(quorum(r), target().timeout()));
        GetResult result = askKv(client -> client.get(key, options));
        if (known != null && !options.isAwaited(result)) {
            throw new CliException(
                    Exit.CONFLICT, "not_modified", "Timed out waiting for the key \"" + key + "\" to change");
        }
        if (output == Output.JSON) {
            console().println(result.answer().encodePrettily());
        }
        if (!result.found()) {
            throw new CliException(
                    Exit.NOT_FOUND, FailureCode.NOT_FOUND.code(), "The key \"" + key + "\" does not exist");
        }
        if (output != Output.JSON) {
            printValue(key, result);
        }
    }

    private GetOptions waiting(GetOptions options) {
        if (wait == null) {
            if (known != null) {
                throw usage("--if-none-match requires --wait");
            }
            return options;
        }
        Duration maxWait = DurationOption.read(getSpec.commandLine(), "--wait", wait, TimeUnit.SECONDS);
        try {
            return options.waitForChange(known, maxWait);
        } catch (IllegalArgumentException e) {
            throw usage("--if-none-match must be an ETag as printed by \"kvorum get -o etag\", got \"" + known + "\"");
        }
    }

    private void printValue(String key, GetResult result) {
        if (result.conflicting()) {
            throw new CliException(
                    Exit.CONFLICT,
                    "siblings",
                    "The key \"" + key
                            + "\" has siblings (conflicting values). View them with \"-o json\", then resolve the"
                            + " conflict with \"kvorum put --context\"");
        }
        if (output == Output.ETAG) {
            console().println(etag(result));
            return;
        }
        byte[] bytes = result.value().bytes();
        console().print(bytes);
        if (output == Output.TEXT && Utf8.isValid(bytes)) {
            console().println("");
        }
    }

    private static String etag(GetResult result) {
        if (result.etag() == null) {
            throw new CliException(
                    Exit.ERROR, "error", "The response has no ETag. A proxy may have removed the header");
        }
        return result.etag();
    }
}
