package io.kvorum.json;

import java.io.ByteArrayOutputStream;

/**
 * A byte stream that copies content which arrives in one piece only once, and not again when it is taken. Used by one
 * thread.
 */
final class ExactBytes extends ByteArrayOutputStream {
    /** The first piece gets an array of its own length. */
    ExactBytes() {
        super(0);
    }

    /** Returns the content. Nothing may be written afterwards. */
    @Override
    public synchronized byte[] toByteArray() {
        return count == buf.length ? buf : super.toByteArray();
    }
}
