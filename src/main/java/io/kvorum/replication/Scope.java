package io.kvorum.replication;

import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The lifetime of some background work. Closing a scope cancels its timers, closes its children and runs its close
 * actions. The futures that it has returned then never complete, so the work simply takes no further step.
 *
 * <p>A client's request must always be answered, and so must never wait for such a future. Used on one event loop.
 */
public final class Scope implements Scheduler {
    private final Scheduler scheduler;
    /** Null for the root. */
    private final Scope parent;
    /** The pending timers, the open children and the close actions, oldest first. */
    private final Set<Cancellable> owned = new LinkedHashSet<>();

    private final Cancellable entryInParent = this::close;
    private volatile boolean isClosed;

    /** Creates a root scope. */
    public Scope(Scheduler scheduler) {
        this(scheduler, null);
    }

    private Scope(Scheduler scheduler, Scope parent) {
        this.scheduler = scheduler;
        this.parent = parent;
    }

    /** Opens a scope that closes with this one at the latest. The caller must close it when its work has ended. */
    public Scope child() {
        Scope child = new Scope(scheduler, this);
        own(child.entryInParent);
        return child;
    }

    /** Runs work in a child, which is closed before the work's result is passed on. */
    public <T> Future<T> inChild(Function<Scope, Future<T>> work) {
        if (!isOpen()) {
            return never();
        }
        Scope child = child();
        return guard(work.apply(child).andThen(ended -> child.close()));
    }

    /** Closes this child, and returns a new child of the same parent, for work that starts over. */
    public Scope renew() {
        close();
        return parent.child();
    }

    /** Runs the action when this scope closes, or at once if it is closed. */
    public void onClose(Runnable action) {
        own(action::run);
    }

    private void own(Cancellable entry) {
        if (isOpen()) {
            owned.add(entry);
        } else {
            entry.cancel();
        }
    }

    /** Closing twice is harmless. */
    public void close() {
        isClosed = true;
        if (parent != null) {
            parent.owned.remove(entryInParent);
        }
        List<Cancellable> entries = List.copyOf(owned);
        owned.clear();
        entries.forEach(Cancellable::cancel);
    }

    /** False as soon as an ancestor begins to close, so that no close action can wake a sibling. Callable from any thread. */
    public boolean isOpen() {
        return !isClosed && (parent == null || parent.isOpen());
    }

    /**
     * Passes a result on if this scope is still open when it arrives. The operation itself is not interrupted, so
     * bookkeeping that must follow a disk write belongs inside the guarded future.
     */
    public <T> Future<T> guard(Future<T> step) {
        // A derived future keeps the step's Vert.x context, which logs what the handlers throw.
        return step.transform(result -> isOpen() ? step : never());
    }

    private static <T> Future<T> never() {
        return Promise.<T>promise().future();
    }

    @Override
    public Cancellable after(long delayMillis, Runnable task) {
        Timer timer = new Timer(delayMillis, task);
        own(timer);
        return timer;
    }

    /** Completes after the given time. */
    public Future<Void> delay(long millis) {
        return Future.future(elapsed -> after(millis, elapsed::complete));
    }

    /**
     * Waits, runs a round of work, and repeats that until this scope closes.
     *
     * @param round yields the pause before the next round, in milliseconds. A failure is a bug, and is thrown
     */
    public void repeat(long firstPauseMillis, Supplier<Future<Long>> round) {
        after(firstPauseMillis, () -> round.get().onComplete(pause -> repeat(pause, round), this::report));
    }

    /** Throws from a task, because a future without a context would swallow the exception of its handler. */
    private void report(Throwable bug) {
        soon(() -> {
            throw new IllegalStateException("A round of background work failed unexpectedly", bug);
        });
    }

    /** Like {@link #repeat}, with the same pause before each round. */
    public void every(long pauseMillis, Supplier<Future<?>> round) {
        repeat(pauseMillis, () -> round.get().map(pauseMillis));
    }

    /** The number of timers, children and close actions that this scope holds on to. */
    int size() {
        return owned.size();
    }

    private final class Timer implements Cancellable {
        private final Cancellable scheduled;

        Timer(long delayMillis, Runnable task) {
            scheduled = scheduler.after(delayMillis, () -> {
                owned.remove(this);
                task.run();
            });
        }

        @Override
        public void cancel() {
            owned.remove(this);
            scheduled.cancel();
        }
    }
}
