package io.kvorum.access;

import io.kvorum.port.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tells how long a node that was let go still hands over. A node calls every member twice a second, and one that has left for as
 * long as it wants key ranges or votes of it. So the handover is over once this node has not called it for a while. Callable from
 * any thread.
 */
public final class Handovers {
    private final Clock clock;
    private final long graceNanos;
    private final Map<String, Long> calledNanos = new ConcurrentHashMap<>();

    /** @param graceMillis how long the other may go on after the last call: its clients' requests are to end well */
    public Handovers(Clock clock, long graceMillis) {
        this.clock = clock;
        this.graceNanos = TimeUnit.MILLISECONDS.toNanos(graceMillis);
    }

    /** This node calls that one. */
    public void calls(String node) {
        calledNanos.put(node, clock.nanoTime());
    }

    public boolean goesOn(String node) {
        Long called = calledNanos.get(node);
        return called != null && clock.nanoTime() - called < graceNanos;
    }
}
