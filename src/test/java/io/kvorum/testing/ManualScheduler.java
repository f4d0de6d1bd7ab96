package io.kvorum.testing;

import io.kvorum.port.Scheduler;
import java.util.Comparator;
import java.util.PriorityQueue;

/** A {@link Scheduler} on a {@link ManualClock}. Tasks run only when the test calls {@link #runOne}, ordered by due time, then FIFO. */
public final class ManualScheduler implements Scheduler {
    private final ManualClock clock;
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueMillis).thenComparingLong(Task::sequence));

    /** The number of tasks scheduled so far, which is also the next sequence number. */
    private long scheduledCount;

    public ManualScheduler(ManualClock clock) {
        this.clock = clock;
    }

    private record Task(long dueMillis, long sequence, Runnable body) {}

    @Override
    public Cancellable after(long delayMillis, Runnable body) {
        Task task = new Task(nowMillis() + delayMillis, scheduledCount++, body);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    /** Runs the task immediately. A test delivers one event at a time, so there are no other events to yield to. */
    @Override
    public void soon(Runnable body) {
        body.run();
    }

    private long nowMillis() {
        return clock.nanoTime() / 1_000_000;
    }

    /** Runs the earliest task that is due. Returns false if none is due. */
    public boolean runOne() {
        if (tasks.isEmpty() || tasks.peek().dueMillis() > nowMillis()) {
            return false;
        }
        tasks.poll().body().run();
        return true;
    }

    /** Returns the number of tasks ever scheduled, including those that have run or were cancelled. */
    public long scheduledCount() {
        return scheduledCount;
    }

    /** Returns the number of pending tasks, whether due or not. */
    public int pendingTasks() {
        return tasks.size();
    }
}
