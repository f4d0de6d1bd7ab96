package io.kvorum.http.server;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.LineItems;
import io.kvorum.port.Scheduler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.function.LongConsumer;

/**
 * Reads one request's body line by line, and no faster than somebody takes the lines: it may be longer than any memory. Used on one
 * event loop.
 */
public final class BodyLines implements UploadTimeout.Upload {
    /** So much waits to be taken before the client has to pause; a longer line comes whole all the same. */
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
     * Begins to read.
     *
     * @param longest bytes that a line may have
     * @param memory is told how many bytes more wait here, and may refuse by a {@link KvorumException}; less than 0 when there are fewer
     * @param listener hears that there are new lines, or that the body has ended in any way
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
        request.exceptionHandler(broken -> end(BodyReader.broken(broken)));
        BodyReader.goAhead(request);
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
            // From now on it is not the client who is slow.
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

    /** @param why null when all has come */
    private void end(KvorumException why) {
        if (isEnded()) {
            return;
        }
        watch.cancel();
        if (why == null) {
            lines.end();
        } else {
            // Of a body that broke off nobody can tell what the rest of it would have said.
            failure = why;
            lines.clear();
            account();
        }
        listener.run();
    }

    /**
     * The next line that is not blank; null when there is none at present.
     *
     * @throws KvorumException TOO_LARGE when it is too long, once; the one after it comes next
     */
    public byte[] next() {
        try {
            return lines.next();
        } finally {
            account();
            pauseOrGoOn();
        }
    }

    /** The number of the line that was taken last; the first is 1. */
    public long number() {
        return lines.number();
    }

    /** Whether there will be no further line. */
    public boolean isOver() {
        return failure != null || lines.isOver();
    }

    /** Why the body broke off; null unless it did. */
    public KvorumException failure() {
        return failure;
    }

    @Override
    public int length() {
        return length;
    }

    /** Memory is only taken for what has come. */
    @Override
    public void takesLong() {}

    @Override
    public void giveUp(FailureCode code, String why) {
        end(new KvorumException(code, why));
    }
}
