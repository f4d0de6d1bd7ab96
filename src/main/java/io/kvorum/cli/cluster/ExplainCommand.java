package io.kvorum.cli.cluster;

import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.vertx.core.json.JsonObject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "explain",
        description = "Show a key's replicas, what each holds, and whether they agree. Does not trigger a repair.",
        exitCodeList = {
            "0:the report was printed, even if it shows a missing key or a problem with the replicas",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            ExitStatusHelp.NO_ANSWER
        },
        footer = {"%nExamples:", "  kvorum explain hello", "  kvorum explain hello -o json | jq -r .agreement"})
public final class ExplainCommand extends ClientCommand {
    @Mixin
    private KeyArgument argument;

    @Mixin
    private Format.Choice output;

    public ExplainCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        String key = argument.key();
        JsonObject answer = askRaw(client -> client.explain(key));
        console().println(output.json() ? answer.encodePrettily() : ExplainText.of(answer));
    }
}
