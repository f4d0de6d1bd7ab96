package io.kvorum.client;

import io.kvorum.failure.FailureCode;
import io.kvorum.json.JsonBytes;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** {@link KvClient} over HTTP: says what each operation looks like as a request; {@link HttpExchange} does the rest. */
final class HttpKvClient implements KvClient {
    private static final String KEYS = "/kv/";
    private static final String JSON = "application/json";
    private static final String LINES = "application/x-ndjson";
    private static final String CONTEXT_HEADER = "X-Kvorum-Context";
    /** A node takes 16 KiB of headers in all; a longer context goes into the body. */
    private static final int MAX_CONTEXT_HEADER = 8 * 1024;

    private final HttpTransport transport;

    HttpKvClient(HttpTransport transport) {
        this.transport = transport;
    }

    @Override
    public Future<GetResult> get(String key, GetOptions options) {
        return Requests.guarded(() -> transport.send(
                HttpCall.ofKey(
                        HttpMethod.GET,
                        KEYS,
                        key,
                        options.r() == null ? Map.of() : Map.of("r", options.r().text()),
                        Map.of("Accept", JSON),
                        null,
                        answer -> readAnswer(key, answer)),
                options.timeout()));
    }

    private static GetResult readAnswer(String key, HttpCall.Answer answer) {
        if (answer.status() == 200 || answer.status() == 300) {
            return Answers.get(answer.about(key, answer.tagged(), false), Documents.spelt(answer.body()));
        }
        JsonObject problem = answer.problem();
        if (FailureCode.NOT_FOUND.code().equals(problem.getValue("code"))) {
            return Answers.absent(key, problem);
        }
        throw answer.failure(false);
    }

    @Override
    public Future<PutResult> put(String key, Value value, PutOptions options) {
        return Requests.guarded(() -> {
            Requests.checkContext(options.context());
            Map<String, String> query = query(options);
            Map<String, String> headers = headers(options.ifMatch(), options.ifNoneMatch());
            Buffer body = goesAsJson(value, options.context())
                    ? jsonBody(value, options.context(), headers)
                    : rawBody(value, options.context(), headers);
            return transport.send(
                    HttpCall.ofKey(HttpMethod.PUT, KEYS, key, query, headers, body, answer -> written(key, answer)),
                    options.timeout());
        });
    }

    /** The headers of a write with these conditions, each of which may be null. */
    private static Map<String, String> headers(String ifMatch, String ifNoneMatch) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Accept", JSON);
        if (ifMatch != null) {
            headers.put("If-Match", ifMatch);
        }
        if (ifNoneMatch != null) {
            headers.put("If-None-Match", ifNoneMatch);
        }
        return headers;
    }

    private static Map<String, String> query(PutOptions options) {
        Map<String, String> query = new LinkedHashMap<>();
        if (options.w() != null) {
            query.put("w", options.w().text());
        }
        if (options.returnBody()) {
            query.put("returnBody", "true");
        }
        if (options.ttl() != null) {
            query.put("ttl", options.ttlText());
        }
        if (options.expires() != null) {
            query.put("expires", options.expires().toString());
        }
        return query;
    }

    @Override
    public Future<PutResult> expire(String key, PutOptions options) {
        return Requests.guarded(() -> {
            Map<String, String> query = query(options);
            if (options.ttl() == null && options.expires() == null) {
                query.put("ttl", "none");
            }
            return transport.send(
                    HttpCall.ofKey(
                            HttpMethod.PATCH,
                            KEYS,
                            key,
                            query,
                            headers(options.ifMatch(), options.ifNoneMatch()),
                            null,
                            answer -> written(key, answer)),
                    options.timeout());
        });
    }

    /**
     * Bytes of type JSON cannot go raw: a JSON body is the envelope around a value, not the value. And only an envelope has room
     * for a long context.
     */
    private static boolean goesAsJson(Value value, String context) {
        String type = value.contentType();
        return tooLongForHeader(context)
                || (type == null
                        ? value.asText() != null
                        : type.toLowerCase(Locale.ROOT).startsWith(JSON));
    }

    private static Buffer jsonBody(Value value, String context, Map<String, String> headers) {
        headers.put("Content-Type", JSON);
        if (value.isJson()) {
            return Buffer.buffer(JsonBytes.object(value.bytes().length, json -> {
                json.writeFieldName("value");
                json.writeRawValue(value.asText());
                if (context != null) {
                    json.writeStringField("context", context);
                }
            }));
        }
        JsonObject body = Requests.value(value);
        if (context != null) {
            body.put("context", context);
        }
        return body.toBuffer();
    }

    private static Buffer rawBody(Value value, String context, Map<String, String> headers) {
        headers.put("Content-Type", Requests.contentType(value));
        if (context != null) {
            headers.put(CONTEXT_HEADER, context);
        }
        return Buffer.buffer(value.bytes());
    }

    @Override
    public Future<DeleteResult> delete(String key, DeleteOptions options) {
        return Requests.guarded(() -> {
            Requests.checkContext(options.context());
            Map<String, String> headers = headers(options.ifMatch(), null);
            Buffer body = null;
            if (tooLongForHeader(options.context())) {
                headers.put("Content-Type", JSON);
                body = new JsonObject().put("context", options.context()).toBuffer();
            } else if (options.context() != null) {
                headers.put(CONTEXT_HEADER, options.context());
            }
            return transport.send(
                    HttpCall.ofKey(
                            HttpMethod.DELETE,
                            KEYS,
                            key,
                            options.w() == null
                                    ? Map.of()
                                    : Map.of("w", options.w().text()),
                            headers,
                            body,
                            answer -> Answers.delete(success(key, answer))),
                    options.timeout());
        });
    }

    @Override
    public Future<Value> update(String key, UnaryOperator<Value> change, PutOptions options) {
        return new Update(this, transport.options().timeout(), key, change, options).run();
    }

    @Override
    public Future<List<BatchOutcome>> batch(List<BatchRequest> requests) {
        return new Batches(this::send, this, transport.options().timeout(), requests).run();
    }

    private Future<List<JsonObject>> send(List<JsonObject> items, Duration timeout, boolean write) {
        Buffer body = Buffer.buffer();
        items.forEach(item -> body.appendBuffer(item.toBuffer()).appendByte((byte) '\n'));
        return transport.send(
                HttpCall.ofBatch(LINES, body, write, answer -> {
                    if (answer.status() != 200) {
                        throw answer.failure(write);
                    }
                    return Batches.requireAll(answer.lines(), items);
                }),
                timeout);
    }

    @Override
    public Future<KeyPage> list(ListOptions options) {
        return list(options, transport.options().timeout());
    }

    private Future<KeyPage> list(ListOptions options, Duration otherwise) {
        return Requests.guarded(() -> {
            Map<String, String> query = new LinkedHashMap<>();
            query.put("prefix", Keys.encodeAny(options.prefix()));
            if (options.after() != null) {
                query.put("after", Keys.encodeAny(options.after()));
            }
            if (options.limit() > 0) {
                query.put("limit", Integer.toString(options.limit()));
            }
            if (options.values()) {
                query.put("values", "true");
            }
            Duration patience = options.timeout() != null ? options.timeout() : otherwise;
            return Insistence.ask(
                    transport.vertx(), patience, left -> ask(query, options.timeout(), left, HttpKvClient::page));
        });
    }

    private static KeyPage page(HttpCall.Answer answer) {
        KeyPage page = Answers.page(answer.json(), Documents.spelt(answer.body()));
        return new KeyPage(page.entries(), page.next(), answer.partial());
    }

    @Override
    public KeyStream stream(ListOptions options) {
        Duration patience = KeyStream.patience(transport.options().timeout());
        return new KeyStream(transport.vertx(), page -> list(page, patience), options);
    }

    @Override
    public Future<Long> count(String prefix) {
        // A node that is silent is known by the short question, which waits for less.
        return list(ListOptions.of(prefix).limit(1))
                .compose(first -> ask(
                        Map.of("prefix", Keys.encodeAny(prefix), "count", "true"),
                        null,
                        Insistence.COUNTING,
                        answer -> Answers.count(answer.json())));
    }

    private <T> Future<T> ask(
            Map<String, String> query, Duration timeout, Duration patience, Function<HttpCall.Answer, T> parser) {
        return transport.send(
                new HttpCall<>(HttpMethod.GET, "/kv", query, Map.of("Accept", JSON), null, false, answer -> {
                    if (answer.status() != 200) {
                        throw answer.failure(false);
                    }
                    return parser.apply(answer);
                }),
                timeout,
                patience);
    }

    private static boolean tooLongForHeader(String context) {
        return context != null && context.length() > MAX_CONTEXT_HEADER;
    }

    private static PutResult written(String key, HttpCall.Answer answer) {
        return Answers.put(success(key, answer), Documents.spelt(answer.body()));
    }

    private static JsonObject success(String key, HttpCall.Answer answer) {
        if (answer.status() != 200) {
            throw answer.failure(true);
        }
        return answer.about(key, answer.tagged(), true);
    }

    @Override
    public Future<Void> close() {
        return transport.close();
    }
}
