package io.kvorum.http.keys;

import io.kvorum.config.LimitsConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.Admission;
import io.kvorum.gateway.Gateway;
import io.kvorum.gateway.QueueGateway;
import io.kvorum.gateway.WaitingRead;
import io.kvorum.gateway.WatchGateway;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.JsonBodies;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.http.exchange.RequestKeys;
import io.kvorum.json.JsonFields;
import io.kvorum.request.Abandonment;
import io.kvorum.request.Addition;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.DetachedForm;
import io.kvorum.request.ETags;
import io.kvorum.request.Operation;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Expiry;
import io.kvorum.version.ExpiryText;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import java.util.List;

/** The routes that read and write a single key: {@code /kv/:key}. */
public final class KeyRoutes {
    private static final CharSequence CONTEXT = HttpHeaders.createOptimized(RequestFields.CONTEXT.header());
    private static final CharSequence EXPIRES = HttpHeaders.createOptimized(RequestFields.EXPIRES.header());

    private static final CharSequence CONTENT_RANGE = HttpHeaders.createOptimized("Content-Range");

    private static final CharSequence NOSNIFF = HttpHeaders.createOptimized("nosniff");
    private static final CharSequence CONTENT_TYPE_OPTIONS = HttpHeaders.createOptimized("X-Content-Type-Options");

    /**
     * Sandboxes raw values. A stored page has the same origin as the API, so its scripts could otherwise read and write
     * all keys.
     */
    private static final CharSequence SANDBOX = HttpHeaders.createOptimized("sandbox");

    private static final CharSequence SECURITY_POLICY = HttpHeaders.createOptimized("Content-Security-Policy");

    private final Gateway gateway;
    private final WatchGateway watches;
    private final QueueGateway queues;
    private final Admission admission;
    private final RequestRules rules;
    /** The limit on a body that is the value itself. */
    private final int maxValueBytes;

    /** The limit on a JSON body, in which the value may be escaped or in base64. */
    private final int maxJsonBytes;

    /** A longer context is sent only in the body. */
    private final int maxContextHeader;

    public KeyRoutes(
            Gateway gateway,
            WatchGateway watches,
            QueueGateway queues,
            Admission admission,
            RequestRules rules,
            LimitsConfig limits) {
        this.gateway = gateway;
        this.watches = watches;
        this.queues = queues;
        this.admission = admission;
        this.rules = rules;
        this.maxValueBytes = limits.valueBytes();
        this.maxJsonBytes = limits.valueJsonBytes();
        this.maxContextHeader = limits.headerBytes() / 2;
    }

    /** The parsed request line of a request on a key. */
    private record Target(Operation operation, String key, RequestOptions options, long timeoutMillis) {
        /** All options of the request, including those in its headers and body. */
        RequestOptions options(Exchange exchange, JsonFields body) {
            return KeyOptions.of(operation).parseAll(options, exchange, body, key);
        }
    }

    private Target parseTarget(Operation operation, Exchange exchange) {
        String key = RequestKeys.decode(exchange.rawKey(), rules);
        Gateway.authorize(exchange.caller(), operation, key);
        RequestOptions options = KeyOptions.of(operation).parseQuery(exchange, key);
        return new Target(operation, key, options, rules.timeoutMillis(options.get(RequestFields.TIMEOUT)));
    }

    public Future<Answer> get(Exchange exchange) {
        Target target = parseTarget(Operation.GET, exchange);
        Accept accept = Accept.of(exchange);
        if (target.options().get(RequestFields.WAIT) != null) {
            return longPoll(exchange, target, accept);
        }
        long deadline = exchange.deadlineNanos(target.timeoutMillis());
        ReadRequest request = new ReadRequest(target.key(), target.options(), deadline, exchange.newWaits());
        long busTimeoutMillis = RequestRules.busTimeoutMillis(target.timeoutMillis());
        return gateway.get(
                exchange.caller(),
                request,
                busTimeoutMillis,
                answer -> Future.succeededFuture(toReadResponse(exchange, target, accept, answer)));
    }

    /**
     * Serves a long poll. Unlike a read that does not wait, it refuses a malformed {@code If-None-Match}, and lets
     * {@code *} match any value.
     */
    private Future<Answer> longPoll(Exchange exchange, Target target, Accept accept) {
        RequestOptions options = target.options(exchange, null);
        WaitingRead read = watches.read(
                exchange::withCurrentRights, target.key(), options, target.timeoutMillis(), exchange::beginFollowing);
        exchange.onDisconnect(read::cancel);
        boolean matchesAny = ETags.ANY.equals(options.get(RequestFields.IF_NONE_MATCH));
        return read.answer().map(answer -> {
            Answer response = toReadResponse(exchange, target, accept, answer);
            return matchesAny ? Answer.notModified() : response;
        });
    }

    private Answer toReadResponse(Exchange exchange, Target target, Accept accept, ReadAnswer answer) {
        String context = answer.versioned().wasWritten()
                ? encodeAndPutContext(exchange, answer.key(), answer.versioned())
                : null;
        Sibling only = AnswerJson.onlyValue(answer.versioned());
        if (only == null) {
            if (!AnswerJson.isFound(answer)) {
                throw AnswerJson.notFound(answer, context);
            }
            return Answer.json(300, AnswerJson.found(answer, context));
        }
        if (only.expiresMillis() != Expiry.NEVER_MILLIS) {
            exchange.putHeader(EXPIRES, ExpiryText.moment(only.expiresMillis()));
        }
        String rawType = target.options().isTrue(RequestFields.RAW)
                ? RawForm.type(only.value())
                : accept.listsDetached() ? null : RawForm.negotiateTypeOrNull(accept, only.value());
        String etag = ETags.of(only);
        ETagHeaders.put(exchange, etag);
        if (ETagHeaders.matchesIfNoneMatch(exchange, etag)) {
            return Answer.notModified();
        }
        byte[] value = only.value().bytes();
        if (rawType != null) {
            return sandboxed(exchange, rawType, List.of(value));
        }
        if (value.length >= DetachedForm.MIN_BYTES && accept.listsDetached()) {
            return sandboxed(exchange, DetachedForm.TYPE, List.of(AnswerJson.foundDetached(answer, context), value));
        }
        return Answer.json(AnswerJson.found(answer, context));
    }

    /** Builds a response that contains a value's bytes exactly as they were stored. */
    private static Answer sandboxed(Exchange exchange, String type, List<byte[]> parts) {
        exchange.putHeader(CONTENT_TYPE_OPTIONS, NOSNIFF);
        exchange.putHeader(SECURITY_POLICY, SANDBOX);
        return new Answer(200, type, parts);
    }

    /** Refuses a partial PUT, whose part would otherwise replace the whole value (RFC 9110, section 14.5). */
    private static void requireNoContentRange(Exchange exchange) {
        if (exchange.header(CONTENT_RANGE) != null) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "Content-Range is not supported, because a PUT replaces the whole value; send the complete value without that header");
        }
    }

    public Future<Answer> put(Exchange exchange) {
        Target target = parseTarget(Operation.PUT, exchange);
        requireNoContentRange(exchange);
        String header = exchange.header(HttpHeaders.CONTENT_TYPE);
        MediaType type = MediaType.parse(header);
        Accept accept = Accept.of(exchange);
        accept.require(MediaType.JSON_NAME);
        exchange.requireBody();
        Envelope envelope = header == null ? Envelope.ASSUMED : Envelope.classify(type, accept);
        return exchange.body(envelope == Envelope.NONE ? maxValueBytes : maxJsonBytes)
                .compose(body -> admission.throttle(
                        body.length,
                        target.timeoutMillis(),
                        () -> write(exchange, target, parsePutBody(target, envelope, header, body))));
    }

    private Answer toWriteResponse(Exchange exchange, Operation operation, RequestOptions options, WriteAnswer answer) {
        if (options.contains(RequestFields.RATE)) {
            return Answer.json(
                    AnswerJson.admitted(answer, encodeAndPutContext(exchange, answer.key(), answer.versioned())));
        }
        boolean returnsValue = WriteRequest.returnsValue(options);
        if (operation == Operation.DELETE) {
            String context = encodeAndPutContext(exchange, answer.key(), answer.versioned());
            return Answer.json(returnsValue ? AnswerJson.taken(answer, context) : AnswerJson.deleted(answer, context));
        }
        ETagHeaders.put(exchange, AnswerJson.etagOrNull(answer.versioned()));
        return Answer.json(AnswerJson.written(
                answer, encodeAndPutContext(exchange, answer.key(), answer.versioned()), returnsValue));
    }

    private WriteBody parsePutBody(Target target, Envelope envelope, String type, byte[] body) {
        if (envelope == Envelope.NONE) {
            return new WriteBody(new Value(body, type), null);
        }
        try {
            byte[] json = JsonBodies.stripBom(body);
            return target.options().isTrue(RequestFields.RAW) ? WriteBody.raw(json, rules) : WriteBody.put(json, rules);
        } catch (KvorumException refusal) {
            throw envelope.withAdvice(refusal, body, target.options().isTrue(RequestFields.RAW));
        }
    }

    /** Serves any write other than a put. The body, if there is one, holds only options. */
    public Future<Answer> writeWithoutValue(Operation operation, Exchange exchange) {
        Target target = parseTarget(operation, exchange);
        Accept.of(exchange).require(MediaType.JSON_NAME);
        // Use the same limit as a put, because a context that fits in a put must fit here too.
        return exchange.body(maxJsonBytes)
                .compose(body -> admission.throttle(
                        body.length,
                        target.timeoutMillis(),
                        () -> write(exchange, target, parseOptionsBody(operation, exchange, body))));
    }

    private static WriteBody parseOptionsBody(Operation operation, Exchange exchange, byte[] body) {
        if (body.length == 0) {
            return WriteBody.withoutValue(operation, body);
        }
        // As with a put, curl -d labels the body as a form.
        boolean form = MediaType.parse(exchange.header(HttpHeaders.CONTENT_TYPE))
                .name()
                .equals(MediaType.FORM_NAME);
        if (!form) {
            JsonBodies.requireJson(exchange);
        }
        try {
            return WriteBody.withoutValue(operation, JsonBodies.stripBom(body));
        } catch (KvorumException refusal) {
            if (form) {
                JsonBodies.requireJson(exchange);
            }
            throw refusal;
        }
    }

    private Future<Answer> write(Exchange exchange, Target target, WriteBody body) {
        long deadline = exchange.deadlineNanos(target.timeoutMillis());
        RequestOptions options = target.options(exchange, body.fields());
        IdempotencyKey.requireIdIfSent(exchange, options);
        Abandonment abandonment = exchange.abandonment(target.timeoutMillis());
        Future<WriteAnswer> answer = options.contains(RequestFields.QUEUE)
                ? queues.insert(
                        gateway.queuedInsert(
                                exchange.caller(),
                                target.key(),
                                body.value(),
                                options,
                                target.timeoutMillis(),
                                abandonment),
                        exchange::beginWaiting)
                : gateway.write(
                        exchange.caller(),
                        target.operation(),
                        target.key(),
                        body.value(),
                        options,
                        deadline,
                        exchange.busTimeoutMillis(deadline),
                        abandonment,
                        exchange.newWaits());
        return (WriteRequest.needsPaxos(options)
                        ? answer.andThen(done -> addCurrentVersionHeaders(exchange, done.cause()))
                        : answer)
                .map(written -> toWriteResponse(exchange, target.operation(), options, written));
    }

    /** Adds the headers that a read would have had to the response for a failed condition. */
    private void addCurrentVersionHeaders(Exchange exchange, Throwable failureOrNull) {
        if (failureOrNull instanceof KvorumException failed && failed.code() == FailureCode.PRECONDITION_FAILED) {
            if (failed.facts().get("etag") instanceof String etag) {
                ETagHeaders.put(exchange, etag);
            }
            if (failed.facts().get("context") instanceof String context) {
                putContext(exchange, context);
            }
            if (failed.facts().get(Addition.RETRY_AFTER) instanceof Number seconds) {
                exchange.putHeader(HttpHeaders.RETRY_AFTER, seconds.toString());
            }
        }
    }

    /** Encodes the context for a response body, and also sets it as a header. */
    private String encodeAndPutContext(Exchange exchange, String key, Versioned versioned) {
        String context = ContextToken.of(versioned).encode(key);
        putContext(exchange, context);
        return context;
    }

    /** Sets the context header, unless the context is so long that clients might refuse the headers. */
    private void putContext(Exchange exchange, String context) {
        if (context.length() <= maxContextHeader) {
            exchange.putHeader(CONTEXT, context);
        }
    }
}
