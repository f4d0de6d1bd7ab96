package io.kvorum.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs an application's callbacks, which may block, on a bounded number of threads. A fixed pool would deadlock as soon as all its threads
 * wait for callbacks that are still in its queue. Thread-safe.
 *
 * <ol>
 *   <li>Tasks start in order while fewer than {@link #THREADS} are running. A batch completes many calls at once, and waking a thread for
 *       each would cost more than the calls did. A thread therefore runs tasks back to back, and only one further thread is woken at a
 *       time.
 *   <li>If a task makes a call, that call's callback is its child, and the task may be waiting for it. Each running task may therefore have
 *       one running child beyond the limit. When a task ends, its parent adopts its children.
 *   <li>Tasks may also wait for each other in ways that the pool cannot see. If none has started for a while, the newest starts beyond the
 *       limit, because the oldest would probably get stuck too.
 * </ol>
 */
public final class CallbackPool {
    static final int THREADS = 64;

    /** The thread limit for the third rule. It leaves room for one child per task. */
    static final int MAX_WHEN_STALLED = 256;

    private static final int MAX_THREADS = 2 * MAX_WHEN_STALLED;
    private static final long STALL_MILLIS = 250;
    private static final long IDLE_SECONDS = 60;

    private final Executor threads;
    private final Executor later;

    @SuppressWarnings("ThreadLocalUsage") // a task has children only in its own pool
    private final ThreadLocal<Task> current = new ThreadLocal<>();

    // Guarded by this, as are the fields of tasks. A queue drops a started task once it reaches either end.
    private final Deque<Task> waiting = new ArrayDeque<>();
    private final Set<Task> parents = new LinkedHashSet<>();
    private int running;
    private long begun;
    private boolean threadIsComing;
    private boolean checkIsComing;
    private boolean stalled;

    private static final class Task {
        /** Null once the task has ended. */
        private Runnable work;

        private boolean hasBegun;
        private Task parent;

        /** The waiting children; null before the first. */
        private Deque<Task> children;

        private Task lastBegunChild;

        Task(Runnable work) {
            this.work = work;
        }
    }

    /** A pool of daemon threads with this name. It has none before its first task. */
    public CallbackPool(String threadName) {
        this(
                new ThreadPoolExecutor(
                        0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                            Thread thread = new Thread(task, threadName);
                            thread.setDaemon(true);
                            return thread;
                        }),
                CompletableFuture.delayedExecutor(STALL_MILLIS, TimeUnit.MILLISECONDS, Runnable::run));
    }

    /**
     * @param threads runs each task immediately on a thread of its own
     * @param later runs a task after the time that counts as a stall
     */
    CallbackPool(Executor threads, Executor later) {
        this.threads = threads;
        this.later = later;
    }

    /** The executor for the callbacks of a call that this thread is making. It neither blocks nor refuses a task. */
    public Executor forCaller() {
        Task caller = current.get();
        return work -> add(new Task(work), caller);
    }

    /** From now on threads end as soon as they are idle. Tasks still run, or their futures would never complete. */
    public void close() {
        if (threads instanceof ThreadPoolExecutor pool) {
            pool.setKeepAliveTime(0, TimeUnit.SECONDS);
        }
    }

    private void add(Task task, Task caller) {
        boolean needsThread;
        synchronized (this) {
            waiting.add(task);
            adopt(runningAncestor(caller), task);
            needsThread = claimThread();
        }
        if (needsThread) {
            startThread();
        }
    }

    /** The task if it is still running, otherwise its nearest running ancestor, or null. */
    private static Task runningAncestor(Task task) {
        Task ancestor = task;
        while (ancestor != null && ancestor.work == null) {
            ancestor = ancestor.parent;
        }
        return ancestor;
    }

    private void adopt(Task parent, Task child) {
        child.parent = parent;
        if (parent != null) {
            if (parent.children == null) {
                parent.children = new ArrayDeque<>();
                parents.add(parent);
            }
            trimmed(parent.children).add(child);
        }
    }

    private static Deque<Task> trimmed(Deque<Task> tasks) {
        while (!tasks.isEmpty() && tasks.getFirst().hasBegun) {
            tasks.removeFirst();
        }
        while (!tasks.isEmpty() && tasks.getLast().hasBegun) {
            tasks.removeLast();
        }
        return tasks;
    }

    /** The task that may begin now, or null. */
    private Task next() {
        if (trimmed(waiting).isEmpty() || running >= MAX_THREADS) {
            return null;
        }
        if (running < THREADS) {
            return waiting.getFirst();
        }
        for (Task parent : parents) {
            boolean childRuns = parent.lastBegunChild != null && parent.lastBegunChild.work != null;
            if (!childRuns && !trimmed(parent.children).isEmpty()) {
                return parent.children.getFirst();
            }
        }
        return stalled && running < MAX_WHEN_STALLED ? waiting.getLast() : null;
    }

    /** Whether the caller has to start a thread, which it does outside the lock. */
    private boolean claimThread() {
        if (threadIsComing) {
            return false;
        }
        threadIsComing = next() != null;
        if (!threadIsComing) {
            checkLater();
        }
        return threadIsComing;
    }

    private void checkLater() {
        if (!checkIsComing && !waiting.isEmpty()) {
            checkIsComing = true;
            long begunBefore = begun;
            later.execute(() -> {
                if (check(begunBefore)) {
                    startThread();
                }
            });
        }
    }

    private synchronized boolean check(long begunBefore) {
        checkIsComing = false;
        stalled = begun == begunBefore;
        return claimThread();
    }

    private void startThread() {
        try {
            threads.execute(this::work);
        } catch (OutOfMemoryError noThread) {
            synchronized (this) {
                threadIsComing = false;
                checkLater();
            }
        }
    }

    private void work() {
        for (Task task = advance(null); task != null; task = advance(task)) {
            current.set(task);
            try {
                task.work.run();
            } catch (RuntimeException | Error thrown) {
                Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), thrown);
            }
            // An interrupt that one task leaves behind is not meant for the next.
            Thread.interrupted();
        }
        current.remove();
    }

    /** Ends this thread's previous task, which is null on a new thread, and starts its next task if there is one. */
    private Task advance(Task last) {
        Task task;
        boolean needsThread;
        synchronized (this) {
            if (last == null) {
                threadIsComing = false;
            } else {
                end(last);
            }
            task = next();
            if (task != null) {
                begin(task);
            }
            needsThread = claimThread();
        }
        if (needsThread) {
            startThread();
        }
        return task;
    }

    private void begin(Task task) {
        task.hasBegun = true;
        running++;
        begun++;
        stalled = false;
        if (task.parent != null) {
            task.parent.lastBegunChild = task;
        }
    }

    private void end(Task task) {
        running--;
        task.work = null;
        task.lastBegunChild = null;
        task.parent = runningAncestor(task.parent);
        if (task.children != null) {
            parents.remove(task);
            task.children.stream().filter(child -> !child.hasBegun).forEach(child -> adopt(task.parent, child));
            task.children = null;
        }
    }
}
