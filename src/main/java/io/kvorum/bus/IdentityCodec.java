package io.kvorum.bus;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageCodec;

/**
 * An event bus codec that passes messages by reference. That is safe because they are immutable and never leave the
 * process.
 */
final class IdentityCodec implements MessageCodec<Object, Object> {
    static final String NAME = "kvorum-identity";

    @Override
    public void encodeToWire(Buffer buffer, Object message) {
        throw new UnsupportedOperationException("Messages between a node's verticles never leave the process");
    }

    @Override
    public Object decodeFromWire(int position, Buffer buffer) {
        throw new UnsupportedOperationException("Messages between a node's verticles never leave the process");
    }

    @Override
    public Object transform(Object message) {
        return message;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public byte systemCodecID() {
        return -1;
    }
}
