package io.kvorum.client.http;

import io.kvorum.client.RejectedException;
import io.kvorum.client.protocol.BatchItems;
import io.kvorum.client.protocol.Keys;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.protocol.Requests;
import io.kvorum.json.fast.FastJson;
import io.kvorum.json.fast.Utf8;
import io.kvorum.request.DetachedForm;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestField.Place;
import io.kvorum.request.RequestFields;
import io.kvorum.request.ValueJson;
import io.kvorum.runtime.PlainJson;
import io.kvorum.runtime.VertxNetty;
import io.kvorum.version.Value;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * The conversion of a {@link KvRequest} to HTTP. Each option goes into the query, a header or the body, as its entry in
 * {@link RequestFields} says.
 */
public final class HttpRequests {
    private static final String JSON = "application/json";
    /** A node accepts 16 KiB of headers in total, so a context longer than this goes into the body. */
    private static final int MAX_CONTEXT_HEADER = 8 * 1024;

    /** The size in bytes of a typical body without its value. */
    private static final int ENVELOPE = 128;

    private HttpRequests() {}

    /**
     * Converts a request to an HTTP call.
     *
     * @param reader reads responses with status 200. For a get or a take it also reads the others, because siblings and
     *     an absent key are not failures
     * @throws RejectedException if part of the request cannot be sent
     */
    public static <T> HttpCall<T> of(KvRequest request, Function<HttpCall.Answer, T> reader) {
        Operation operation = request.operation();
        Function<HttpCall.Answer, T> parser = parser(request, reader);
        Map<RequestField<?>, Object> options = request.written();
        Value value = request.value();
        JsonObject envelope = needsEnvelope(value, options) ? new JsonObject() : null;
        Map<String, String> query = new HashMap<>();
        Map<String, String> headers = new HashMap<>();
        headers.put("Accept", operation == Operation.GET ? DetachedForm.ACCEPT : JSON);
        options.forEach((field, written) -> {
            String text = written.toString();
            if (field.isIn(Place.QUERY)) {
                // Released clients do not encode the colons in an instant.
                query.put(field.name(), field == RequestFields.EXPIRES ? text : Keys.encodeAny(text));
            } else if (envelope != null && field.isIn(Place.BODY)) {
                envelope.put(field.name(), written);
            } else {
                headers.put(field.header(), text);
            }
        });
        if (!operation.isSingleKey()) {
            return new HttpCall<>(HttpMethod.GET, "/kv", query, headers, null, false, parser);
        }
        Buffer body = null;
        if (envelope != null) {
            headers.put("Content-Type", JSON);
            body = value == null ? PlainJson.encode(envelope) : around(value, envelope);
        } else if (value != null) {
            headers.put("Content-Type", Requests.contentType(value));
            body = Buffer.buffer(value.bytes());
        }
        HttpMethod method = HttpMethod.valueOf(operation.name());
        return HttpCall.ofKey(method, "/kv/", request.key(), query, headers, body, parser);
    }

    /**
     * Like {@link #of}, for a request that {@linkplain BatchItems#fits fits into a batch}. Only the key is checked now.
     */
    public static <T> LazyCall<T> lazily(KvRequest request, Function<HttpCall.Answer, T> reader) {
        Keys.check(request.key());
        return new LazyCall<>(request.operation().isWrite(), parser(request, reader), () -> of(request, reader));
    }

    private static <T> Function<HttpCall.Answer, T> parser(KvRequest request, Function<HttpCall.Answer, T> reader) {
        return request.findsValue() ? reader : HttpCall.ok(request.operation().isWrite(), reader);
    }

    /**
     * Whether the body must be a JSON envelope. Bytes with a JSON content type cannot be sent raw, because a node reads
     * a JSON body as the envelope around a value. A context that is too long for a header also needs an envelope.
     */
    private static boolean needsEnvelope(Value value, Map<RequestField<?>, Object> options) {
        if (options.get(RequestFields.CONTEXT) instanceof String context && context.length() > MAX_CONTEXT_HEADER) {
            return true;
        }
        return value != null
                && (value.contentType() == null
                        ? Utf8.isValid(value.bytes())
                        : value.contentType().toLowerCase(Locale.ROOT).startsWith(JSON));
    }

    private static Buffer around(Value value, JsonObject options) {
        FastJson json = new FastJson(ENVELOPE + ValueJson.estimateSize(value));
        json.put('{');
        ValueJson.putInRequest(json, value, Requests.contentType(value));
        for (Map.Entry<String, Object> option : options) {
            json.putMember(option.getKey(), option.getValue());
        }
        json.put('}');
        return VertxNetty.wrap(json.bytes(), 0, json.length());
    }
}
