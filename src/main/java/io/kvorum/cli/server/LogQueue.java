package io.kvorum.cli.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.Encoder;
import io.kvorum.access.Audit;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes log lines on its own thread, so that no event loop waits for the log's reader. Lines are batched, because a thread wakeup and a
 * system call cost more than the line itself.
 *
 * <p>If the reader hangs, lines are dropped and the node keeps running. When the queue is nearly full, lines at INFO and below are dropped
 * first, except for the audit trail. Callable from any thread.
 */
final class LogQueue extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private static final int CAPACITY = 8_192;
    private static final int RESERVED = CAPACITY / 10;
    private static final long GATHERING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** This many queued lines end a batch early, long before any would be dropped. */
    private static final int ENOUGH = CAPACITY / 16;

    private static final long LAST_LINES_MILLIS = 2_000;

    private final BlockingQueue<ILoggingEvent> queue = new ArrayBlockingQueue<>(CAPACITY);
    private final Encoder<ILoggingEvent> encoder;
    private final OutputStream out;
    private final Thread writer = new Thread(this::write, "kvorum-log");
    private volatile boolean stopping;

    /** Whether to write the batch now. Warnings and audit lines do not wait for more lines. */
    private volatile boolean due;

    /**
     * Creates the queue, which writes nothing until {@link #start}.
     *
     * @param out flushed after each batch, and never closed
     */
    LogQueue(Encoder<ILoggingEvent> encoder, OutputStream out) {
        this.encoder = encoder;
        this.out = out;
        writer.setDaemon(true);
    }

    @Override
    public void start() {
        super.start();
        writer.start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        boolean urgent = event.getLevel().isGreaterOrEqual(Level.WARN) || Audit.LOGGER.equals(event.getLoggerName());
        int waiting = queue.size();
        if (urgent || waiting < CAPACITY - RESERVED) {
            event.prepareForDeferredProcessing();
            queue.offer(event);
        }
        if ((urgent || waiting >= ENOUGH) && !due) {
            due = true;
            LockSupport.unpark(writer);
        }
    }

    private void write() {
        List<ILoggingEvent> gathered = new ArrayList<>();
        while (true) {
            boolean last = stopping;
            gather(gathered, last);
            try {
                for (ILoggingEvent event : gathered) {
                    out.write(encoder.encode(event));
                }
                out.flush();
            } catch (IOException e) {
                addError("Log lines could not be written", e);
            }
            gathered.clear();
            if (last) {
                return;
            }
        }
    }

    /** Waits for a line, and then briefly for more. The last batch takes what is queued without waiting. */
    private void gather(List<ILoggingEvent> gathered, boolean last) {
        if (!last) {
            try {
                gathered.add(queue.take());
                if (!due) {
                    LockSupport.parkNanos(GATHERING_NANOS);
                }
            } catch (InterruptedException stopped) {
                // The writer checks the stopping flag before the next batch.
            }
        }
        due = false;
        queue.drainTo(gathered);
    }

    /** Blocks until the queued lines are written, or until a short timeout. */
    @Override
    public void stop() {
        if (!isStarted()) {
            return;
        }
        super.stop();
        stopping = true;
        writer.interrupt();
        try {
            writer.join(LAST_LINES_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
