package io.kvorum.http.server;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/**
 * Buffers with room for the head of an answer and a small body behind it. The encoder writes both as one piece then, which
 * costs less on the way to the socket than two, and one call of the kernel less.
 */
final class AnswerBuffers extends AbstractByteBufAllocator {
    private static final int MIN = 1024;

    private final ByteBufAllocator source;

    /** @param source makes the buffers */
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
