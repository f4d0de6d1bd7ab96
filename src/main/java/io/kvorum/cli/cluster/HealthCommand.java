package io.kvorum.cli.cluster;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.client.RawClient;
import io.kvorum.client.RejectedException;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.PlainJson;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "health",
        description = "Show a node's health. Exits with status 0 if the node is ready for requests, or 5 if not.",
        exitCodeList = {
            "0:the node is ready for requests",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            "5:the node is not ready or not responding"
        },
        footer = {
            "%nExamples:",
            "  kvorum health",
            "  kvorum health -o json | jq .keys",
            "  until kvorum health > /dev/null 2>&1; do sleep 0.2; done"
        })
public final class HealthCommand extends ClientCommand {
    @Mixin
    private Format.Choice output;

    @Option(names = "--ready", description = "Check only readiness, which requires no authentication.")
    private boolean readyOnly;

    public HealthCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        JsonObject health = askRaw(
                client -> readyOnly ? client.ready() : client.health().recover(failure -> probe(client, failure)));
        console().println(output.json() ? PlainJson.encodePrettily(health) : lines(health));
        if (!health.getBoolean("ready", false)) {
            throw new CliException(
                    Exit.UNAVAILABLE,
                    FailureCode.NOT_READY.code(),
                    "The node " + health.getString("id") + " is " + health.getString("status") + " and not ready");
        }
    }

    /** Falls back to the readiness check, so that probes keep working when accounts or TLS are enabled. Wrong credentials still fail. */
    private Future<JsonObject> probe(RawClient client, Throwable failure) {
        FailureCode code =
                failure instanceof RejectedException refusal ? refusal.code().orElse(null) : null;
        boolean isNobody = !target().options(console()).credentials().namesAccount();
        boolean needsLogin = code == FailureCode.UNAUTHENTICATED || code == FailureCode.TOO_MANY_FAILED_LOGINS;
        if (code != FailureCode.FORBIDDEN && code != FailureCode.TLS_REQUIRED && !(needsLogin && isNobody)) {
            return Future.failedFuture(failure);
        }
        return client.ready().onSuccess(ready -> console()
                .tell("Showing readiness only, because health details require "
                        + (code == FailureCode.TLS_REQUIRED ? "HTTPS" : "an account with the monitor permission")));
    }

    private static String lines(JsonObject health) {
        int width = health.fieldNames().stream().mapToInt(String::length).max().orElse(0) + 2;
        return health.stream()
                .map(member ->
                        member.getKey() + " ".repeat(width - member.getKey().length()) + shown(member.getValue()))
                .collect(Collectors.joining("\n"));
    }

    private static String shown(Object value) {
        return value instanceof JsonObject nested
                ? nested.stream().map(m -> m.getKey() + "=" + m.getValue()).collect(Collectors.joining(" "))
                : String.valueOf(value);
    }
}
