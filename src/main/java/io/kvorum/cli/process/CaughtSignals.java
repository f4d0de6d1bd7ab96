package io.kvorum.cli.process;

import io.kvorum.port.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicReference;

/** Catches the signals that would end this process, until it is closed, and keeps them for {@code Job}. Thread-safe. */
public final class CaughtSignals implements AutoCloseable {
    /** SIGQUIT is omitted because the JVM reserves it: it prints a thread dump and keeps running. */
    private static final List<String> NAMES = List.of(
            "HUP", "INT", "TERM", "USR1", "USR2", "ALRM", "ABRT", "VTALRM", "PROF", "XCPU", "IO", "PWR", "SYS", "TRAP",
            "STKFLT");

    private static final Set<String> TERMINATING = Set.of("HUP", "INT", "TERM");
    private static final int MAX_PENDING = 256;

    /**
     * A signal that was caught.
     *
     * @param name without "SIG"
     */
    public record Signal(String name, int number, long arrivalNanos) {
        /** Whether the signal asks the job to terminate. The meaning of other signals is up to the job. */
        public boolean terminates() {
            return TERMINATING.contains(name);
        }

        /** The status that a shell reports for a process killed by this signal. */
        public int exitStatus() {
            return 128 + number;
        }
    }

    private final List<Signals.Registration> registrations = new ArrayList<>();
    private final BlockingQueue<Signal> pending = new ArrayBlockingQueue<>(MAX_PENDING);
    private final AtomicReference<Signal> termination = new AtomicReference<>();
    private volatile Runnable listener = () -> {};

    public CaughtSignals(Clock clock) {
        for (String name : NAMES) {
            Signals.register(name, number -> caught(new Signal(name, number, clock.nanoTime())))
                    .ifPresent(registrations::add);
        }
    }

    private void caught(Signal signal) {
        if (signal.terminates()) {
            termination.compareAndSet(null, signal);
        }
        if (pending.offer(signal)) {
            listener.run();
        }
    }

    public void onSignal(Runnable wake) {
        listener = wake;
    }

    /** The numbers of the signals that are caught here. */
    public List<Integer> numbers() {
        return registrations.stream().map(Signals.Registration::number).toList();
    }

    /** The oldest signal that was not taken yet. */
    public Optional<Signal> peek() {
        return Optional.ofNullable(pending.peek());
    }

    public Optional<Signal> take() {
        return Optional.ofNullable(pending.poll());
    }

    public void dropRepeats(Signal signal) {
        pending.removeIf(other -> other.number() == signal.number());
    }

    /** The first signal that {@link Signal#terminates}, whether it was taken or not. */
    public Optional<Signal> termination() {
        return Optional.ofNullable(termination.get());
    }

    @Override
    public void close() {
        registrations.forEach(registration -> registration.undo().run());
    }
}
