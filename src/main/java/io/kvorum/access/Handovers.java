package io.kvorum.access;

import io.kvorum.port.Clock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks whether a removed node is still handing over its data. A node calls every member twice a second, and keeps calling a removed node
 * while it needs key ranges or votes from it. The handover is therefore over once this node has not called it for a while. Callable from
 * any thread.
 */
public final class Handovers {
    private final Clock clock;
    private final long graceNanos;
    private final Map<String, Long> calledNanos = new ConcurrentHashMap<>();

    /** @param graceMillis how long the removed node may continue after the last call, so that its clients' requests can finish */
    public Handovers(Clock clock, long graceMillis) {
        this.clock = clock;
        this.graceNanos = TimeUnit.MILLISECONDS.toNanos(graceMillis);
    }

    /** Records a call from this node to the given one. */
    public void calls(String node) {
        calledNanos.put(node, clock.nanoTime());
    }

    public boolean goesOn(String node) {
        Long called = calledNanos.get(node);
        return called != null && clock.nanoTime() - called < graceNanos;
    }
}
