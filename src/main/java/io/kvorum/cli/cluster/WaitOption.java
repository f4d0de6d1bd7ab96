package io.kvorum.cli.cluster;

import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.command.DurationOption;
import io.kvorum.cli.terminal.Console;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RawClient;
import io.kvorum.runtime.SystemClock;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code --wait} option of membership commands. With it, a command returns only once the next change is safe. */
public final class WaitOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--wait",
            description = "Wait until every member has received the keys it now owns. Prints progress to stderr.")
    private boolean wanted;

    @Option(
            names = "--wait-seconds",
            paramLabel = "TIME",
            description = "Timeout for --wait, in seconds or as a duration such as 5m or 1h30m (default: "
                    + WaitLimit.IDLE_SECONDS
                    + " seconds without progress). On timeout, the command exits with status 5.")
    private String seconds;

    /** Validates the options. Call this before changing anything. */
    void check() {
        if (limit().seconds() < 1) {
            throw new ParameterException(command.commandLine(), "--wait-seconds must be at least 1, got " + seconds);
        }
    }

    private WaitLimit limit() {
        return seconds == null
                ? WaitLimit.withoutProgress(new SystemClock())
                : WaitLimit.total(
                        new SystemClock(),
                        DurationOption.read(command.commandLine(), "--wait-seconds", seconds, TimeUnit.SECONDS)
                                .toSeconds());
    }

    boolean isWanted() {
        return wanted || seconds != null;
    }

    /** Starts the clock. */
    Waiting begin(Console console, CommandSession session) {
        return new Waiting(console, session, limit());
    }

    /**
     * Blocks until the members have settled, if waiting was requested.
     *
     * @param servers the nodes that the command was given
     * @param changed the new members, in the format of {@code GET /cluster/nodes}
     * @param down how to treat members that are down
     * @param safe tells the user what is safe to do afterwards
     */
    public void await(Console console, KvClientOptions servers, JsonObject changed, DownMembers down, String safe) {
        if (isWanted()) {
            try (CommandSession session = new CommandSession();
                    Waiting waiting = begin(console, session)) {
                waiting.untilSettled(new MemberCalls(session.vertx(), servers, changed), down, safe);
            }
        }
    }

    /** Blocks until a move has removed the member, if waiting was requested. */
    void awaitRemoval(Console console, KvClientOptions servers, String id) {
        if (isWanted()) {
            try (CommandSession session = new CommandSession();
                    Waiting waiting = begin(console, session)) {
                JsonObject view =
                        session.await(RawClient.http(session.vertx(), servers).layout());
                new MoveWait(session, waiting, servers, LayoutGoal.removing(id, view)).await();
            }
        }
    }
}
