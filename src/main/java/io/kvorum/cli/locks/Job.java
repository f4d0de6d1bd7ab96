package io.kvorum.cli.locks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.kvorum.cli.process.CaughtSignals;
import io.kvorum.cli.process.CaughtSignals.Signal;
import io.kvorum.cli.process.ChildProcess;
import io.kvorum.port.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs a command, forwards signals to it, and waits until it and its descendants have exited.
 *
 * <p>The command stays in this process's group, so that it can read the terminal and Ctrl-Z stops both. A signal to the group therefore
 * reaches the command directly, and must not be forwarded. {@link SignalProbe} detects such signals.
 */
final class Job implements AutoCloseable {
    /** The variable that marks the job's processes. It must not begin with KVORUM_, because a node rejects unknown variables that do. */
    private static final String MARKER = "_KVORUM_LOCK_JOB";

    /** {@code timeout} and systemd signal this process first, and the other processes within this time. */
    private static final long SPREAD_MILLIS = 250;

    private static final long IDLE_POLL_MILLIS = 1000;
    private static final long ENDING_POLL_MILLIS = 100;

    private final CaughtSignals signals;
    private final Duration grace;
    private final Clock clock;
    private final Consumer<String> tell;
    private final SignalProbe inGroup;
    private final SignalProbe outsideGroup;
    private final String id = UUID.randomUUID().toString();
    private final String marker = MARKER + "=" + id;
    private final Watchdog watchdog;
    private final Semaphore events = new Semaphore(0);

    private ProcessTree tree;

    /** When the job was told to end; null before that. */
    private Long endingSinceNanos;

    /** @param grace the delay between asking the job to terminate and killing it */
    Job(CaughtSignals signals, Duration grace, Clock clock, Consumer<String> tell) {
        this.signals = signals;
        this.grace = grace;
        this.clock = clock;
        this.tell = tell;
        this.inGroup = SignalProbe.inProcessGroup(signals.numbers());
        this.outsideGroup = SignalProbe.outsideProcessGroup(signals.numbers());
        this.watchdog = new Watchdog(marker, grace, signals.numbers());
        signals.onSignal(events::release);
    }

    /**
     * Runs the command and returns its exit status. If a signal has already arrived, the command is not started.
     *
     * @param abort terminates the job when it completes
     */
    int run(List<String> words, Map<String, String> variables, CompletableFuture<?> abort) {
        awaitSignalOfGroup();
        if (signals.peek().isPresent()) {
            return signals.peek().orElseThrow().exitStatus();
        }
        Map<String, String> marked = new HashMap<>(variables);
        marked.put(MARKER, id);
        Process command = ChildProcess.start(words, marked);
        tree = new ProcessTree(List.of(command.toHandle()), marker, ProcessStatus.of(ProcessHandle.current()));
        watchdog.watch(tree.members());
        CompletableFuture<?> unused = command.onExit().thenRun(events::release);
        unused = abort.thenRun(events::release);
        while (command.isAlive()) {
            pause(endingSinceNanos == null ? IDLE_POLL_MILLIS : ENDING_POLL_MILLIS);
            supervise(abort);
        }
        awaitOrphans(abort);
        return command.exitValue();
    }

    boolean hasStarted() {
        return tree != null;
    }

    private void awaitOrphans(CompletableFuture<?> abort) {
        long startNanos = clock.nanoTime();
        boolean told = false;
        for (supervise(abort); !tree.isOver(); supervise(abort)) {
            if (!told && endingSinceNanos == null && millisSince(startNanos) >= IDLE_POLL_MILLIS) {
                told = true;
                tell.accept("Waiting for the command's background processes ("
                        + tree.leaders().stream()
                                .map(process -> "PID " + process.pid())
                                .collect(Collectors.joining(", "))
                        + ") to exit before releasing the lock. To avoid this wait, start them with setsid or nohup");
            }
            pause(told && endingSinceNanos == null ? IDLE_POLL_MILLIS : ENDING_POLL_MILLIS);
        }
    }

    private void supervise(CompletableFuture<?> abort) {
        if (abort.isDone() && endingSinceNanos == null) {
            endingSinceNanos = clock.nanoTime();
            tree.signalAll(ProcessHandle::destroy);
        }
        tree.refresh();
        awaitSignalOfGroup();
        signals.take().ifPresent(this::passOn);
        if (endingSinceNanos == null) {
            tree.dropDaemons();
        } else if (millisSince(endingSinceNanos) >= grace.toMillis()) {
            tree.signalAll(ProcessHandle::destroyForcibly);
        }
        watchdog.watch(tree.roots());
    }

    /** A signal to the group may have ended the command before the JVM has told us of it. */
    private void awaitSignalOfGroup() {
        if (signals.peek().isEmpty() && inGroup.sawAny()) {
            waitUntil(() -> signals.peek().isPresent(), clock.nanoTime(), IDLE_POLL_MILLIS);
            if (signals.peek().isEmpty()) {
                inGroup.forgetAll();
                outsideGroup.forgetAll();
            }
        }
    }

    private void passOn(Signal signal) {
        tree.search();
        waitUntil(() -> false, signal.arrivalNanos(), SPREAD_MILLIS);
        boolean reachedGroup = inGroup.take(signal.number());
        boolean reachedAll = outsideGroup.take(signal.number());
        if (reachedGroup) {
            // timeout signals this process twice: alone, and with its group.
            signals.dropRepeats(signal);
        } else {
            // Refresh only here: processes that a job starts to clean up after a signal must not receive it.
            tree.refresh();
        }
        boolean first = signal.terminates() && endingSinceNanos == null;
        List<ProcessHandle> receivers = new ArrayList<>();
        for (ProcessHandle process : signal.terminates() ? tree.members() : tree.leaders()) {
            if (first && isShielded(process, signal)) {
                process.destroy();
            } else if (!(tree.isInOwnGroup(process) ? reachedGroup : reachedAll)) {
                receivers.add(process);
            }
        }
        ChildProcess.send(signal, receivers);
        if (first) {
            endingSinceNanos = clock.nanoTime();
        }
    }

    /**
     * Whether a process ignores the signal and needs SIGTERM instead, as a script's background job does for SIGINT. A program that ignores
     * SIGINT but not SIGQUIT has most likely received it, and is cleaning up.
     */
    private static boolean isShielded(ProcessHandle process, Signal signal) {
        ProcessStatus status = ProcessStatus.of(process);
        return switch (signal.name()) {
            case "INT" -> status.ignores(ProcessStatus.SIGINT) && status.ignores(ProcessStatus.SIGQUIT);
            case "HUP" -> status.ignores(ProcessStatus.SIGHUP);
            default -> false;
        };
    }

    /** Waits until the time is up, the command exits, a signal is pending or the job is aborted. */
    private void pause(long millis) {
        if (signals.peek().isEmpty()) {
            awaitEvent(millis);
        }
    }

    private void waitUntil(BooleanSupplier condition, long startNanos, long maxMillis) {
        boolean woken = false;
        while (!condition.getAsBoolean() && millisSince(startNanos) < maxMillis) {
            woken |= awaitEvent(maxMillis - millisSince(startNanos));
        }
        if (woken) {
            // The event may be one that the next pause must not miss.
            events.release();
        }
    }

    private boolean awaitEvent(long millis) {
        try {
            return events.tryAcquire(millis, MILLISECONDS);
        } catch (InterruptedException e) {
            // Giving up here would release the lock while the job is still running.
            return false;
        }
    }

    private long millisSince(long nanos) {
        return NANOSECONDS.toMillis(clock.nanoTime() - nanos);
    }

    @Override
    public void close() {
        if (tree != null) {
            // Processes are left only after an exception, and the lock is released next.
            tree.members().forEach(ProcessHandle::destroyForcibly);
        }
        watchdog.close();
        inGroup.close();
        outsideGroup.close();
    }
}
