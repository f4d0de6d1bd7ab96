package io.kvorum.cli.cluster;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.terminal.Console;
import io.kvorum.failure.FailureCode.Exit;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;

/** The polling loop of one {@code --wait}, with its time limit and its progress messages on stderr. */
final class Waiting implements AutoCloseable {
    private static final long FIRST_PAUSE_MILLIS = 500;
    /** Each poll calls every member, so a long wait backs off to this interval. */
    private static final long LONGEST_PAUSE_MILLIS = 2_000;

    private static final long REMINDER_MILLIS = 5_000;

    /** How long to wait for a member that is down and blocks the change. Capped at half the time limit. */
    private static final long RESTART_MILLIS = 30_000;

    /** A terminal would wrap a longer line, and only its last part could be overwritten. */
    private static final int MAX_COLUMNS = 79;

    private final Console console;
    private final CommandSession session;
    private final WaitLimit limit;
    private final HighestShares shares = new HighestShares();
    private long pauseMillis = FIRST_PAUSE_MILLIS;
    private Future<Void> reminder = Future.succeededFuture();

    /** The width of the progress line on screen, in columns. */
    private int width;

    Waiting(Console console, CommandSession session, WaitLimit limit) {
        this.console = console;
        this.session = session;
        this.limit = limit;
    }

    /**
     * Polls until every awaited member holds its keys.
     *
     * @param safe tells the user what is safe to do afterwards
     */
    void untilSettled(MemberCalls members, DownMembers down, String safe) {
        Settling before = null;
        Future<Void> lastChance = Future.succeededFuture();
        while (true) {
            Settling now = session.await(members.look(down));
            if (now.isDone()) {
                now.conclusion(safe).forEach(this::tell);
                return;
            }
            members.requireAccess(now::isSilent);
            AwaitedTasks tasks = now.mayRunTasks() ? session.await(members.tasks()) : AwaitedTasks.NONE;
            // Detecting a stuck change takes two polls, however long the first one took.
            boolean isOver = isOver(tasks) && before != null;
            if (now.isStuck() && (before == null || !before.isStuck())) {
                lastChance = session.vertx()
                        .timer(
                                Math.min(RESTART_MILLIS, TimeUnit.SECONDS.toMillis(limit.seconds()) / 2),
                                TimeUnit.MILLISECONDS);
            } else if (now.isStuck() && (lastChance.isComplete() || isOver)) {
                throw new CliException(Exit.UNAVAILABLE, "still_waiting", now.remedy());
            }
            if (isOver) {
                throw overdue("The change is still being applied: " + now
                        + ". Do not stop a node or make another change yet");
            }
            pause("waiting: " + now + tasks.clause(), now.differsFrom(before));
            before = now;
        }
    }

    /** Whether to give up, given the tasks that are running now. */
    boolean isOver(AwaitedTasks tasks) {
        shares.idleSeconds(tasks).ifPresent(limit::progressed);
        return limit.isOver();
    }

    /** The timeout error, with the time limit and the current state. */
    CliException overdue(String state) {
        return new CliException(Exit.UNAVAILABLE, "still_waiting", "Timed out after " + limit + ". " + state);
    }

    /** Prints the state if it has changed or a reminder is due, and sleeps until the next poll. */
    void pause(String state, boolean isNews) {
        if (isNews || reminder.isComplete()) {
            tell(state);
            reminder = session.vertx().timer(REMINDER_MILLIS, TimeUnit.MILLISECONDS);
        }
        rest();
    }

    /** Like {@link #pause}, but on a terminal every poll updates a single line. */
    void progress(String state, boolean isNews) {
        if (!console.watched()) {
            pause(state, isNews);
            return;
        }
        String line = state.length() <= MAX_COLUMNS ? state : state.substring(0, MAX_COLUMNS - 3) + "...";
        console.overwriteLine(line + " ".repeat(Math.max(0, width - line.length())));
        width = Math.max(width, line.length());
        rest();
    }

    private void rest() {
        session.await(session.vertx().timer(pauseMillis, TimeUnit.MILLISECONDS));
        pauseMillis = Math.min(LONGEST_PAUSE_MILLIS, pauseMillis + pauseMillis / 20);
    }

    private void tell(String sentence) {
        clear();
        console.tell(sentence);
    }

    private void clear() {
        if (width > 0) {
            console.overwriteLine(" ".repeat(width));
            console.overwriteLine("");
            width = 0;
        }
    }

    @Override
    public void close() {
        clear();
    }
}
