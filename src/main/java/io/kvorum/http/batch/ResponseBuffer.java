package io.kvorum.http.batch;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.kvorum.gateway.BodyMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * The unsent part of a response, which counts against the node's body memory. Small arrays are joined into one piece, and a
 * large one is a piece that is not copied.
 */
final class ResponseBuffer {
    /** From this size on, copying an array costs more than sending it apart. */
    private static final int LARGE_BYTES = 64 * 1024;

    private final Queue<byte[]> pieces = new ArrayDeque<>();
    /** What follows the pieces. */
    private final ByteArrayBuilder open = new ByteArrayBuilder();

    private final BodyMemory memory;

    private long size;

    ResponseBuffer(BodyMemory memory) {
        this.memory = memory;
    }

    long size() {
        return size;
    }

    /** Appends bytes, which must not be modified afterwards. */
    void write(byte[] bytes) {
        if (bytes.length < LARGE_BYTES) {
            write(bytes, bytes.length);
            return;
        }
        if (open.size() > 0) {
            pieces.add(takeOpen());
        }
        pieces.add(bytes);
        grow(bytes.length);
    }

    /** Appends a copy of the first bytes of an array. */
    void write(byte[] bytes, int length) {
        open.write(bytes, 0, length);
        grow(length);
    }

    /** Is never refused, because the bytes may report writes. */
    private void grow(int bytes) {
        size += bytes;
        memory.reserveForResponse(bytes, true);
    }

    /** Removes the first piece, which is empty if the buffer is. */
    byte[] take() {
        byte[] piece = pieces.isEmpty() ? takeOpen() : pieces.remove();
        size -= piece.length;
        memory.release(piece.length);
        return piece;
    }

    /** Removes all pieces, of which there is at least one. */
    List<byte[]> takeAll() {
        List<byte[]> all = new ArrayList<>();
        do {
            all.add(take());
        } while (size > 0);
        return all;
    }

    private byte[] takeOpen() {
        byte[] piece = open.toByteArray();
        open.reset();
        return piece;
    }
}
