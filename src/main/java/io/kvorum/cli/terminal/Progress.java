package io.kvorum.cli.terminal;

import io.kvorum.cli.bulk.Report;
import io.kvorum.port.Clock;
import io.kvorum.runtime.SystemClock;
import java.util.Locale;
import java.util.function.LongToDoubleFunction;

/**
 * Reports the progress of a long command. It draws a bar on a terminal and lists rejected lines. If the command ends early, even by a
 * signal, it says how far the command got.
 */
public final class Progress implements Report, AutoCloseable {
    private static final long PAUSE_NANOS = 200_000_000;
    private static final int CELLS = 20;

    private final Console console;
    private final boolean watched;
    private final LongToDoubleFunction part;
    private final String resumeHint;
    private final Clock clock;
    private final long begun;
    private final Thread farewell = new Thread(this::stopped);

    private volatile long keys;
    private long drawn;
    /** How many columns the bar takes on the screen. */
    private int width;

    private boolean done;
    /** The current run of consecutive lines that were rejected for the same reason. */
    private long firstRefused;

    private long lastRefused;
    private String reason;

    /**
     * Starts reporting.
     *
     * @param part maps the number of finished keys to the fraction done, from 0 to 1, or NaN if unknown
     * @param resumeHint a sentence that tells the user what to do after an interruption
     */
    public Progress(Console console, LongToDoubleFunction part, String resumeHint) {
        this(console, part, resumeHint, new SystemClock());
    }

    Progress(Console console, LongToDoubleFunction part, String resumeHint, Clock clock) {
        this.console = console;
        this.watched = console.watched();
        this.part = part;
        this.resumeHint = resumeHint;
        this.clock = clock;
        this.begun = clock.nanoTime();
        this.drawn = begun;
        Runtime.getRuntime().addShutdownHook(farewell);
    }

    @Override
    public void moved(long arrived) {
        keys = arrived;
        long now = clock.nanoTime();
        if (watched && now - drawn >= PAUSE_NANOS) {
            drawn = now;
            String bar = bar(arrived, part.applyAsDouble(arrived), (now - begun) / 1e9);
            console.overwriteLine(bar + " ".repeat(Math.max(0, width - bar.length())));
            width = Math.max(width, bar.length());
        }
    }

    /** For example {@code [=====>              ] 27%  12,345 keys  8,230/s  0:04 left}. */
    static String bar(long keys, double part, double seconds) {
        String moved = String.format(Locale.ROOT, "%,d keys  %,.0f/s", keys, keys / seconds);
        if (Double.isNaN(part) || part <= 0) {
            return moved;
        }
        double known = Math.min(part, 1);
        int full = (int) (known * CELLS);
        String cells = "=".repeat(full) + (full < CELLS ? ">" + " ".repeat(CELLS - full - 1) : "");
        long left = Math.round(seconds / known - seconds);
        return String.format(
                Locale.ROOT, "[%s] %.0f%%  %s  %d:%02d left", cells, known * 100, moved, left / 60, left % 60);
    }

    @Override
    public void refused(long line, String why) {
        if (why.equals(reason) && line == lastRefused + 1) {
            lastRefused = line;
            return;
        }
        tellRefused();
        firstRefused = line;
        lastRefused = line;
        reason = why;
    }

    @Override
    public void waiting(String why) {
        tell("waiting: " + why);
    }

    public void warn(String sentence) {
        tell("warning: " + sentence);
    }

    /** Prints a line of the command's output, which may share the screen with the bar. */
    public void println(String line) {
        clear();
        console.println(line);
    }

    private void tell(String sentence) {
        tellRefused();
        clear();
        console.tell(sentence);
    }

    private void tellRefused() {
        if (reason != null) {
            clear();
            String lines = firstRefused == lastRefused
                    ? "line " + firstRefused
                    : "lines " + firstRefused + " to " + lastRefused;
            console.tell(lines + ": " + reason);
            reason = null;
        }
    }

    private void clear() {
        if (width > 0) {
            console.overwriteLine(" ".repeat(width));
            console.overwriteLine("");
            width = 0;
        }
    }

    /** Marks the work as finished, so that closing reports no interruption. */
    public void done() {
        done = true;
    }

    private void stopped() {
        clear();
        if (keys > 0) {
            console.tell(String.format(Locale.ROOT, "stopped after %,d keys. %s", keys, resumeHint));
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(farewell);
        } catch (IllegalStateException ending) {
            // The shutdown hook is already running, and reports the interruption.
            return;
        }
        tellRefused();
        clear();
        if (!done) {
            stopped();
        }
    }
}
