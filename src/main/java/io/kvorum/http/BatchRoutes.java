package io.kvorum.http;

import io.kvorum.bus.BatchItem;
import io.kvorum.bus.KeyRequests;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.LimitsConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.server.ServerLoad;
import io.kvorum.json.ArrayItems;
import io.kvorum.json.LineItems;
import io.kvorum.port.Scheduler;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.version.ConflictPolicy;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpHeaders;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Many reads and writes in one request: {@code POST /kv}. */
final class BatchRoutes {
    private static final Map<Operation, KeyOptions> OPTIONS = Stream.of(
                    Operation.GET, Operation.PUT, Operation.DELETE, Operation.PATCH)
            .collect(Collectors.toUnmodifiableMap(Function.identity(), KeyOptions::new));

    private static final String WHAT = "The body";

    /** From a client that cannot know whether a proxy is on the way, and reads no answer before it has sent all. */
    private static final String BUFFER = "X-Kvorum-Buffer";

    /** So much is checked in one turn of the loop. */
    private static final int CHECKED_BYTES = 256 * 1024;

    private final KeyRequests requests;
    private final ServerLoad load;
    private final Scheduler scheduler;
    private final Turnstile large;
    private final ConflictPolicy conflicts;
    private final int maxBody;
    private final int maxLine;

    /** @param large lets large values pass, those of single requests too */
    BatchRoutes(KeyRequests requests, KvorumConfig config, ServerLoad load, Scheduler scheduler, Turnstile large) {
        LimitsConfig limits = config.limits();
        this.conflicts = config.conflicts();
        this.requests = requests;
        this.load = load;
        this.scheduler = scheduler;
        this.large = large;
        this.maxBody = limits.batchBytes();
        this.maxLine = limits.valueJsonBytes();
    }

    /** How the items stand in the body, and their answers in the answer. */
    private enum Form {
        ARRAY(MediaType.JSON_NAME),
        LINES(MediaType.NDJSON_NAME);

        private final String type;

        Form(String type) {
            this.type = type;
        }
    }

    Future<Answer> post(Exchange exchange) {
        requireNoCondition(exchange);
        Function<Operation, RequestOptions> others = inQuery(exchange);
        String header = exchange.header(HttpHeaders.CONTENT_TYPE);
        MediaType type = MediaType.parse(header).requireUtf8();
        Accept accept = Accept.of(exchange);
        exchange.requireBody();
        if (type.name().equals(MediaType.NDJSON_NAME)) {
            BatchAnswer answer = answer(exchange, others, accept, Form.LINES);
            return isReadFirst(exchange)
                    ? exchange.body(maxBody)
                            .compose(body -> answer.run(new GivenItems(lines(JsonBodies.withoutMark(body)))))
                    : answer.run(new BatchLines(exchange.lines(maxLine, answer::goOn)));
        }
        boolean unsaid = header == null || type.name().equals(MediaType.FORM_NAME);
        if (!unsaid && !type.isJson()) {
            throw JsonBodies.unsupported(exchange, MediaType.JSON_NAME + " or " + MediaType.NDJSON_NAME, type);
        }
        return exchange.body(maxBody).compose(sent -> {
            byte[] body = JsonBodies.withoutMark(sent);
            Form form = unsaid ? looked(body) : Form.ARRAY;
            BatchAnswer answer = answer(exchange, others, accept, form);
            return form == Form.LINES
                    ? answer.run(new GivenItems(lines(body)))
                    : checked(new ArrayItems(WHAT, body))
                            .compose(items -> answer.run(new GivenItems(() -> array(items))));
        });
    }

    /** Whether all lines are read before the first is answered. nginx sends no more of a body once the answer has begun. */
    private boolean isReadFirst(Exchange exchange) {
        String length = exchange.header(HttpHeaders.CONTENT_LENGTH);
        return length != null
                && (exchange.isProxied() || "true".equals(exchange.header(BUFFER)))
                && Long.parseLong(length.strip()) <= maxBody;
    }

    /** If the header were ignored, the items would replace what the client meant to protect. */
    private static void requireNoCondition(Exchange exchange) {
        for (RequestField<?> condition : RequestFields.CONDITIONS) {
            if (exchange.header(condition.header()) != null) {
                throw new KvorumException(
                        FailureCode.INVALID_REQUEST,
                        "A batch has no condition as a whole, found the header " + condition.header()
                                + "; give each item its own \"" + condition.name() + "\"");
            }
        }
    }

    private BatchAnswer answer(
            Exchange exchange, Function<Operation, RequestOptions> others, Accept accept, Form form) {
        accept.require(form.type);
        KeyRequests allowed = requests.checkedBy((operation, key, options) -> exchange.checkAgain(caller -> {
            caller.require(operation, key);
            caller.requireSight(key, options, conflicts);
        }));
        BatchAnswer answer = new BatchAnswer(
                allowed, others, exchange.requestId(), form.type, form == Form.ARRAY, load, scheduler, large);
        exchange.whenGone(answer::stop);
        return answer;
    }

    /** What holds for all items that do not say otherwise. */
    private static Function<Operation, RequestOptions> inQuery(Exchange exchange) {
        Map<Operation, RequestOptions> options = new EnumMap<>(Operation.class);
        OPTIONS.forEach((operation, places) -> options.put(operation, places.inQuery(exchange, null)));
        return options::get;
    }

    /** What the body is when nobody says it, or {@code curl -d} calls it a form. */
    private static Form looked(byte[] body) {
        int at = 0;
        while (at < body.length && Character.isWhitespace(body[at])) {
            at++;
        }
        return at < body.length && body[at] == '{' ? Form.LINES : Form.ARRAY;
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

    /** Items of a body that is there. */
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
