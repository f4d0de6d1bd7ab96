package io.kvorum.http.server;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.LineItems;
import io.kvorum.port.Scheduler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.LongConsumer;

/**
 * A reader that delivers a request body line by line. It reads no faster than the lines are consumed, so the body may
 * be larger than memory. Used on one event loop.
 */
public final class BodyLines implements UploadTimeout.Upload {
    /** Reading pauses when more than this is buffered. A longer line is still read to its end. */
    private static final int ENOUGH_BYTES = 256 * 1024;

    private final HttpServerRequest request;
    private final LineItems lines;
    private final LongConsumer memory;
    private final UploadTimeout uploads;
    private final Runnable listener;
    private Scheduler.Cancellable watch;
    private KvorumException failure;
    private int length;
    private long taken;
    private boolean paused;

    /**
     * Starts reading.
     *
     * @param longest the maximum length of a line, in bytes
     * @param memory receives each change in the number of buffered bytes, and may refuse an increase by throwing a
     *     {@link KvorumException}
     * @param listener runs when new lines have arrived, or the body has ended in any way
     */
    public BodyLines(
            HttpServerRequest request, int longest, LongConsumer memory, UploadTimeout uploads, Runnable listener) {
        this.request = request;
        this.lines = new LineItems(longest);
        this.memory = memory;
        this.uploads = uploads;
        this.listener = listener;
        this.watch = uploads.add(this);
        request.handler(this::received);
        request.endHandler(end -> end(null));
        request.exceptionHandler(broken -> end(BodyReader.readFailure(broken)));
        BodyReader.sendContinue(request);
    }

    private void received(Buffer piece) {
        if (isEnded()) {
            return;
        }
        lines.add(piece.getBytes());
        length += piece.length();
        try {
            account();
        } catch (KvorumException refused) {
            end(refused);
            return;
        }
        pauseOrGoOn();
        listener.run();
    }

    private void account() {
        long waiting = lines.waiting();
        memory.accept(waiting - taken);
        taken = waiting;
    }

    private void pauseOrGoOn() {
        boolean enough = lines.waiting() > ENOUGH_BYTES && lines.hasNext();
        if (enough == paused || isEnded()) {
            return;
        }
        paused = enough;
        if (enough) {
            // Suspend the upload timeout, because from now on the delay is not the client's.
            watch.cancel();
            request.pause();
        } else {
            watch = uploads.add(this);
            request.resume();
        }
    }

    private boolean isEnded() {
        return failure != null || lines.isComplete();
    }

    /** @param why the failure; null if the whole body has arrived */
    private void end(KvorumException why) {
        if (isEnded()) {
            return;
        }
        watch.cancel();
        if (why == null) {
            lines.end();
        } else {
            // Drop the buffered lines, because there is no telling what the rest of a truncated body would have said.
            failure = why;
            lines.clear();
            account();
        }
        listener.run();
    }

    /**
     * Returns the next non-blank line, or null if none is available at the moment.
     *
     * @throws KvorumException TOO_LARGE if the line is too long; the next call continues with the following line
     */
    public byte[] next() {
        try {
            return lines.next();
        } finally {
            account();
            pauseOrGoOn();
        }
    }

    /** The number of the line that was returned last, starting at 1. */
    public long number() {
        return lines.number();
    }

    /** Whether there will be no further line. */
    public boolean isOver() {
        return failure != null || lines.isOver();
    }

    /** The failure that cut the body short; null if there was none. */
    public KvorumException failure() {
        return failure;
    }

    @Override
    public int length() {
        return length;
    }

    /** Does nothing, because this reader reserves memory only for bytes that have arrived. */
    @Override
    public void releaseUnusedMemory() {}

    @Override
    public void abort(FailureCode code, String why) {
        end(new KvorumException(code, why));
    }
}
