package io.kvorum.http.batch;

import io.kvorum.access.Caller;
import io.kvorum.config.LimitsConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.BatchItem;
import io.kvorum.gateway.Gateway;
import io.kvorum.gateway.ItemOutcome;
import io.kvorum.gateway.QueueGateway;
import io.kvorum.gateway.Sender;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.JsonBodies;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.http.keys.IdempotencyKey;
import io.kvorum.http.keys.KeyOptions;
import io.kvorum.http.watch.WatchRoutes;
import io.kvorum.json.ArrayItems;
import io.kvorum.json.LineItems;
import io.kvorum.port.Scheduler;
import io.kvorum.request.Abandonment;
import io.kvorum.request.DetachedForm;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.Waits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpHeaders;
import java.util.function.Function;
import java.util.function.Supplier;

/** The batch route, {@code POST /kv}, which runs many reads and writes in one request. */
public final class BatchRoutes {
    private static final String WHAT = "The body";

    /**
     * A header that asks the node to read the whole body first. A client sends it if a proxy may be in the way and it
     * reads no result before it has sent all items.
     */
    private static final String BUFFER = "X-Kvorum-Buffer";

    /**
     * A header whose value {@code any} allows results in any order. A client sends it if its items are unrelated calls.
     */
    private static final String ORDER = "X-Kvorum-Order";

    /** A header that lets the node delay the batch in favour of other writes. Restores and imports send it. */
    private static final String BACKGROUND = "X-Kvorum-Background";

    /** The number of bytes of a JSON array that are validated in one turn of the event loop. */
    private static final int CHECKED_BYTES = 256 * 1024;

    private final Gateway gateway;
    private final QueuedBatch queued;
    private final Scheduler scheduler;
    private final int maxBody;
    private final int maxLine;

    public BatchRoutes(Gateway gateway, QueueGateway queues, LimitsConfig limits, Scheduler scheduler) {
        this.gateway = gateway;
        this.queued = new QueuedBatch(gateway, queues);
        this.scheduler = scheduler;
        this.maxBody = limits.batchBytes();
        this.maxLine = limits.valueJsonBytes();
    }

    public Future<Answer> post(Exchange exchange) {
        requireNoCondition(exchange);
        Function<Operation, RequestOptions> others = inQuery(exchange);
        String header = exchange.header(HttpHeaders.CONTENT_TYPE);
        MediaType type = MediaType.parse(header).requireUtf8();
        Accept accept = Accept.of(exchange);
        exchange.requireBody();
        boolean isLines = type.name().equals(MediaType.NDJSON_NAME);
        boolean waits = exchange.header(RequestFields.QUEUE.header()) != null;
        if (isLines && !waits) {
            BatchAnswer answer = answer(exchange, others, accept, MediaType.NDJSON_NAME);
            return isReadFirst(exchange)
                    ? exchange.body(maxBody)
                            .compose(body -> answer.run(new GivenItems(lines(JsonBodies.stripBom(body)))))
                    : answer.run(new BatchLines(exchange.lines(maxLine, answer::advance)));
        }
        boolean unsaid = header == null || type.name().equals(MediaType.FORM_NAME);
        if (!unsaid && !isLines && !type.isJson()) {
            throw JsonBodies.unsupported(exchange, MediaType.JSON_NAME + " or " + MediaType.NDJSON_NAME, type);
        }
        return exchange.body(maxBody).compose(sent -> {
            byte[] body = JsonBodies.stripBom(sent);
            String form = isLines ? MediaType.NDJSON_NAME : unsaid ? looked(body) : MediaType.JSON_NAME;
            if (waits) {
                accept.require(form);
                return items(body, form)
                        .compose(items -> queued.run(exchange, items, others, form, allowsAnyOrder(exchange)));
            }
            BatchAnswer answer = answer(exchange, others, accept, form);
            return items(body, form).compose(items -> answer.run(new GivenItems(items)));
        });
    }

    private Future<Supplier<BatchItem>> items(byte[] body, String form) {
        return form.equals(MediaType.NDJSON_NAME)
                ? Future.succeededFuture(lines(body))
                : checked(new ArrayItems(WHAT, body)).map(items -> () -> array(items));
    }

    /** Numbered results promise the client that no result waits for a slower one, which holds only if the response can be streamed. */
    private static boolean allowsAnyOrder(Exchange exchange) {
        return "any".equals(exchange.header(ORDER)) && exchange.streamsResponses();
    }

    /**
     * Whether to read all lines before responding to the first. nginx stops sending a request body once the response
     * has begun.
     */
    private boolean isReadFirst(Exchange exchange) {
        String length = exchange.header(HttpHeaders.CONTENT_LENGTH);
        return length != null
                && (exchange.isProxied() || Boolean.parseBoolean(exchange.header(BUFFER)))
                && Long.parseLong(length.strip()) <= maxBody;
    }

    /**
     * Refuses conditional headers. If they were ignored, the items would overwrite what the client meant to protect.
     */
    private static void requireNoCondition(Exchange exchange) {
        for (RequestField<?> condition : RequestFields.CONDITIONS) {
            if (exchange.header(condition.header()) != null) {
                throw new KvorumException(
                        FailureCode.INVALID_REQUEST,
                        "The " + condition.header() + " header is not supported on a batch. Set \"" + condition.name()
                                + "\" on each item instead");
            }
        }
    }

    /** @param form the media type of the items, and also of their results */
    private BatchAnswer answer(
            Exchange exchange, Function<Operation, RequestOptions> others, Accept accept, String form) {
        accept.require(form);
        String type = form.equals(MediaType.NDJSON_NAME) && accept.listsDetached() ? DetachedForm.TYPE : form;
        BatchAnswer answer = new BatchAnswer(
                transport -> gateway.batch(new HttpSender(exchange), others, exchange.requestId(), transport),
                type,
                gateway.bodies(),
                scheduler);
        if (allowsAnyOrder(exchange)) {
            answer.answerInAnyOrder();
            exchange.putHeader(WatchRoutes.BUFFERING, "no");
        }
        if (Boolean.parseBoolean(exchange.header(BACKGROUND))) {
            answer.runInBackground(gateway.awaitCompaction());
        }
        exchange.onDisconnect(answer::stop);
        return answer;
    }

    /** The options in the query, which are the defaults for all items. */
    private static Function<Operation, RequestOptions> inQuery(Exchange exchange) {
        return Operation.table(
                Operation::isSingleKey, operation -> KeyOptions.of(operation).parseQuery(exchange, null))::get;
    }

    /** Guesses the media type of a body that has none, or that {@code curl -d} labels as a form. */
    private static String looked(byte[] body) {
        int at = 0;
        while (at < body.length && Character.isWhitespace(body[at])) {
            at++;
        }
        return at < body.length && body[at] == '{' ? MediaType.NDJSON_NAME : MediaType.JSON_NAME;
    }

    private Future<ArrayItems> checked(ArrayItems items) {
        if (items.check(CHECKED_BYTES)) {
            return Future.succeededFuture(items);
        }
        Promise<Void> later = Promise.promise();
        scheduler.soon(later::complete);
        return later.future().compose(now -> checked(items));
    }

    private static BatchItem array(ArrayItems items) {
        byte[] item = items.take();
        return item == null ? null : BatchItem.of(item);
    }

    private Supplier<BatchItem> lines(byte[] body) {
        LineItems lines = new LineItems(maxLine);
        lines.add(body);
        lines.end();
        return () -> {
            try {
                byte[] line = lines.next();
                return line == null ? null : BatchItem.ofLine(line, lines.number());
            } catch (KvorumException tooLong) {
                return BatchItem.refused(tooLong, lines.number());
            }
        };
    }

    record HttpSender(Exchange exchange) implements Sender {
        @Override
        public <T> T asCaller(Function<Caller, T> part) {
            return exchange.withCurrentRights(part);
        }

        @Override
        public void checkItem(RequestOptions options) {
            IdempotencyKey.requireIdIfSent(exchange, options);
        }

        @Override
        public Abandonment abandonment(long timeoutMillis) {
            return exchange.abandonment(timeoutMillis);
        }

        @Override
        public Waits waits() {
            return exchange.newWaits();
        }

        @Override
        public void itemEnded(ItemOutcome outcome) {
            exchange.recordItem(outcome);
        }
    }

    /** A source of items from a body that has been read completely. */
    private static final class GivenItems implements BatchSource {
        private final Supplier<BatchItem> items;
        private boolean over;

        GivenItems(Supplier<BatchItem> items) {
            this.items = items;
        }

        @Override
        public BatchItem next() {
            BatchItem item = over ? null : items.get();
            over = item == null;
            return item;
        }

        @Override
        public boolean isOver() {
            return over;
        }
    }
}
