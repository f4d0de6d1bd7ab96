package io.kvorum.node.meters;

import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how late an event loop comes to what is due. Whatever blocks it, a long task, a collection of the heap, a
 * processor that others take, every request on it waits that long. Used on that loop.
 */
public final class LoopDelay {
    /** While the loop has work, a block is seen but for so much of its length. */
    private static final long BUSY_PERIOD_MILLIS = 10;

    /** The short period would be most of what an idle node does. */
    private static final long IDLE_PERIOD_MILLIS = 500;

    /** A loop that coordinates no request counts as busy from this share of a processor on, as a replica or with repairs. */
    private static final int BUSY_PERCENT = 5;

    private final Timer delays;
    private final Scheduler scheduler;
    private final Clock clock;
    private final LongSupplier cpuNanos;
    private Scheduler.Cancellable next = () -> {};
    private long periodMillis = IDLE_PERIOD_MILLIS;
    private long windowStartNanos;
    private long windowStartCpuNanos;
    private boolean hadRequest;

    /**
     * @param scheduler of the loop to measure
     * @param cpuNanos the processor time of its thread so far
     */
    public LoopDelay(MeterRegistry registry, Scheduler scheduler, Clock clock, LongSupplier cpuNanos) {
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
    }

    public void start() {
        startWindow(cpuNanos.getAsLong());
        sample();
    }

    /** A request has come, so delays matter however little the loop has to do. */
    public void noteRequest() {
        hadRequest = true;
    }

    private void sample() {
        long due = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(periodMillis);
        next = scheduler.after(periodMillis, () -> {
            delays.record(Math.max(0, clock.nanoTime() - due), TimeUnit.NANOSECONDS);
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
