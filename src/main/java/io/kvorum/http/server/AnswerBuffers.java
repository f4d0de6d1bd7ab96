package io.kvorum.http.server;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * An allocator whose buffers have space for a response's head and a small body. The encoder then writes both as one
 * piece, which costs less on the way to the socket than two pieces, and saves a system call.
 */
final class AnswerBuffers extends AbstractByteBufAllocator {
    private static final int MIN = 1024;

    private final ByteBufAllocator source;

    /** @param source the allocator that provides the buffers */
    AnswerBuffers(ByteBufAllocator source) {
        super(true);
        this.source = source;
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        return source.directBuffer(Math.min(Math.max(MIN, initialCapacity), maxCapacity), maxCapacity);
    }

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
        return source.heapBuffer(initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return source.isDirectBufferPooled();
    }
}
