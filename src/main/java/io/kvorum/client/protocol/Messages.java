package io.kvorum.client.protocol;

import io.kvorum.bus.DocumentMessage;
import io.kvorum.client.RejectedException;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.kvorum.version.Value;
import io.vertx.core.json.JsonObject;
import java.util.Map;

/** The JSON form of a request, as an event bus message or an item of a batch. */
public final class Messages {
    private Messages() {}

    /**
     * Converts a request to a message.
     *
     * @throws RejectedException if part of the request cannot be sent
     */
    public static JsonObject of(KvRequest request) {
        Value value = request.value();
        JsonObject message = value != null && value.isJson() ? new DocumentMessage(value.bytes()) : new JsonObject();
        if (request.operation().isSingleKey()) {
            Keys.check(request.key());
            message.put(RequestFields.KEY.name(), request.key());
        }
        Map<RequestField<?>, Object> options = request.written();
        // Released clients send the context and the deadline before the value, and all other options after it.
        if (options.containsKey(RequestFields.CONTEXT)) {
            message.put(RequestFields.CONTEXT.name(), options.get(RequestFields.CONTEXT));
        }
        if (request.timeout() != null) {
            long millis = Requests.nodeBudgetMillis(request.timeout().toMillis());
            message.put(RequestFields.TIMEOUT.name(), millis);
        }
        if (value != null) {
            message.mergeIn(Requests.value(value));
        }
        options.forEach((field, written) -> message.put(field.name(), written));
        return message;
    }
}
