package io.kvorum.client;

import io.kvorum.bus.JsonObjects;
import io.kvorum.client.http.CallState;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.http.Payload;
import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.BatchItems;
import io.kvorum.client.protocol.BatchResults;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.retry.RetryableWrite.Next;
import io.kvorum.request.retry.Turn;
import io.kvorum.request.retry.WriteIds;
import io.kvorum.runtime.PlainJson;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The {@link Payload} of one part of a {@link KvClient#batch}. Each attempt carries only the items that have no outcome
 * yet.
 *
 * <p>A retry must not undo a later item for the same key. With write ids, such later items are therefore
 * left for the next part, except for adds that {@linkplain BatchRequest#commutesWith commute}. Without ids they are all
 * sent along, and a refused item is retried only if the later items are retried too.
 */
final class BatchPayload implements Payload<List<BatchOutcome>> {
    private static final HttpCall<List<byte[]>> HEAD = head(true);
    private static final HttpCall<List<byte[]>> READ_HEAD = head(false);
    private static final HttpCall<List<byte[]>> STREAMED_HEAD = HEAD.inAnyOrder();
    private static final int MILLIS_PER_ITEM = 2;

    private final WriteIds ids;
    private final List<Item> items = new ArrayList<>();
    private final List<Item> pending;
    private final boolean write;
    private final long extraMillis;
    /** Whether it may carry several adds with ids to one key. Nodes cannot always run those in one round. */
    private final boolean hasAddsInRow;

    /** Whether the items of each key can be retried independently of each other. */
    private boolean commutes;

    private Buffer body;
    private boolean hasItemResults;

    /** The next step after the item failure that {@link #read} has just thrown; otherwise null. */
    private Next afterItems;

    private static final class Item {
        private final BatchRequest request;
        private CallState state;

        /** Final once the item is no longer pending. Null for an item that is left for the next part. */
        private BatchOutcome outcome;

        /** The turn that the item was last given. */
        private Turn turn = Turn.GO;

        Item(BatchRequest request, WriteIds ids) {
            this.request = request;
            this.state = new CallState(request.request(), ids);
        }

        void giveUp(KvClientException failure) {
            boolean hidesDoubt = state.isInDoubt() && !(failure instanceof UnknownOutcomeException);
            outcome = BatchOutcome.failed(
                    request.key(), hidesDoubt ? Exceptions.afterSentWrite(failure) : request.failure(failure));
        }
    }

    /** @param isRepeatable whether another attempt can determine the outcome of a write that failed */
    private record Result(BatchOutcome outcome, boolean isRepeatable) {
        static Result read(BatchRequest request, byte[] line) {
            Supplier<JsonObject> parser = () -> JsonObjects.readWithScale("The response", line);
            BatchOutcome usual = request.usualOutcomeOrNull(line, parser);
            if (usual != null) {
                return new Result(usual, false);
            }
            JsonObject json = parser.get();
            return new Result(request.outcome(json), Answers.isRepeatable(json));
        }
    }

    /** Creates the payload. {@code ids} is null if writes get no ids. */
    BatchPayload(List<BatchRequest> requests, WriteIds ids) {
        this.ids = ids;
        synchronized (lock()) {
            requests.forEach(request -> items.add(new Item(request, ids)));
        }
        this.pending = new ArrayList<>(items);
        this.write = requests.stream().anyMatch(BatchRequest::isWrite);
        this.hasAddsInRow = wantsIds() && hasAddsInRow(requests);
        this.extraMillis = requests.stream().mapToLong(BatchRequest::valueBytes).sum() / BYTES_PER_MILLI
                + (long) MILLIS_PER_ITEM * requests.size();
    }

    private static boolean hasAddsInRow(List<BatchRequest> requests) {
        Map<String, BatchRequest> firstOfKey = new HashMap<>();
        for (BatchRequest request : requests) {
            BatchRequest first = firstOfKey.putIfAbsent(request.key(), request);
            if (first != null && request.commutesWith(first)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the lock under which all items begin or take their turns. If the items of two batches interleaved, each
     * batch could wait for the other.
     */
    private Object lock() {
        return ids != null ? ids : this;
    }

    private static HttpCall<List<byte[]>> head(boolean write) {
        return HttpCall.ofBatch("application/x-ndjson", null, write, HttpCall.Answer::lines);
    }

    /** Returns the outcomes after the call has failed. Fails too if no item has got a result. */
    Future<List<BatchOutcome>> after(Throwable failure) {
        if (!hasItemResults) {
            return Future.failedFuture(failure);
        }
        pending.forEach(
                item -> item.giveUp(item.outcome != null ? item.outcome.failure() : (KvClientException) failure));
        return Future.succeededFuture(outcomes());
    }

    private List<BatchOutcome> outcomes() {
        return items.stream().map(item -> item.outcome).toList();
    }

    @Override
    public Policy policy() {
        return Policy.RETRY;
    }

    @Override
    public boolean isWrite() {
        return write;
    }

    @Override
    public boolean wantsIds() {
        return write && ids != null;
    }

    @Override
    public long extraMillis() {
        return extraMillis;
    }

    @Override
    public boolean restartsTimeout() {
        return hasAddsInRow;
    }

    @Override
    public long bytes() {
        return pending.stream()
                .mapToLong(item -> BatchItems.sizeWithId(item.request.request()))
                .sum();
    }

    @Override
    public boolean isInDoubt() {
        return pending.stream().anyMatch(item -> item.state.isInDoubt());
    }

    @Override
    public boolean canRepeat() {
        return pending.stream().allMatch(item -> item.state.canRepeat());
    }

    @Override
    public boolean canRace() {
        return false;
    }

    @Override
    public Turn takeTurn(boolean awaitsLatest) {
        synchronized (lock()) {
            List<Turn> turns = pending.stream().map(item -> item.state.turn()).toList();
            if (turns.contains(Turn.WAIT) || (awaitsLatest && turns.contains(Turn.OVERTAKEN))) {
                return Turn.WAIT;
            }
            pending.forEach(item -> item.turn = item.state.takeTurn());
            return turns.contains(Turn.GO) ? Turn.GO : Turn.REPLACED;
        }
    }

    @Override
    public List<BatchOutcome> resultWithoutResponse() {
        endUnrepeated();
        return outcomes();
    }

    /**
     * Ends the items that will not be sent again. They stay pending until now, because the response to the latest
     * attempt has a result for each of them.
     */
    private void endUnrepeated() {
        for (Item item : pending) {
            if (item.turn == Turn.REPLACED) {
                item.outcome = item.request.outcome(
                        PlainJson.object(item.state.succeedAsReplaced()).put("status", 200));
            } else if (item.turn != Turn.GO) {
                item.giveUp(Exceptions.unknownOutcome(Failure.ofSentWrite(Turn.NOT_REPEATED)));
                item.state.end();
            }
        }
        hasItemResults |= pending.removeIf(item -> item.turn != Turn.GO);
    }

    @Override
    public long delayMillis() {
        return pending.stream()
                .filter(item -> item.turn == Turn.GO)
                .mapToLong(item -> item.state.delayMillis())
                .max()
                .orElse(0);
    }

    @Override
    public HttpCall<List<byte[]>> head() {
        if (hasAddsInRow) {
            return STREAMED_HEAD;
        }
        return write ? HEAD : READ_HEAD;
    }

    @Override
    public Buffer body() {
        return body;
    }

    @Override
    public boolean acceptsEarlier(HttpCall.Answer answer, boolean laterRefused) {
        return false;
    }

    @Override
    public RequestOptions beginAttempt(long windowMillis, long remainingMillis) {
        if (body == null && wantsIds()) {
            keepKeysInOrder();
        }
        endUnrepeated();
        body = Buffer.buffer();
        for (Item item : pending) {
            body.appendBytes(item.request.json(item.state.beginAttempt(windowMillis, remainingMillis)))
                    .appendByte((byte) '\n');
        }
        return RequestOptions.NONE;
    }

    private void keepKeysInOrder() {
        if (ids.knowsTime()) {
            Map<String, BatchRequest> firstOfKey = new HashMap<>();
            Set<String> deferredKeys = new HashSet<>();
            pending.clear();
            for (Item item : items) {
                String key = item.request.key();
                BatchRequest first = firstOfKey.putIfAbsent(key, item.request);
                if (first == null || (!deferredKeys.contains(key) && item.request.commutesWith(first))) {
                    pending.add(item);
                } else {
                    deferredKeys.add(key);
                    item.state.end();
                }
            }
            commutes = true;
        } else {
            end();
            pending.forEach(item -> item.state = new CallState(item.request.isWrite()));
        }
    }

    /** Reads the item results. If some items should be retried, throws the failure of one of them. */
    @Override
    public List<BatchOutcome> read(HttpCall.Answer answer) {
        List<byte[]> lines =
                BatchResults.inItemOrder(Batches.requireAll(head().parser().apply(answer), pending));
        // A line that is not JSON fails the whole response, so all are read before any item changes.
        List<Result> results = new ArrayList<>(lines.size());
        for (int i = 0; i < lines.size(); i++) {
            results.add(Result.read(pending.get(i).request, lines.get(i)));
        }
        Set<String> overtaken = new HashSet<>();
        KvClientException reason = null;
        Next next = Next.RESEND;
        for (int i = pending.size() - 1; i >= 0; i--) {
            Item item = pending.get(i);
            Next own = judge(item, results.get(i));
            if ((own != Next.RETRY && own != Next.RESEND) || overtaken.contains(item.request.key())) {
                if (!commutes) {
                    overtaken.add(item.request.key());
                }
                pending.remove(i).state.end();
            } else if (next == Next.RESEND) {
                next = own;
                reason = item.outcome.failure();
            }
        }
        hasItemResults = true;
        if (reason != null) {
            afterItems = next;
            throw reason;
        }
        return outcomes();
    }

    /** Records an item's result, and returns its next step, or null after a success. */
    private static Next judge(Item item, Result result) {
        item.outcome = result.outcome();
        if (item.outcome.succeeded()) {
            item.state.succeeded(item.outcome.result(Object.class));
            return null;
        }
        Next next = item.state.failed(item.outcome.failure(), result.isRepeatable());
        if (next == Next.UNKNOWN) {
            item.giveUp(item.outcome.failure());
        }
        return next;
    }

    @Override
    public Next failed(KvClientException failure, boolean repeatable) {
        Next judged = afterItems;
        afterItems = null;
        if (judged == null) {
            List<Next> all = pending.stream()
                    .map(item -> item.state.failed(failure, repeatable))
                    .toList();
            if (all.contains(Next.UNKNOWN)) {
                return Next.UNKNOWN;
            }
            return all.contains(Next.FAIL) ? Next.FAIL : Next.RETRY;
        }
        return judged;
    }

    @Override
    public void end() {
        pending.forEach(item -> item.state.end());
    }
}
