package io.kvorum.cli;

import io.vertx.core.json.JsonObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "count",
        description = "Print how many keys there are.",
        exitCodeList = {
            "0:the number was printed, even if it is 0",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            "4:a member runs a version without lists",
            ExitStatusHelp.NO_READ_QUORUM
        },
        footer = {"%nExamples:", "  kvorum count", "  kvorum count user:"})
final class CountCommand extends ClientCommand {
    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only keys that begin so.")
    private String prefix = "";

    @Mixin
    private Format.Choice output;

    CountCommand(Console console) {
        super(console);
    }

    @Override
    void execute() {
        long count = askKv(client -> client.count(prefix));
        console().println(output.json() ? new JsonObject().put("count", count).encodePrettily() : Long.toString(count));
        if (count == 0) {
            Slips.patternHint(prefix).ifPresent(console()::tell);
        }
    }
}
