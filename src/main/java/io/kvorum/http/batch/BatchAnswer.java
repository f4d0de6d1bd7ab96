package io.kvorum.http.batch;

import io.kvorum.gateway.BatchExecution;
import io.kvorum.gateway.BatchItem;
import io.kvorum.gateway.BodyMemory;
import io.kvorum.gateway.ItemAnswer;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.json.JsonLines;
import io.kvorum.port.Scheduler;
import io.kvorum.request.DetachedForm;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Function;

/**
 * The HTTP transport of one batch: feeds it the items, and assembles their results in the format of the request. A
 * short response is sent whole. A longer one is streamed, and no further item starts while the client is not reading
 * it. Used on one event loop.
 */
final class BatchAnswer implements BatchExecution.Transport {
    /** A response below this size is held back until it is complete. */
    private static final int SHORT_BYTES = 64 * 1024;
    /**
     * The maximum number of response bytes buffered for the client. Some clients send all their items before reading
     * the first result. While the node's memory is scarce, only {@link #SHORT_BYTES} are buffered.
     */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    /** In unordered mode, how long a result waits for others to be sent with it. */
    private static final long GATHER_MILLIS = 5;

    /** How often a batch that waits for memory looks again. All event loops release it, and none reports that. */
    private static final long MEMORY_CHECK_MILLIS = 100;

    private static final byte[] OPEN = {'['};
    private static final byte[] NEXT = {',', '\n'};
    private static final byte[] CLOSE = {']', '\n'};
    private static final byte[] EMPTY = {'[', ']', '\n'};
    private static final byte[] END_MARKER = DetachedForm.endMarker();

    private static final BatchSource NOTHING = new BatchSource() {
        @Override
        public BatchItem next() {
            return null;
        }

        @Override
        public boolean isOver() {
            return true;
        }
    };

    private final String type;
    private final boolean array;
    private final BatchExecution batch;
    private final Promise<Answer> answer = Promise.promise();
    private final BodyMemory memory;
    private final ResponseBuffer ready;
    private final Scheduler scheduler;

    /** The timer that sends the gathered results in unordered mode; null while none are being gathered. */
    private Scheduler.Cancellable gathering;

    private BatchSource source;
    /** The pending request for the next piece of the response; null if there is none. */
    private Promise<byte[]> waiting;

    /** No item starts before this has completed. */
    private Future<Void> released = Future.succeededFuture();

    private boolean keepsOrder = true;
    private boolean awaitsMemory;
    private boolean isBackground;
    private boolean begun;
    private boolean closed;
    /** Whether the client has left, so that nothing would take the buffered results. */
    private boolean isAbandoned;

    /**
     * Creates the transport without starting the batch.
     *
     * @param batch creates the batch for this transport
     * @param type the response's media type: JSON puts the results in an array, and NDJSON and the
     *     {@link DetachedForm} put each on its own line
     */
    BatchAnswer(
            Function<BatchExecution.Transport, BatchExecution> batch,
            String type,
            BodyMemory memory,
            Scheduler scheduler) {
        this.scheduler = scheduler;
        this.memory = memory;
        this.ready = new ResponseBuffer(memory);
        this.array = type.equals(MediaType.JSON_NAME);
        this.type = type.equals(MediaType.NDJSON_NAME) ? MediaType.NDJSON_IN_UTF8 : type;
        this.batch = batch.apply(this);
    }

    /** Switches to unordered mode, in which no result waits for a slower item. Call it before {@link #run}. */
    void answerInAnyOrder() {
        keepsOrder = false;
    }

    /** Makes the batch part of a bulk load, whose first item waits for the release. Call it before {@link #run}. */
    void runInBackground(Future<Void> release) {
        released = release;
        isBackground = true;
    }

    @Override
    public boolean isBackground() {
        return isBackground;
    }

    @Override
    public boolean keepsOrder() {
        return keepsOrder;
    }

    @Override
    public boolean detachesValues() {
        return type.equals(DetachedForm.TYPE);
    }

    /** Starts the batch. Fails if the source fails before its first item. */
    Future<Answer> run(BatchSource items) {
        source = items;
        if (released.isComplete()) {
            advance();
        } else {
            released.onComplete(now -> advance());
        }
        return answer.future();
    }

    /** Continues the batch. Call it when the source has more items, or has ended. */
    void advance() {
        batch.advance();
        tell(false);
    }

    /** Starts no further items, because the client no longer reads the results. */
    void stop() {
        source = NOTHING;
        isAbandoned = true;
        batch.stop();
        tell(false);
    }

    @Override
    public BatchItem next() {
        BatchItem item = source.next();
        if (item == null) {
            tell(true);
        }
        return item;
    }

    /** If only scarce memory denies room, the batch is advanced again later. Its client may still be sending, and not read. */
    @Override
    public boolean hasRoom() {
        if (!released.isComplete() || ready.size() >= MAX_BYTES) {
            return false;
        }
        if (ready.size() < SHORT_BYTES || !memory.isScarce()) {
            return true;
        }
        awaitMemory();
        return false;
    }

    private void awaitMemory() {
        if (!awaitsMemory) {
            awaitsMemory = true;
            scheduler.after(MEMORY_CHECK_MILLIS, () -> {
                awaitsMemory = false;
                advance();
            });
        }
    }

    /** Appends a result. Each result gets its own line, even in an array, because a person may read the response. */
    @Override
    public void answer(ItemAnswer result) {
        byte[] line = result.line();
        if (!keepsOrder() && ready.size() == 0) {
            gathering = scheduler.after(GATHER_MILLIS, () -> {
                gathering = null;
                tell(false);
            });
        }
        if (array) {
            ready.write(begun ? NEXT : OPEN);
            ready.write(line, line.length - 1);
        } else {
            ready.write(JsonLines.inOneLine(line));
            if (result.value().length > 0) {
                ready.write(result.value());
                ready.write(END_MARKER);
            }
        }
        begun = true;
        tell(false);
    }

    /**
     * Passes the buffered results on to the client if they are due.
     *
     * @param starving whether the client may be waiting for results before it sends more items
     */
    private void tell(boolean starving) {
        boolean done = source.isOver() && batch.isIdle();
        if (done && array && !closed) {
            ready.write(begun ? CLOSE : EMPTY);
            closed = true;
        }
        if (isAbandoned) {
            ready.takeAll();
        }
        boolean due = ready.size() > 0 && (gathering == null || ready.size() >= SHORT_BYTES);
        if (!answer.future().isComplete()) {
            tellFirst(done, (starving && batch.isIdle() && begun) || (due && !keepsOrder()));
        } else if (waiting != null && (done || due)) {
            Promise<byte[]> next = waiting;
            waiting = null;
            if (ready.size() > 0) {
                next.complete(cut());
            } else if (source.failure() == null) {
                next.complete();
            } else {
                next.fail(source.failure());
            }
        }
    }

    private void tellFirst(boolean done, boolean atOnce) {
        boolean whole = done && source.failure() == null;
        if (whole) {
            stopGathering();
            answer.complete(new Answer(200, type, ready.takeAll()));
        } else if (done && !begun) {
            answer.fail(source.failure());
        } else if (done || atOnce || ready.size() >= SHORT_BYTES) {
            answer.complete(Answer.stream(type, cut(), this::rest));
        }
    }

    private Future<byte[]> rest() {
        Promise<byte[]> next = Promise.promise();
        waiting = next;
        advance();
        return next.future();
    }

    private byte[] cut() {
        stopGathering();
        return ready.take();
    }

    private void stopGathering() {
        if (gathering != null) {
            gathering.cancel();
            gathering = null;
        }
    }
}
