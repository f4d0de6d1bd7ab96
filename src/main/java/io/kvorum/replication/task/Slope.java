package io.kvorum.replication.task;

import java.util.concurrent.TimeUnit;

/**
 * How fast a growing quantity has grown recently. It is measured from an earlier sample that moves up every half
 * minute. That sample moves only when a new one arrives, so rare samples widen the window instead of leaving it empty.
 *
 * @param from the start of the window
 * @param next the start of the next window
 * @param value the latest value
 */
record Slope(Sample from, Sample next, double value) {
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

    record Sample(long nanos, double value) {}

    static Slope startingAt(long nanos, double value) {
        Sample first = new Sample(nanos, value);
        return new Slope(first, first, value);
    }

    Slope with(long nanos, double latest) {
        return nanos - next.nanos() < WINDOW_NANOS
                ? new Slope(from, next, latest)
                : new Slope(next, new Sample(nanos, latest), latest);
    }

    /** The length of the window. */
    double seconds(long nowNanos) {
        return (nowNanos - from.nanos()) / 1e9;
    }

    double growth() {
        return value - from.value();
    }
}
