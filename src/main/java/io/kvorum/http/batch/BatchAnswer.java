package io.kvorum.http.batch;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.kvorum.gateway.Batch;
import io.kvorum.gateway.BatchItem;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.json.JsonBytes;
import io.kvorum.port.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.Function;

/**
 * Runs the items of one request, and puts their answers together as the items were. A short answer is sent as a whole. A longer one is
 * sent while it is made, and while its reader does not take it no further item begins. Used on one event loop.
 */
final class BatchAnswer implements Batch.Transport {
    /** An answer of fewer bytes waits for its end. */
    private static final int SHORT_BYTES = 64 * 1024;
    /** So much may wait for the client. Some send all of their items before they read the first answer. */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    /** In any order, an answer waits so long for others to go with it. */
    private static final long GATHER_MILLIS = 5;

    private static final byte[] OPEN = {'['};
    private static final byte[] NEXT = {',', '\n'};
    private static final byte[] CLOSE = {']', '\n'};
    private static final byte[] EMPTY = {'[', ']', '\n'};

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

    private final CharSequence type;
    private final boolean array;
    private final Batch batch;
    private final Promise<Answer> answer = Promise.promise();
    private final ByteArrayBuilder ready = new ByteArrayBuilder();
    /** Null while the answers keep the order of the items. */
    private Scheduler scheduler;

    /** Null unless answers in any order are being gathered. */
    private Scheduler.Cancellable gathering;

    private BatchSource source;
    /** Waits for the next piece of the answer; null while nobody does. */
    private Promise<byte[]> waiting;

    private boolean begun;
    private boolean closed;

    /**
     * Nothing has begun.
     *
     * @param batch makes the batch whose transport this is
     * @param type of the answer: in JSON the answers stand in an array, in NDJSON each is a line
     */
    BatchAnswer(Function<Batch.Transport, Batch> batch, String type) {
        this.type = type;
        this.array = type.equals(MediaType.JSON_NAME);
        this.batch = batch.apply(this);
    }

    /** Lets no answer wait for a slower item. To be called before {@link #run}. */
    void answerInAnyOrder(Scheduler loop) {
        scheduler = loop;
    }

    @Override
    public boolean keepsOrder() {
        return scheduler == null;
    }

    /** Begins with the items; fails when there could not be any. */
    Future<Answer> run(BatchSource items) {
        source = items;
        advance();
        return answer.future();
    }

    /** To be called when the source has more items, or has ended. */
    void advance() {
        batch.advance();
        tell(false);
    }

    /** Nobody reads the answers any more: what has not begun does not begin. */
    void stop() {
        batch.stop();
        source = NOTHING;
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

    @Override
    public boolean hasRoom() {
        return ready.size() < MAX_BYTES;
    }

    /** Each answer ends its line, also in an array: a person may look at it. */
    @Override
    public void answer(byte[] line) {
        if (!keepsOrder() && ready.size() == 0) {
            gathering = scheduler.after(GATHER_MILLIS, () -> {
                gathering = null;
                tell(false);
            });
        }
        if (array) {
            ready.write(begun ? NEXT : OPEN);
            ready.write(line, 0, line.length - 1);
        } else {
            ready.write(JsonBytes.inOneLine(line));
        }
        begun = true;
        tell(false);
    }

    /**
     * Hands on what there is, once the client is to have it.
     *
     * @param starving whether the client may wait for the answers before it sends more
     */
    private void tell(boolean starving) {
        boolean done = source.isOver() && batch.isIdle();
        if (done && array && !closed) {
            ready.write(begun ? CLOSE : EMPTY);
            closed = true;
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
            answer.complete(new Answer(200, type, List.of(cut())));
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
        if (gathering != null) {
            gathering.cancel();
            gathering = null;
        }
        byte[] piece = ready.toByteArray();
        ready.reset();
        return piece;
    }
}
