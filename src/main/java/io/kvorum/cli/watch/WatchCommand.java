package io.kvorum.cli.watch;

import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.keys.PrefixArgument;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.client.KvClient;
import io.kvorum.client.WatchEvent;
import io.kvorum.client.WatchOptions;
import io.kvorum.client.WatchStream;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "watch",
        description = {
            "Print changes to keys, or run a command for each change.",
            "Runs until interrupted, and fails over between nodes automatically."
        },
        exitCodeList = {
            "0:the program reading the output closed the pipe",
            "1:the node rejected the watch (at startup or later), or the output could not be written",
            ExitStatusHelp.USAGE,
            "5:no node was available at startup; use --timeout to wait longer",
            "127:the --exec command could not be started",
            "128+N:interrupted by signal N; Ctrl-C gives 130"
        },
        footer = {
            "%nEach output line contains the event type (\"put\", \"delete\" or \"expire\"), a space, and the key as"
                    + " \"kvorum list\" prints it.",
            "%nThe --exec command runs in /bin/sh, with the value on standard input and these variables:",
            "  " + WatchExec.EVENT + "  put, delete, expire, or conflict (concurrent values)",
            "  " + WatchExec.KEY + "    the key",
            "  " + WatchExec.ETAG + "   the new ETag (put events only)",
            "Commands run one at a time. A slow command may miss intermediate states of a key, but always sees the"
                    + " final state. Failed commands are reported but not retried.",
            "On Windows the command runs in cmd, and a key that cmd could interpret arrives as --key=ENCODED.",
            "%nExamples:",
            "  kvorum watch app/ --values",
            "  kvorum watch app/ --state -o json | jq -c .",
            "  kvorum watch --key app/config --state --exec ./reload.sh"
        })
public final class WatchCommand extends ClientCommand {
    /** How many events may be buffered for the output or the command. The node holds back the rest, merged by key. */
    private static final int WINDOW = 16;

    @Mixin
    private PrefixArgument prefixArgument;

    @Option(
            names = KeySpelling.OPTION,
            paramLabel = "ENCODED",
            description = "Watch a single key instead of a prefix. The key may be percent-encoded, as \"kvorum list\""
                    + " prints it.")
    private String key;

    @Option(names = "--state", description = "Print a \"put\" event for each existing key before watching for changes.")
    private boolean state;

    @Option(names = "--values", description = "Print the values as well.")
    private boolean values;

    @Option(
            names = "--since",
            paramLabel = "ID",
            description = "Resume after the event with this ID. Use \"-o json\" to see event IDs.")
    private String since;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "Run this command for each change instead of printing the change.")
    private String exec;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format. \"text\" (default) prints key changes; \"json\" also prints status events,"
                    + " one object per line.")
    private Format format = Format.TEXT;

    public WatchCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        WatchOptions options = options();
        if (format == Format.JSON) {
            follow(options.state(state), event -> console().println(WatchLines.json(event)));
        } else if (exec == null) {
            followChanges(options, change -> console().println(WatchLines.text(change, values)));
        } else {
            try (WatchExec command = new WatchExec(exec, console())) {
                followChanges(options.values(true), command::run);
            }
        }
    }

    private WatchOptions options() {
        String prefix = prefixArgument.value(this::usage).orElse(null);
        if (key != null && prefix != null) {
            throw usage("Specify PREFIX or " + KeySpelling.OPTION + ", not both");
        }
        if (exec != null && (exec.isBlank() || format == Format.JSON)) {
            throw usage(
                    exec.isBlank()
                            ? "--exec requires a command, such as \"./reload.sh\""
                            : "--exec cannot be combined with \"-o json\"");
        }
        if (state && since != null) {
            throw usage("Specify either --state (to start over) or --since (to resume), not both");
        }
        WatchOptions keys = key != null
                ? WatchOptions.ofKey(KeyArgument.decoded(key, this::usage))
                : WatchOptions.ofPrefix(prefix == null ? "" : prefix);
        // Without --timeout, each node is tried once.
        Duration patience = target().timeout() != null ? target().timeout() : Duration.ofMillis(1);
        try {
            return keys.values(values).since(since).timeout(patience);
        } catch (IllegalArgumentException e) {
            throw usage("--since must be an event ID as printed by \"kvorum watch -o json\", got \"" + since + "\"");
        }
    }

    /** Requests the initial state even if it is not shown, because detecting deletes in a resync requires knowing all keys. */
    private void followChanges(WatchOptions options, Consumer<WatchEvent> each) {
        follow(options.state(true), new WatchChanges(options, state, each, console()));
    }

    /** Ends only by an exception. The events are handled on this thread, where printing and commands may block. */
    private void follow(WatchOptions options, Consumer<WatchEvent> each) {
        ask(target().options(console()), (session, nodes) -> {
            BlockingQueue<Future<WatchEvent>> events = new LinkedBlockingQueue<>();
            WatchStream stream = KvClient.http(session.vertx(), nodes).watch(options);
            stream.pause()
                    .exceptionHandler(failure -> events.add(Future.failedFuture(failure)))
                    .handler(event -> events.add(Future.succeededFuture(event)))
                    .fetch(WINDOW);
            while (true) {
                each.accept(session.await(take(events)));
                stream.fetch(1);
            }
        });
    }

    private static Future<WatchEvent> take(BlockingQueue<Future<WatchEvent>> events) {
        try {
            return events.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The watch was interrupted", e);
        }
    }
}
