package io.kvorum.gateway;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Counts the memory that the bodies of clients' requests and answers take, and keeps it within bounds: a thousand clients
 * with a megabyte each must not be the end of a node. Callable from any thread.
 */
public final class BodyMemory {
    private final LongSupplier limit;
    private final AtomicLong taken = new AtomicLong();

    /** @param limit bytes that all bodies may take together at present; one alone may take more */
    BodyMemory(LongSupplier limit) {
        this.limit = limit;
    }

    /**
     * Takes memory for a part of a body.
     *
     * @param bytes less than 0 to give some back
     * @throws KvorumException OVERLOADED when it is not there at present, and nothing was taken
     */
    public void take(long bytes) {
        long before = taken.getAndAdd(bytes);
        if (bytes > 0 && before > 0) {
            requireRoom(before, bytes);
        }
    }

    private void requireRoom(long before, long bytes) {
        long most = limit.getAsLong();
        if (before + bytes > most) {
            taken.addAndGet(-bytes);
            throw new KvorumException(
                    FailureCode.OVERLOADED,
                    "The node has too little memory left for request and response bodies (" + before + " of " + most
                            + " bytes in use). Retry later, or increase the node's heap size",
                    Map.of("limit", most));
        }
    }

    /**
     * Takes memory for an answer.
     *
     * @param ofWrite then it is never refused: what was written is written, and a refusal would say that it was not
     */
    public void takeForAnswer(long bytes, boolean ofWrite) {
        if (ofWrite) {
            taken.addAndGet(bytes);
        } else {
            take(bytes);
        }
    }

    public void giveBack(long bytes) {
        taken.addAndGet(-bytes);
    }

    /** Bytes that all bodies may take together at present. */
    public long limit() {
        return limit.getAsLong();
    }

    public long taken() {
        return taken.get();
    }
}
