package io.kvorum.gateway;

import io.kvorum.bus.UnparsedObject;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/** A batch on the event bus: {@code {"items":[…]}}, answered by {@code {"answers":[…]}}. Used on one context. */
final class BatchMessage implements BatchExecution.Transport {
    private static final String ITEMS = "items";

    private final JsonArray items;
    private final BatchExecution batch;
    private final JsonArray answers = new JsonArray();
    private final Promise<JsonObject> complete = Promise.promise();
    private int taken;

    private BatchMessage(JsonArray items, Gateway gateway) {
        this.items = items;
        this.batch = gateway.batch(Sender.TRUSTED, operation -> RequestOptions.NONE, null, this);
    }

    static Future<JsonObject> answer(JsonArray items, Gateway gateway) {
        BatchMessage begun = new BatchMessage(items, gateway);
        begun.batch.advance();
        return begun.complete.future();
    }

    /**
     * Returns the items in a message.
     *
     * @throws KvorumException INVALID_REQUEST if the message is not a batch
     */
    static JsonArray items(Object message) {
        if (message instanceof JsonObject object
                && object.size() == 1
                && object.getValue(ITEMS) instanceof JsonArray items) {
            return items;
        }
        throw new KvorumException(
                FailureCode.INVALID_REQUEST,
                "The message must be a JsonObject like {\"" + ITEMS + "\": [{\"key\": \"…\", \"value\": \"…\"}, …]}");
    }

    @Override
    public BatchItem next() {
        if (taken == items.size()) {
            endOnceAnswered();
            return null;
        }
        Object item = items.getValue(taken++);
        return item instanceof JsonObject object
                ? BatchItem.of(object)
                : BatchItem.refused(
                        new KvorumException(
                                FailureCode.INVALID_REQUEST, "The item must be a JsonObject, got \"" + item + "\""),
                        0);
    }

    /**
     * Applies no backpressure: all responses go out in one reply, and the application decides how much it requests at a
     * time.
     */
    @Override
    public boolean hasRoom() {
        return true;
    }

    @Override
    public void answer(ItemAnswer answer) {
        answers.add(new UnparsedObject(answer.line()));
        endOnceAnswered();
    }

    private void endOnceAnswered() {
        if (taken == items.size() && batch.isIdle()) {
            complete.tryComplete(new JsonObject().put("answers", answers));
        }
    }
}
