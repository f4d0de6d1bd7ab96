package io.kvorum.gateway;

import io.kvorum.bus.JsonObjects;
import io.kvorum.bus.MessageJson;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.peer.MemberApi;
import io.kvorum.port.Clock;
import io.kvorum.port.Scheduler;
import io.kvorum.replication.Coordinator;
import io.kvorum.request.ETags;
import io.kvorum.request.Operation;
import io.kvorum.request.ProblemJson;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Has other members answer the event bus requests of a node that is healing or excluded. An HTTP client would turn to another node by
 * itself, but an event bus client knows only its own. Callable from any thread; results arrive on the relay's loop.
 */
public final class BusRelay {
    private static final long POLL_MILLIS = 100;
    private static final int FIRST_ERROR_STATUS = 400;
    private static final String WHAT = "The response";
    private static final String KEY = RequestFields.KEY.name();

    private final MemberApi members;
    private final Executor loop;
    private final Scheduler scheduler;
    private final Clock clock;
    private final Promise<Void> drained = Promise.promise();
    /** The number of requests in progress, plus one until {@link #drain}. */
    private final AtomicInteger open = new AtomicInteger(1);

    /** Where a node's routes find the relay. It outlasts the node's restarts. Thread-safe. */
    public static final class Slot {
        /** Null while the node answers by itself. */
        private final AtomicReference<BusRelay> relay = new AtomicReference<>();

        public void set(BusRelay begun) {
            relay.set(begun);
        }

        /** Empties the slot, unless a later relay has taken it. */
        public void remove(BusRelay ended) {
            relay.compareAndSet(ended, null);
        }

        /** Returns the relay for a request that has arrived, or null. */
        BusRelay forRequest() {
            return relay.get();
        }
    }

    /** @param loop runs tasks on the loop of {@code members} and {@code scheduler} */
    public BusRelay(MemberApi members, Executor loop, Scheduler scheduler, Clock clock) {
        this.members = members;
        this.loop = loop;
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /** Completes when no request is in progress. Call it once, after emptying the slot. */
    public Future<Void> drain() {
        ended();
        return drained.future();
    }

    private void ended() {
        if (open.decrementAndGet() == 0) {
            drained.tryComplete();
        }
    }

    private Future<JsonObject> onLoop(Supplier<Future<JsonObject>> work) {
        open.incrementAndGet();
        Promise<JsonObject> reply = Promise.promise();
        loop.execute(() -> Coordinator.guarded(work).andThen(done -> ended()).onComplete(reply));
        return reply.future();
    }

    /** Relays a valid request about one key that is no long poll. An insert does not wait, so that it holds no connection. */
    Future<JsonObject> key(Operation operation, JsonObject message) {
        return onLoop(() -> send(operation, withoutQueueFields(message)));
    }

    private static JsonObject withoutQueueFields(JsonObject message) {
        if (RequestFields.OF_QUEUE.stream().map(RequestField::name).noneMatch(message::containsKey)) {
            return message;
        }
        JsonObject plain = new JsonObject().mergeIn(message);
        RequestFields.OF_QUEUE.forEach(field -> plain.remove(field.name()));
        return plain;
    }

    /** Relays a long poll as repeated reads, so that it holds no connection. */
    Future<JsonObject> longPoll(JsonObject message, ETags knownOrNull, long deadlineNanos) {
        JsonObject read = message.copy();
        read.remove(RequestFields.WAIT.name());
        read.remove(RequestFields.IF_NONE_MATCH.name());
        return onLoop(() -> Future.future(reply -> poll(read, knownOrNull, deadlineNanos, reply)));
    }

    private void poll(JsonObject read, ETags knownOrNull, long deadlineNanos, Promise<JsonObject> reply) {
        send(Operation.GET, read).onFailure(reply::fail).onSuccess(answer -> {
            if (clock.nanoTime() - deadlineNanos >= 0
                    || WaitingRead.endsWait(knownOrNull, answer.getBoolean("found", true), answer.getString("etag"))) {
                reply.complete(answer);
            } else {
                scheduler.after(POLL_MILLIS, () -> poll(read, knownOrNull, deadlineNanos, reply));
            }
        });
    }

    Future<JsonObject> list(JsonObject message) {
        String query = message.stream()
                .filter(field -> field.getValue() != null)
                .map(field -> field.getKey() + "="
                        + URLEncoder.encode(field.getValue().toString(), StandardCharsets.UTF_8)
                                .replace("+", "%20"))
                .collect(Collectors.joining("&"));
        return onLoop(
                () -> members.call("GET", "/kv?" + query, null).map(body -> JsonObjects.read(WHAT, body.getBytes())));
    }

    Future<JsonObject> batch(JsonArray items) {
        return onLoop(() -> post(items.stream().map(MessageJson::write).toList()));
    }

    private Future<JsonObject> post(List<byte[]> items) {
        Buffer body = Buffer.buffer("[");
        items.forEach(item -> body.appendString(body.length() > 1 ? "," : "").appendBytes(item));
        return members.call("POST", "/kv", body.appendString("]"))
                .map(answers -> JsonObjects.read(
                        WHAT,
                        Buffer.buffer("{\"answers\":")
                                .appendBuffer(answers)
                                .appendString("}")
                                .getBytes()));
    }

    /** Sends the message as a batch of one, whose items have the same fields as messages. */
    private Future<JsonObject> send(Operation operation, JsonObject message) {
        byte[] op = ("{\"op\":\"" + operation.wireName() + "\",").getBytes(StandardCharsets.US_ASCII);
        return post(List.of(KeyRequests.prependField(op, MessageJson.write(message))))
                .map(batch -> toReply(operation, batch.getJsonArray("answers").getJsonObject(0)));
    }

    private static JsonObject toReply(Operation operation, JsonObject answer) {
        if (answer.getInteger("status") < FIRST_ERROR_STATUS) {
            answer.remove("status");
            return answer;
        }
        Object key = answer.remove(KEY);
        FailureCode code = FailureCode.fromCode(answer.getString("code")).orElse(FailureCode.OUTCOME_UNKNOWN);
        Map<String, Object> facts = ProblemJson.facts(answer.getMap());
        if (operation == Operation.GET && code == FailureCode.NOT_FOUND) {
            return JsonObject.of(KEY, key, "found", false).mergeIn(new JsonObject(facts));
        }
        throw new KvorumException(code, answer.getString("detail"), facts);
    }
}
