package io.kvorum.runtime;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** What was last written to a pipe that stands in place of a file. A pipe yields a text only once. Callable from any thread. */
final class NamedPipe {
    private final NamedFile file;
    private final Executor threads;
    private final AtomicBoolean isReading = new AtomicBoolean();
    private volatile String text;
    private volatile IllegalArgumentException failure;

    /** @param threads on which a read may wait for ever */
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
     * Does not block; sees to it that somebody waits for the next text.
     *
     * @throws IllegalArgumentException when nothing has come yet, or the last read failed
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
            // A pipe of the shell stays empty once it was read.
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
