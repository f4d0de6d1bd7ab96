package io.kvorum.client.protocol;

import io.kvorum.bus.DocumentMessage;
import io.kvorum.client.KvClientException;
import io.kvorum.client.RejectedException;
import io.kvorum.failure.FailureCode;
import io.kvorum.json.fast.FastDocument;
import io.kvorum.request.RequestFields;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.function.Supplier;

/** The checks and conversions that both transports apply before sending a request. */
public final class Requests {
    public static final String BINARY = "application/octet-stream";

    /** No node can be configured to allow more. */
    private static final long MAX_NODE_BUDGET_MILLIS = 600_000;

    private Requests() {}

    /** Turns a {@link KvClientException} that is thrown while a request is built into a failed future. */
    public static <T> Future<T> guarded(Supplier<Future<T>> request) {
        try {
            return request.get();
        } catch (KvClientException e) {
            return Future.failedFuture(e);
        }
    }

    /** Returns the members of a JSON body that carry a value. */
    static JsonObject value(Value value) {
        if (value.isJson()) {
            return DocumentMessage.parse(value.bytes());
        }
        String text = value.contentType() == null ? value.asText() : null;
        return text != null
                ? new JsonObject().put(RequestFields.VALUE.name(), text)
                : new JsonObject()
                        .put(
                                RequestFields.VALUE_BASE64.name(),
                                Base64.getEncoder().encodeToString(value.bytes()))
                        .put(RequestFields.CONTENT_TYPE.name(), contentType(value));
    }

    /**
     * Returns the content type with which to store the value's bytes.
     *
     * @throws RejectedException if the type is not valid in a header
     */
    public static String contentType(Value value) {
        String type = value.contentType();
        if (type == null) {
            return BINARY;
        }
        if (!fitsHeader(type)) {
            throw Exceptions.rejected(Failure.of(
                    FailureCode.INVALID_REQUEST, "The content type must be printable ASCII, got \"" + type + "\""));
        }
        return type;
    }

    /**
     * Whether a value marked as JSON is certain to be a valid document without surrounding white space. A JSON string
     * does not count as a document.
     */
    public static boolean isPlainDocument(Value value) {
        byte[] bytes = value.bytes();
        return value.contentType() == null && FastDocument.end(bytes, 0) == bytes.length && bytes[0] != '"';
    }

    public static boolean fitsHeader(String text) {
        return !text.isBlank() && text.chars().allMatch(c -> c >= ' ' && c <= '~');
    }

    /**
     * Returns the deadline to request from a node, given the caller's timeout. It is a tenth shorter, so that the
     * node's response, which is more informative than a timeout, arrives before the caller gives up.
     */
    public static long nodeBudgetMillis(long callerMillis) {
        return Math.max(1, Math.min(callerMillis - callerMillis / 10, MAX_NODE_BUDGET_MILLIS));
    }
}
