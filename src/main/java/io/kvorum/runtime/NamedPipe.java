package io.kvorum.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Remembers the last text written to a pipe that replaces a file, because a pipe yields it only once. Callable from any thread. */
final class NamedPipe {
    private final NamedFile file;
    private final Executor threads;
    private final AtomicBoolean isReading = new AtomicBoolean();
    private volatile String text;
    private volatile IllegalArgumentException failure;

    /** @param threads runs the reads, which may block forever */
    NamedPipe(NamedFile file, Executor threads) {
        this.file = file;
        this.threads = threads;
    }

    /** Blocks until something has been written. */
    void awaitFirst() {
        if (text == null) {
            text = file.read();
        }
    }

    /**
     * Returns the latest text without blocking, and makes sure that a thread is waiting for the next.
     *
     * @throws IllegalArgumentException if nothing has arrived yet, or the last read failed
     */
    String latest() {
        if (isReading.compareAndSet(false, true)) {
            threads.execute(this::readNext);
        }
        IllegalArgumentException failed = failure;
        if (failed != null) {
            throw failed;
        }
        if (text == null) {
            throw file.unusable("it is a pipe or device that has not provided any data yet");
        }
        return text;
    }

    private void readNext() {
        try {
            String next = file.read();
            // A pipe created by the shell stays empty after the first read.
            if (!next.isEmpty()) {
                text = next;
            }
            failure = null;
        } catch (IllegalArgumentException e) {
            failure = e;
        } finally {
            isReading.set(false);
        }
    }
}
