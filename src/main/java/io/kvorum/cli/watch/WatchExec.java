package io.kvorum.cli.watch;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.process.ChildProcess;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.WatchEvent;
import io.kvorum.runtime.OperatingSystem;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the command of {@code kvorum watch --exec} for one change at a time. The shell never interprets keys or values. */
final class WatchExec implements AutoCloseable {
    static final String EVENT = "KVORUM_WATCH_EVENT";
    static final String KEY = "KVORUM_WATCH_KEY";
    static final String ETAG = "KVORUM_WATCH_ETAG";

    /** The shell's exit status for a program that is not executable. */
    private static final int NOT_EXECUTABLE = 126;

    /** The error level of cmd for a program that it cannot find. */
    private static final int UNKNOWN_TO_CMD = 9009;

    private static final long GRACE_SECONDS = 10;

    private final String line;
    private final Console console;
    /** Stops the command at shutdown. If it outlived this process, it would mistake a truncated value for the whole. */
    private final Thread atSignal = new Thread(this::stop, "kvorum-watch-stop");

    private Process running;
    private boolean stopping;

    WatchExec(String line, Console console) {
        this.line = line;
        this.console = console;
        Runtime.getRuntime().addShutdownHook(atSignal);
    }

    /** Returns when the command has ended. A failure for one key must not keep the others from being applied. */
    void run(WatchEvent change) {
        String word = KeySpelling.of(change.key());
        String key = OperatingSystem.isWindows() ? KeySpelling.forCmd(change.key()) : change.key();
        if (key.indexOf('\0') >= 0) {
            String encoded = word.substring(word.indexOf('=') + 1);
            console.tell("Skipped the --exec command for key \"" + encoded + "\" because the key contains a NUL"
                    + " character, which cannot be passed in an environment variable");
            return;
        }
        KeyEntry entry = change.entry();
        boolean conflict = entry != null
                && entry.siblings().stream().filter(one -> !one.tombstone()).count() > 1;
        String event = conflict ? "conflict" : WatchLines.name(change);
        String etag = entry == null || entry.etag() == null ? "" : entry.etag();
        Process command = start(Map.of(EVENT, event, KEY, key, ETAG, etag));
        if (command == null) {
            return;
        }
        feed(command, entry == null || conflict ? new byte[0] : entry.value().bytes());
        int status = command.onExit().join().exitValue();
        if (status == NOT_EXECUTABLE || status == ChildProcess.CANNOT_RUN || status == UNKNOWN_TO_CMD) {
            throw new CliException(
                    ChildProcess.CANNOT_RUN,
                    "cannot_run",
                    "The --exec command exited with status " + status
                            + " (command not found or not executable), so the watch was stopped");
        }
        if (status != 0 && !isStopping()) {
            console.tell("The --exec command exited with status " + status + " while handling \"" + event + " " + word
                    + "\"");
        }
    }

    /** Starts the command, or returns null if this process is shutting down. */
    private synchronized Process start(Map<String, String> variables) {
        if (stopping) {
            return null;
        }
        running = ChildProcess.startLine(line, variables);
        return running;
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    private static void feed(Process command, byte[] value) {
        try (OutputStream input = command.getOutputStream()) {
            input.write(value);
        } catch (IOException notRead) {
            // A command is free to end without reading the value.
        }
    }

    private synchronized void stop() {
        stopping = true;
        if (running == null) {
            return;
        }
        List<ProcessHandle> tree = Stream.concat(Stream.of(running.toHandle()), running.descendants())
                .toList();
        tree.forEach(ProcessHandle::destroy);
        CompletableFuture.allOf(tree.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, GRACE_SECONDS, TimeUnit.SECONDS)
                .join();
        tree.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(atSignal);
        } catch (IllegalStateException alreadyEnding) {
            // The hook is running, or has run.
        }
    }
}
