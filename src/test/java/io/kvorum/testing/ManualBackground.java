package io.kvorum.testing;

import io.kvorum.port.Background;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** A {@link Background} that queues its tasks until the test runs them, so that the test controls the interleaving. */
public final class ManualBackground implements Background {
    private final Deque<Runnable> queue = new ArrayDeque<>();

    @Override
    public <T> void run(Work<T> work, Consumer<T> succeeded, Consumer<Throwable> failed) {
        queue.addLast(() -> {
            T result;
            try {
                result = work.call();
            } catch (Exception e) {
                failed.accept(e);
                return;
            }
            succeeded.accept(result);
        });
    }

    /** Runs the oldest task and its callback. Returns false if the queue is empty. */
    public boolean runOne() {
        Runnable next = queue.pollFirst();
        if (next == null) {
            return false;
        }
        next.run();
        return true;
    }

    /** Returns the number of queued tasks. */
    public int pendingTasks() {
        return queue.size();
    }
}
