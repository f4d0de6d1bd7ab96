package io.kvorum.gateway;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The memory budget for the bodies of client requests and responses. A thousand clients with a megabyte each must not
 * bring a node down. Callable from any thread.
 */
public final class BodyMemory {
    private final LongSupplier limit;
    private final AtomicLong reservedBytes = new AtomicLong();

    /** @param limit supplies the current limit for all bodies together, in bytes; a single body may exceed it */
    BodyMemory(LongSupplier limit) {
        this.limit = limit;
    }

    /**
     * Reserves memory for part of a body.
     *
     * @param bytes negative to release memory
     * @throws KvorumException OVERLOADED if the memory is not available, in which case nothing is reserved
     */
    public void reserve(long bytes) {
        long before = reservedBytes.getAndAdd(bytes);
        if (bytes > 0 && before > 0) {
            rollBackIfOverLimit(before, bytes);
        }
    }

    private void rollBackIfOverLimit(long before, long bytes) {
        long max = limit.getAsLong();
        if (before + bytes > max) {
            reservedBytes.addAndGet(-bytes);
            throw new KvorumException(
                    FailureCode.OVERLOADED,
                    "The node has too little memory left for request and response bodies (" + before + " of " + max
                            + " bytes in use). Retry later, or increase the node's heap size",
                    Map.of("limit", max));
        }
    }

    /**
     * Reserves memory for a response.
     *
     * @param isWrite whether the response is to a write. It is then never refused, because a refusal would wrongly say
     *     that nothing was written
     */
    public void reserveForResponse(long bytes, boolean isWrite) {
        if (isWrite) {
            reservedBytes.addAndGet(bytes);
        } else {
            reserve(bytes);
        }
    }

    public void release(long bytes) {
        reservedBytes.addAndGet(-bytes);
    }

    /** Whether over half of the memory is in use. Batches then hold little, which leaves the rest to other requests. */
    public boolean isScarce() {
        return reservedBytes() > limit() / 2;
    }

    /** The current limit for all bodies together, in bytes. */
    public long limit() {
        return limit.getAsLong();
    }

    public long reservedBytes() {
        return reservedBytes.get();
    }
}
