package io.kvorum.node.meters;

import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures an event loop's lag, by how late its timers fire. Whether the cause is a long task, a garbage collection or
 * a busy processor, every request on the loop waits that long. Used on that loop.
 */
public final class LoopDelay {
    /** The sampling period of a busy loop. A stall is underestimated by at most this much. */
    private static final long BUSY_PERIOD_MILLIS = 10;

    /** The sampling period of an idle loop. With the short period, sampling would be most of what an idle node does. */
    private static final long IDLE_PERIOD_MILLIS = 500;

    /**
     * A loop that coordinates no requests still counts as busy at this CPU usage, for example from replica or repair
     * work.
     */
    private static final int BUSY_PERCENT = 5;

    /** A loop whose timers are later than this has a backlog, and no idle time. */
    private static final long OVERLOAD_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Timer delays;
    private final Counter overloadedSeconds;
    private final Scheduler scheduler;
    private final Clock clock;
    private final LongSupplier cpuNanos;
    private Scheduler.Cancellable next = () -> {};
    private long periodMillis = IDLE_PERIOD_MILLIS;
    private long windowStartNanos;
    private long windowStartCpuNanos;
    private boolean hadRequest;

    /**
     * Registers the metrics.
     *
     * @param loop the name of the loop
     * @param scheduler the scheduler of the loop to measure
     * @param cpuNanos gives the CPU time of the loop's thread so far
     */
    public LoopDelay(MeterRegistry registry, String loop, Scheduler scheduler, Clock clock, LongSupplier cpuNanos) {
        this.cpuNanos = cpuNanos;
        this.scheduler = scheduler;
        this.clock = clock;
        this.delays = Timer.builder("kvorum.loop.delay")
                .description("Event loop lag; values up to 2 ms are normal")
                .serviceLevelObjectives(
                        Duration.ofMillis(2),
                        Duration.ofMillis(5),
                        Duration.ofMillis(10),
                        Duration.ofMillis(20),
                        Duration.ofMillis(50),
                        Duration.ofMillis(200),
                        Duration.ofSeconds(1))
                .register(registry);
        this.overloadedSeconds = Counter.builder("kvorum.loop.overloaded")
                .description("Time in which an event loop lagged by over 10 ms; a rate above 0.5 is an overload")
                .baseUnit("seconds")
                .tag("loop", loop)
                .register(registry);
    }

    public void start() {
        startWindow(cpuNanos.getAsLong());
        sample();
    }

    /** Notes a request, which makes the loop count as busy however little CPU it uses. */
    public void noteRequest() {
        hadRequest = true;
    }

    private void sample() {
        long due = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(periodMillis);
        next = scheduler.after(periodMillis, () -> {
            long delayNanos = Math.max(0, clock.nanoTime() - due);
            delays.record(delayNanos, TimeUnit.NANOSECONDS);
            if (delayNanos > OVERLOAD_NANOS) {
                overloadedSeconds.increment(BUSY_PERIOD_MILLIS / 1e3 + delayNanos / 1e9);
            }
            choosePeriod();
            sample();
        });
    }

    private void choosePeriod() {
        long windowNanos = clock.nanoTime() - windowStartNanos;
        if (windowNanos >= TimeUnit.MILLISECONDS.toNanos(IDLE_PERIOD_MILLIS)) {
            long cpu = cpuNanos.getAsLong();
            boolean isBusy = hadRequest || 100 * (cpu - windowStartCpuNanos) >= BUSY_PERCENT * windowNanos;
            periodMillis = isBusy ? BUSY_PERIOD_MILLIS : IDLE_PERIOD_MILLIS;
            startWindow(cpu);
        }
    }

    private void startWindow(long cpu) {
        windowStartNanos = clock.nanoTime();
        windowStartCpuNanos = cpu;
        hadRequest = false;
    }

    public void stop() {
        next.cancel();
    }
}
