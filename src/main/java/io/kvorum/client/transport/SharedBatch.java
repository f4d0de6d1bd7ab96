package io.kvorum.client.transport;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.kvorum.bus.JsonObjects;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.client.connection.Endpoint;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.protocol.BatchItems;
import io.kvorum.client.protocol.BatchResults;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.failure.FailureCode;
import io.kvorum.request.Operation;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One {@code POST /kv} request that carries independent calls. Each call gets its result as soon as that arrives, in
 * the form of a response to a single request. Confined to one context.
 *
 * <p>Reads of the same key are {@linkplain #canShareItem identical}, and share one item. All of them began before the
 * item was sent, so its result is as fresh as their own would be. Each write has its own item.
 */
final class SharedBatch {
    static final String PATH = "/kv";
    private static final Map<String, String> HEADERS =
            Map.of("Accept", "application/json", "Content-Type", "application/json", "X-Kvorum-Order", "any");

    private final HttpTransport transport;
    private final Endpoint endpoint;
    private final List<Outbox.Call> calls;
    private final String requestId = HttpTransport.newRequestId();

    /** For each item that was sent, the calls that still wait for its result. */
    private final List<List<Outbox.Call>> items = new ArrayList<>();

    private int awaited;
    private int results;
    private End end = End.DONE;

    /** How a batch ended, which shows whether its endpoint supports batches. */
    enum End {
        /** Each call has received its response or failure. */
        DONE,
        /**
         * The batch as a whole was rejected, and no item was run. No call has been told, and each may still succeed
         * when sent alone.
         */
        REFUSED
    }

    SharedBatch(HttpTransport transport, Endpoint endpoint, List<Outbox.Call> calls) {
        this.transport = transport;
        this.endpoint = endpoint;
        this.calls = calls;
    }

    static boolean canShareItem(KvRequest earlier, KvRequest later) {
        return later.operation() == Operation.GET && later.equals(earlier);
    }

    /**
     * Creates a request that checks whether an endpoint returns results in any order. Its only item is empty, so that
     * every node rejects the item and changes nothing.
     */
    static HttpCall<Boolean> probe() {
        return new HttpCall<>(HttpMethod.POST, PATH, Map.of(), HEADERS, Buffer.buffer("[{}]"), false, answer -> {
            List<Integer> numbers = new ArrayList<>();
            new BatchResults(Integer.MAX_VALUE, result -> numbers.add(result.item()))
                    .add(answer.body().getBytes());
            return answer.status() == 200 && numbers.equals(List.of(1));
        });
    }

    /** Sends the batch. The result completes when the request has ended, and never fails. */
    Future<End> send() {
        long patience = 0;
        for (Outbox.Call call : calls) {
            patience = Math.max(patience, call.patienceMillis());
        }
        RequestOptions options = transport
                .pools()
                .requestOptions(endpoint, HttpMethod.POST, endpoint.prefix() + PATH, requestId)
                .setConnectTimeout(patience);
        HEADERS.forEach(options::putHeader);
        // The request is opened inside compose, because a closed client throws.
        return Future.succeededFuture()
                .compose(now -> transport.pools().request(endpoint, options))
                .onFailure(unsent -> calls.forEach(call -> call.failed(unsent)))
                .compose(this::sendOn)
                .transform(ended -> {
                    if (end != End.REFUSED && awaited > 0) {
                        failRest(
                                ended.failed()
                                        ? ended.cause()
                                        : new IOException("the result for this request is missing from the batch"));
                    }
                    return Future.succeededFuture(end);
                });
    }

    /** Whether the node has returned the result of at least one item. */
    boolean hasResults() {
        return results > 0;
    }

    private Future<Void> sendOn(HttpClientRequest request) {
        List<List<Outbox.Call>> byItem = new ArrayList<>();
        Map<String, List<Outbox.Call>> byKey = new HashMap<>();
        int bytes = 0;
        for (Outbox.Call call : calls) {
            if (call.isWanted()) {
                bytes += BatchItems.sizeWithId(call.request());
                List<Outbox.Call> sharers = byKey.get(call.request().key());
                if (sharers == null || call.request().operation().isWrite()) {
                    sharers = new ArrayList<>(1);
                    byKey.put(call.request().key(), sharers);
                    byItem.add(sharers);
                }
                sharers.add(call);
            }
        }
        if (byItem.isEmpty()) {
            request.reset();
            return Future.succeededFuture();
        }
        ByteArrayBuilder body = new ByteArrayBuilder();
        for (List<Outbox.Call> sharers : byItem) {
            body.write(items.isEmpty() ? '[' : ',');
            body.write(addItem(sharers, bytes, request));
        }
        body.write(']');
        long sentNanos = transport.nowNanos();
        return transport
                .uploads()
                .follow(body.size(), request.send(Buffer.buffer(body.toByteArray())))
                .andThen(head -> {
                    if (head.succeeded()) {
                        transport.observer().observeKeyResponse(endpoint, head.result(), sentNanos);
                        transport
                                .pools()
                                .reconnectIfTroubled(
                                        head.result(), calls.stream().noneMatch(Outbox.Call::isWanted));
                    }
                })
                .compose(response -> response.statusCode() == 200
                        ? readResults(response)
                        : transport
                                .downloads()
                                .readFully(endpoint, response, requestId, Download.of(response, transport.nowNanos()))
                                .onSuccess(this::answeredAsWhole)
                                .mapEmpty());
    }

    /** Adds one item for these calls. Returns the JSON of the last call, which has the most time left. */
    private byte[] addItem(List<Outbox.Call> sharers, int batchBytes, HttpClientRequest request) {
        items.add(sharers);
        awaited += sharers.size();
        byte[] item = null;
        for (Outbox.Call call : sharers) {
            item = call.send(requestId, batchBytes, () -> {
                // The request is aborted when the last call stops waiting for it.
                if (sharers.remove(call) && --awaited == 0) {
                    request.reset();
                }
            });
        }
        return item;
    }

    /** Removes and returns the calls that wait for the item at this index. */
    private List<Outbox.Call> take(int place) {
        if (place >= items.size()) {
            return List.of();
        }
        List<Outbox.Call> sharers = List.copyOf(items.get(place));
        items.get(place).clear();
        awaited -= sharers.size();
        return sharers;
    }

    private Future<Void> readResults(HttpClientResponse response) {
        Promise<Void> read = Promise.promise();
        String id = HttpCall.requestId(response.headers(), requestId);
        BatchResults cutter = new BatchResults(transport.options().maxAnswerBytes(), result -> tell(result, id));
        response.exceptionHandler(read::tryFail);
        Download download = new Download(0, transport.nowNanos());
        response.handler(piece -> {
            transport.downloads().recordChunk(endpoint, download, piece.length());
            cutter.add(piece.getBytes());
        });
        response.endHandler(read::tryComplete);
        return read.future();
    }

    private void tell(BatchResults.Result result, String id) {
        results++;
        int status = result.isOk() ? 200 : status(result.body());
        if (result.item() == 0) {
            return;
        }
        for (Outbox.Call call : take(result.item() - 1)) {
            if (result.body() == null) {
                call.failed(transport.downloads().bodyTooLarge());
            } else if (status == 0) {
                call.failed(new IOException("the batch result for this request is malformed"));
            } else {
                call.answered(new HttpCall.Answer(status, result.body(), id, null, false));
            }
        }
    }

    /** Returns the status in a result, or 0 if it has none. */
    private static int status(Buffer bodyOrNull) {
        try {
            return bodyOrNull == null
                    ? 0
                    : JsonObjects.read("The result", bodyOrNull.getBytes()).getInteger("status", 0);
        } catch (RuntimeException malformed) {
            return 0;
        }
    }

    /**
     * Handles a response that applies to the whole batch. Each call would also have met a failed login or a server
     * error if sent alone. Any other rejection may apply only to batches.
     */
    private void answeredAsWhole(HttpCall.Answer answer) {
        int status = answer.status();
        boolean ofLogin =
                status == FailureCode.UNAUTHENTICATED.status() || status == FailureCode.TOO_MANY_FAILED_LOGINS.status();
        if (status >= 400 && status < 500 && !ofLogin && !(answer.failure(true) instanceof UnknownOutcomeException)) {
            end = End.REFUSED;
        } else if (status >= 400) {
            for (int place = 0; place < items.size(); place++) {
                take(place).forEach(call -> call.answered(answer));
            }
        }
    }

    private void failRest(Throwable failure) {
        for (int place = 0; place < items.size(); place++) {
            take(place).forEach(call -> call.failed(failure));
        }
    }
}
