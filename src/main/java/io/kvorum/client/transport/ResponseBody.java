package io.kvorum.client.transport;

import io.vertx.core.buffer.Buffer;

/** The chunks of a response body, collected in one buffer. A body that arrives in one chunk is not copied. Confined to one context. */
final class ResponseBody {
    /** The maximum buffer that is allocated up front. A larger body grows its buffer as it arrives. */
    private static final int MAX_RESERVED_BYTES = 8 << 20;

    private final long declaredLength;

    /** Null until the first chunk. */
    private Buffer bytes;

    /** Creates an empty body. Its declared length is 0 if the response has none. */
    ResponseBody(long declaredLength) {
        this.declaredLength = declaredLength;
    }

    void add(Buffer chunk) {
        if (bytes != null) {
            bytes.appendBuffer(chunk);
        } else if (declaredLength > 0 && chunk.length() == declaredLength) {
            bytes = chunk;
        } else {
            bytes = Buffer.buffer((int) Math.min(declaredLength, MAX_RESERVED_BYTES))
                    .appendBuffer(chunk);
        }
    }

    int length() {
        return bytes == null ? 0 : bytes.length();
    }

    Buffer whole() {
        return bytes == null ? Buffer.buffer(0) : bytes;
    }
}
