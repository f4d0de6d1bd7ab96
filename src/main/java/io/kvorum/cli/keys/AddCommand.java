package io.kvorum.cli.keys;

import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.client.AddOptions;
import io.kvorum.client.AddResult;
import io.kvorum.version.WholeNumber;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "add",
        description = "Atomically add to a counter and print its new value.",
        exitCodeList = {
            "0:the amount was added",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            "4:the result would be below --min, above --max or outside the 64-bit range; the current value is not an"
                    + " integer; or the cluster does not support this command",
            ExitStatusHelp.NO_WRITE_QUORUM
        },
        footer = {
            "%nA missing key counts as 0.",
            "%nExamples:",
            "  kvorum add visits",
            "  kvorum add stock:42 -3 --min 0",
            "  kvorum add mails:ada --max 100 --ttl 1h"
        })
public final class AddCommand extends ClientCommand {
    @Mixin
    private KeyArgument argument;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "AMOUNT",
            description = "Integer to add (default 1). Use a negative number to subtract.")
    private String second;

    @Option(
            names = "--min",
            paramLabel = "NUMBER",
            description = "Add only if the result is at least NUMBER; otherwise exit with status 4.")
    private String min;

    @Option(
            names = "--max",
            paramLabel = "NUMBER",
            description = "Add only if the result is at most NUMBER; otherwise exit with status 4.")
    private String max;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "TTL, such as 90s, 1h30m, 7d or PT30M. Applies only to a new key.")
    private String ttl;

    @Option(names = "--w", paramLabel = "W", description = "Write quorum: a number, \"one\", \"quorum\" or \"all\".")
    private String w;

    @Mixin
    private Format.Choice output;

    public AddCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        String key = argument.keyBefore();
        long amount = number("AMOUNT", argument.after(second, "AMOUNT", "1"));
        Duration lifetime = ttl == null || keepsTtl(ttl) ? null : lifetime("--ttl", ttl);
        AddOptions options = new AddOptions(
                quorum(w), target().timeout(), lifetime, null, number("--min", min), number("--max", max));
        AddResult result = askKv(client -> client.add(key, amount, options));
        console().println(output.json() ? result.answer().encodePrettily() : Long.toString(result.value()));
    }

    private Long number(String name, String textOrNull) {
        if (textOrNull == null) {
            return null;
        }
        return WholeNumber.signed(textOrNull)
                .orElseThrow(
                        () -> usage(name + " must be a 64-bit integer such as 5 or -1, got \"" + textOrNull + "\""));
    }
}
