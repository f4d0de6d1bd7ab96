package io.kvorum.http;

import io.kvorum.gateway.BodyMemory;

/**
 * The share of the node's {@link BodyMemory} that one {@link ServerExchange} holds. It has two parts, because the request's
 * buffers are free before a slow client has read the response. Used on one event loop.
 */
final class ExchangeMemory {
    /** A response larger than this counts against the node's body memory until it is written. */
    private static final int LARGE_RESPONSE_BYTES = 64 * 1024;

    private enum State {
        /** The request has not passed admission control, as probes and calls between nodes never do. Nothing counts. */
        EXEMPT,
        /** Buffers and a large response count. */
        COUNTING,
        /** The buffers are released. A large response still counts, but no further buffer: nothing would release it. */
        RELEASED
    }

    private final BodyMemory budget;
    private State state = State.EXEMPT;

    /** The bytes reserved for the request's body and for a {@link CollectedAnswer}; 0 unless the state is COUNTING. */
    private long bufferBytes;

    /** The bytes reserved for the response; 0 unless a large one is being written. */
    private long responseBytes;

    ExchangeMemory(BodyMemory budget) {
        this.budget = budget;
    }

    /** Call it when the request is admitted, before anything is read. */
    void beginCounting() {
        state = State.COUNTING;
    }

    /** Reserves memory for a buffer; see {@link BodyMemory#reserve}. */
    void reserve(long bytes) {
        if (state == State.COUNTING) {
            budget.reserve(bytes);
            bufferBytes += bytes;
        }
    }

    /** Releases the memory of all buffers. Idempotent. */
    void release() {
        if (state == State.COUNTING) {
            state = State.RELEASED;
            budget.release(bufferBytes);
            bufferBytes = 0;
        }
    }

    /** Reserves memory for the response if it is large; see {@link BodyMemory#reserveForResponse}. */
    void reserveForResponse(long bytes, boolean isWrite) {
        if (state != State.EXEMPT && bytes > LARGE_RESPONSE_BYTES) {
            budget.reserveForResponse(bytes, isWrite);
            responseBytes = bytes;
        }
    }

    /** Releases the memory of the response. Idempotent. */
    void releaseResponse() {
        budget.release(responseBytes);
        responseBytes = 0;
    }
}
