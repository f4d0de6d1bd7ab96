package io.kvorum.client.protocol;

import io.kvorum.json.fast.FastJson;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.kvorum.request.ValueJson;
import io.kvorum.version.Value;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The JSON form of a call as an item of a {@code SharedBatch}. Unlike {@link Messages}, it keeps a JSON document
 * exactly as it is spelled.
 */
public final class BatchItems {
    /** The approximate size of the fields that identify a write's attempt, such as its id and window. */
    private static final int ID_BYTES = 160;

    /**
     * The maximum size of an item, at which four still share a batch. A larger value gains little from batching, and
     * would delay the other items.
     */
    private static final int MAX_BYTES = 16 * 1024;

    private static final int ENVELOPE = 40;
    private static final List<RequestField<?>> ATTEMPT_FIELDS =
            List.of(RequestFields.ID, RequestFields.DONE, RequestFields.WINDOW, RequestFields.FIRST);
    private static final byte[] OP = "{\"op\":\"".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEY = "\",\"key\":\"".getBytes(StandardCharsets.US_ASCII);

    private BatchItems() {}

    /** Whether a request can be batched: it is small, and a node treats the item exactly like the single request. */
    public static boolean fits(KvRequest request) {
        boolean mayBeUnchanged =
                request.operation() == Operation.GET && request.written().containsKey(RequestFields.IF_NONE_MATCH);
        return !mayBeUnchanged && size(request) <= MAX_BYTES && (request.value() == null || isValid(request.value()));
    }

    /**
     * Validates a value, because its constructor checks nothing, and a malformed document would corrupt the items
     * around it.
     */
    private static boolean isValid(Value value) {
        return value.isJson()
                ? Requests.isPlainDocument(value)
                : value.contentType() == null || RequestRules.isContentType(value.contentType());
    }

    /** Returns the approximate size of a request in bytes. */
    public static int size(KvRequest request) {
        return request.key().length()
                + (request.value() == null ? 0 : request.value().bytes().length);
    }

    /** Like {@link #size}, but includes the fields of an attempt, which often outweigh the key and value. */
    public static int sizeWithId(KvRequest request) {
        return size(request) + (request.operation().isWrite() ? ID_BYTES : 0);
    }

    /**
     * Serializes one attempt of a request as an item.
     *
     * @param timeoutMs the node's deadline; null for its default
     */
    public static byte[] json(KvRequest request, RequestOptions attempt, Long timeoutMs) {
        Value value = request.value();
        FastJson json = new FastJson(
                ENVELOPE + request.key().length() + ValueJson.estimateSize(value) + (attempt.isEmpty() ? 0 : ID_BYTES));
        json.put(OP);
        json.putText(request.operation().wireName());
        json.put(KEY);
        json.putText(request.key());
        json.put('"');
        if (value != null) {
            ValueJson.putInRequest(json, value, Requests.contentType(value));
        }
        if (!request.options().isEmpty()) {
            request.written().forEach((field, written) -> json.putMember(field.name(), written));
        }
        if (!attempt.isEmpty()) {
            putAttempt(json, attempt);
        }
        if (timeoutMs != null) {
            json.putMember(RequestFields.TIMEOUT.name(), timeoutMs);
        }
        json.put('}');
        return json.toBytes();
    }

    /** Writes the attempt's fields directly, which costs less than the map of {@link KvRequest#written}. */
    private static void putAttempt(FastJson json, RequestOptions attempt) {
        for (RequestField<?> field : ATTEMPT_FIELDS) {
            Object fieldValue = attempt.get(field);
            if (fieldValue != null) {
                json.putMember(field.name(), fieldValue);
            }
        }
    }
}
