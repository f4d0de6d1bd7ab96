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
 * Runs a command, passes signals on to it, and waits until it has ended with all that it started.
 *
 * <p>The command stays in the process group of this process, so that it can read the terminal and Ctrl-Z stops both. A signal to that
 * group therefore reaches it without help, and must not be passed on. {@link SignalProbe} tells which signals those are.
 */
final class Job implements AutoCloseable {
    /** Does not begin with KVORUM_, because a node refuses such variables when it does not know them. */
    private static final String MARKER = "_KVORUM_LOCK_JOB";

    /** {@code timeout} and systemd signal this process first, and the others at most so much later. */
    private static final long SPREAD_MILLIS = 250;

    private static final long IDLE_POLL_MILLIS = 1000;
    private static final long ENDING_POLL_MILLIS = 100;

    private final CaughtSignals signals;
    private final Duration grace;
    private final Clock clock;
    private final Consumer<String> tell;
    private final SignalProbe inGroup;
    private final SignalProbe outsideGroup;
    private final Semaphore events = new Semaphore(0);

    private ProcessTree tree;

    /** When the job was told to end; null before that. */
    private Long endingSinceNanos;

    /** @param grace from when the job is told to end until it is killed */
    Job(CaughtSignals signals, Duration grace, Clock clock, Consumer<String> tell) {
        this.signals = signals;
        this.grace = grace;
        this.clock = clock;
        this.tell = tell;
        this.inGroup = SignalProbe.inProcessGroup(signals.numbers());
        this.outsideGroup = SignalProbe.outsideProcessGroup(signals.numbers());
        signals.onSignal(events::release);
    }

    /**
     * Returns the exit status of the command. After a signal, the command is not started.
     *
     * @param abort ends the job when it completes
     */
    int run(List<String> words, Map<String, String> variables, CompletableFuture<?> abort) {
        awaitSignalOfGroup();
        if (signals.peek().isPresent()) {
            return signals.peek().orElseThrow().exitStatus();
        }
        String id = UUID.randomUUID().toString();
        Map<String, String> marked = new HashMap<>(variables);
        marked.put(MARKER, id);
        Process command = ChildProcess.start(words, marked);
        tree = new ProcessTree(command.toHandle(), MARKER + "=" + id);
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
        for (supervise(abort); !isOver(); supervise(abort)) {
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

    /** Searches twice, because one search misses a process that starts another and ends meanwhile. */
    private boolean isOver() {
        for (int search = 0; search < 2 && tree.members().isEmpty(); search++) {
            tree.search();
        }
        return tree.members().isEmpty();
    }

    private void supervise(CompletableFuture<?> abort) {
        if (abort.isDone() && endingSinceNanos == null) {
            endingSinceNanos = clock.nanoTime();
            tree.search();
            tree.members().forEach(ProcessHandle::destroy);
        }
        tree.refresh();
        awaitSignalOfGroup();
        signals.take().ifPresent(this::passOn);
        if (endingSinceNanos == null) {
            tree.dropDaemons();
        } else if (millisSince(endingSinceNanos) >= grace.toMillis()) {
            tree.search();
            tree.members().forEach(ProcessHandle::destroyForcibly);
        }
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
            // Only now, because what a job starts in order to clean up after a signal must not get that signal.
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
     * Whether a process needs SIGTERM instead, as a background job of a script does for SIGINT. A program that ignores SIGINT alone
     * has most likely got it, and is cleaning up.
     */
    private static boolean isShielded(ProcessHandle process, Signal signal) {
        ProcessStatus status = ProcessStatus.of(process);
        return switch (signal.name()) {
            case "INT" -> status.ignores(ProcessStatus.SIGINT) && status.ignores(ProcessStatus.SIGQUIT);
            case "HUP" -> status.ignores(ProcessStatus.SIGHUP);
            default -> false;
        };
    }

    /** Waits for so long, or until the command ends, a signal is pending or the job is aborted. */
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
            // To give up here would free the lock while the job runs.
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
        inGroup.close();
        outsideGroup.close();
    }
}
