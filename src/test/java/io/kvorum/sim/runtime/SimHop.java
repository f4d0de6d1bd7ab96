package io.kvorum.sim.runtime;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Simulates handing tasks from one event loop of a process to another. Tasks arrive in FIFO order after a short random delay, and
 * occasionally after a long one, as if the receiving loop had stalled.
 */
public final class SimHop implements Consumer<Runnable> {
    private static final int MAX_DELAY_NANOS = 50_000;
    private static final int MAX_STALL_NANOS = 5_000_000;
    private static final int STALL_ONE_IN = 30;

    private final SimTime time;
    private final SimLoop loop;
    private final Random random;
    /** The tasks in flight. Resuming a paused process can reorder events, so each event runs the oldest task instead of a fixed one. */
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    /** When the newest task arrives. No later task may arrive before it. */
    private long lastArrivalNanos;

    public SimHop(SimTime time, SimLoop loop, Random random) {
        this.time = time;
        this.loop = loop;
        this.random = random;
    }

    @Override
    public void accept(Runnable task) {
        int delay = random.nextInt(random.nextInt(STALL_ONE_IN) == 0 ? MAX_STALL_NANOS : MAX_DELAY_NANOS);
        lastArrivalNanos = Math.max(lastArrivalNanos, time.nowNanos() + delay);
        tasks.add(task);
        time.schedule(
                lastArrivalNanos - time.nowNanos(),
                () -> loop.run(() -> tasks.remove().run()));
    }
}
