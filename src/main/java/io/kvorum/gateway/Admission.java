package io.kvorum.gateway;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Admission control for client requests. It limits the number of requests and the memory of their bodies across the
 * node, and the large writes on each event loop.
 */
public final class Admission {
    private final int maxRequests;
    private final AtomicInteger requests;
    private final BodyMemory bodies;
    /** The loop's limiter; null if large writes are not limited. */
    private final LargeWriteLimiter largeWrites;

    /** @param bodyBytes supplies the current heap budget for request bodies and large responses */
    public Admission(int maxRequests, LongSupplier bodyBytes) {
        this(maxRequests, new AtomicInteger(), new BodyMemory(bodyBytes), null);
    }

    private Admission(int maxRequests, AtomicInteger requests, BodyMemory bodies, LargeWriteLimiter largeWrites) {
        this.maxRequests = maxRequests;
        this.requests = requests;
        this.bodies = bodies;
        this.largeWrites = largeWrites;
    }

    /**
     * Returns an instance for one event loop, which shares this instance's counters and has its own limiter for large
     * writes.
     */
    public Admission onLoop(Scheduler loop) {
        return new Admission(maxRequests, requests, bodies, new LargeWriteLimiter(loop));
    }

    public BodyMemory bodies() {
        return bodies;
    }

    /** The number of client requests in progress. */
    public int requests() {
        return requests.get();
    }

    /** Counts a request until {@link #release}; throws OVERLOADED if the limit has been reached. */
    public void admit() {
        if (!tryAdmit()) {
            throw new KvorumException(
                    FailureCode.OVERLOADED,
                    "Too many requests in progress (the limit is " + maxRequests
                            + "). Reduce concurrency, or increase limits.inFlightRequests",
                    Map.of("limit", maxRequests));
        }
    }

    /** Counts an additional batch item if capacity allows. Half of the capacity is reserved for single requests. */
    boolean tryAdmitItem() {
        return requests() < maxRequests / 2 && tryAdmit();
    }

    /** Counts a batch item that runs again. It is never refused, because the items behind it could wait for ever. */
    void readmitItem() {
        requests.incrementAndGet();
    }

    private boolean tryAdmit() {
        if (requests.incrementAndGet() <= maxRequests) {
            return true;
        }
        release();
        return false;
    }

    public void release() {
        requests.decrementAndGet();
    }

    /** Runs a write of the given size when its turn comes; see {@link LargeWriteLimiter#throttle}. */
    public <T> Future<T> throttle(int bytes, long timeoutMillis, Supplier<Future<T>> work) {
        return largeWrites == null ? work.get() : largeWrites.throttle(bytes, timeoutMillis, work);
    }
}
