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

/** A call as an item of a {@code SharedBatch}. Unlike {@link Messages}, this keeps a JSON document as it is spelt. */
public final class BatchItems {
    /** About what the id and window of a write take. */
    private static final int ID_BYTES = 160;

    /** Four still share a batch. A larger value gains little there, and would delay the other items. */
    private static final int MAX_BYTES = 16 * 1024;

    private static final int ENVELOPE = 40;
    private static final List<RequestField<?>> ATTEMPT_FIELDS =
            List.of(RequestFields.ID, RequestFields.DONE, RequestFields.WINDOW, RequestFields.FIRST);
    private static final byte[] OP = "{\"op\":\"".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEY = "\",\"key\":\"".getBytes(StandardCharsets.US_ASCII);

    private BatchItems() {}

    /** Whether it is small, and a node does with the item exactly what it does with the single request. */
    public static boolean fits(KvRequest request) {
        boolean mayBeUnchanged =
                request.operation() == Operation.GET && request.written().containsKey(RequestFields.IF_NONE_MATCH);
        return !mayBeUnchanged && size(request) <= MAX_BYTES && (request.value() == null || isValid(request.value()));
    }

    /** The constructor of a value checks nothing, and a broken document would spoil the items around it. */
    private static boolean isValid(Value value) {
        return value.isJson()
                ? Requests.isPlainDocument(value)
                : value.contentType() == null || RequestRules.isContentType(value.contentType());
    }

    /** Roughly, in bytes. */
    public static int size(KvRequest request) {
        return request.key().length()
                + (request.value() == null ? 0 : request.value().bytes().length);
    }

    /** As {@link #size}, with the fields of an attempt, which often outweigh key and value. */
    public static int sizeWithId(KvRequest request) {
        return size(request) + (request.operation().isWrite() ? ID_BYTES : 0);
    }

    /**
     * Renders one attempt of a request as an item.
     *
     * @param timeoutMs the node's deadline; null for its default
     */
    public static byte[] json(KvRequest request, RequestOptions attempt, Long timeoutMs) {
        Value value = request.value();
        FastJson json = new FastJson(
                ENVELOPE + request.key().length() + ValueJson.room(value) + (attempt.isEmpty() ? 0 : ID_BYTES));
        json.put(OP);
        json.putText(request.operation().wireName());
        json.put(KEY);
        json.putText(request.key());
        json.put('"');
        if (value != null) {
            ValueJson.putInRequest(json, value, Requests.contentType(value));
        }
        if (!request.options().isEmpty()) {
            request.and(attempt).written().forEach((field, written) -> json.putMember(field.name(), written));
        } else if (!attempt.isEmpty()) {
            putAttempt(json, attempt);
        }
        if (timeoutMs != null) {
            json.putMember(RequestFields.TIMEOUT.name(), timeoutMs);
        }
        json.put('}');
        return json.toBytes();
    }

    /** Most writes have no other options, and are spared the map of {@link KvRequest#written}. */
    private static void putAttempt(FastJson json, RequestOptions attempt) {
        for (RequestField<?> field : ATTEMPT_FIELDS) {
            Object said = attempt.get(field);
            if (said != null) {
                json.putMember(field.name(), said);
            }
        }
    }
}
