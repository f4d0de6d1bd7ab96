package io.kvorum.gateway;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Bounds what clients have under way: requests and the memory of bodies for the whole node, large writes for each event loop. */
public final class Admission {
    private final int maxRequests;
    private final AtomicInteger requests;
    private final BodyMemory bodies;
    /** Null when large writes pass at once. */
    private final LargeWriteLimiter large;

    /** @param bodyBytes what bodies of clients' requests and large answers may take of the heap at present */
    public Admission(int maxRequests, LongSupplier bodyBytes) {
        this(maxRequests, new AtomicInteger(), new BodyMemory(bodyBytes), null);
    }

    private Admission(int maxRequests, AtomicInteger requests, BodyMemory bodies, LargeWriteLimiter large) {
        this.maxRequests = maxRequests;
        this.requests = requests;
        this.bodies = bodies;
        this.large = large;
    }

    /** For one event loop: counts together with this one, and lets the loop's large writes take turns. */
    public Admission onLoop(Scheduler loop) {
        return new Admission(maxRequests, requests, bodies, new LargeWriteLimiter(loop));
    }

    public BodyMemory bodies() {
        return bodies;
    }

    /** Clients' requests under way. */
    public int requests() {
        return requests.get();
    }

    /** Counts a request until {@link #release}; throws OVERLOADED when there are as many as there may be. */
    public void admit() {
        if (!tryAdmit()) {
            throw new KvorumException(
                    FailureCode.OVERLOADED,
                    "Too many requests in progress (the limit is " + maxRequests
                            + "). Reduce concurrency, or increase limits.inFlightRequests",
                    Map.of("limit", maxRequests));
        }
    }

    /** Counts a further item of a batch, if there is room. Half of the places are left to single requests. */
    boolean tryAdmitItem() {
        return requests() < maxRequests / 2 && tryAdmit();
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

    /** Does a write of so many bytes when its turn comes, see {@link LargeWriteLimiter#pass}. */
    public <T> Future<T> pass(int bytes, long timeoutMillis, Supplier<Future<T>> work) {
        return large == null ? work.get() : large.pass(bytes, timeoutMillis, work);
    }
}
