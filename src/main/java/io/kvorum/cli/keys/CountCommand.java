package io.kvorum.cli.keys;

import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.ReadableOnlyOption;
import io.kvorum.cli.command.Slips;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.client.KvClient;
import io.kvorum.runtime.SystemClock;
import io.vertx.core.json.JsonObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "count",
        description = "Count keys.",
        exitCodeList = {
            "0:the count was printed, even if it is 0",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            ExitStatusHelp.NO_READ_QUORUM
        },
        footer = {"%nExamples:", "  kvorum count", "  kvorum count user:"})
public final class CountCommand extends ClientCommand {
    @Mixin
    private PrefixArgument prefixArgument;

    @Mixin
    private ReadableOnlyOption readableOnly;

    @Mixin
    private Format.Choice output;

    public CountCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        String prefix = prefixArgument.value(this::usage).orElse("");
        long count = ask(
                target().options(console()),
                (session, options) -> KeyCount.of(
                        session,
                        KvClient.http(session.vertx(), options),
                        prefix,
                        readableOnly.isGiven(),
                        new SystemClock()));
        console().println(output.json() ? new JsonObject().put("count", count).encodePrettily() : Long.toString(count));
        if (count == 0) {
            Slips.patternHint(prefix).ifPresent(console()::tell);
        }
    }
}
