package io.kvorum.http.keys;

import io.kvorum.gateway.Gateway;
import io.kvorum.gateway.ListWalk;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.http.exchange.QueryParameters;
import io.kvorum.request.BackupPageJson;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListJson;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.vertx.core.Future;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.Stream;

/** The routes that list keys: {@code GET /kv} and {@code POST /backup/page}. */
public final class ListRoutes {
    /** A response header that tells a backup that the list does not cover all keys. */
    private static final String PARTIAL = "X-Kvorum-Partial";

    private static final String BOTH = MediaType.JSON_NAME + ", " + MediaType.NDJSON_NAME;

    private static final List<String> BACKUP_PARAMETERS = Stream.of(
                    RequestFields.R,
                    RequestFields.TIMEOUT,
                    RequestFields.PREFIX,
                    RequestFields.AFTER,
                    RequestFields.LIMIT,
                    RequestFields.PARTIAL)
            .map(RequestField::name)
            .toList();

    private final Gateway gateway;

    public ListRoutes(Gateway gateway) {
        this.gateway = gateway;
    }

    /** Responds with one page as a JSON object, or with a stream of lines if the client prefers NDJSON. */
    public Future<Answer> list(Exchange exchange) {
        RequestOptions options = KeyOptions.of(Operation.LIST).parseQuery(exchange, null);
        Accept accept = Accept.of(exchange);
        float lines = accept.quality(MediaType.NDJSON_NAME);
        float json = accept.quality(MediaType.JSON_NAME);
        if (lines <= 0 && json <= 0) {
            throw Accept.notAcceptable(BOTH);
        }
        boolean isStream = lines > json;
        ListWalk walk = walk(exchange, options);
        return isStream && !options.isTrue(RequestFields.COUNT)
                ? new Lines(exchange, walk, options.get(RequestFields.LIMIT)).answer()
                : walk.answer(() -> continueCount(exchange, walk))
                        .map(body -> Answer.of(200, isStream ? MediaType.NDJSON_IN_UTF8 : MediaType.JSON_NAME, body));
    }

    private static void continueCount(Exchange exchange, ListWalk walk) {
        exchange.withCurrentRights(walk::readableBy);
        exchange.keepOpen();
    }

    /** Responds with one page of keys, and with those of their values that the caller does not have yet. */
    public Future<Answer> backupPage(Exchange exchange) {
        QueryParameters unused = exchange.parameters(BACKUP_PARAMETERS);
        RequestOptions options = KeyOptions.of(Operation.LIST).parseQuery(exchange, null);
        Accept.of(exchange).require(MediaType.NDJSON_NAME);
        ListWalk walk = walk(exchange, options.with(RequestFields.VALUES, true));
        exchange.requireBody();
        return exchange.body(BackupPageJson.MAX_REQUEST_BYTES)
                .compose(body -> exchange.withCurrentRights(walk::readableBy).backupPage(BackupPageJson.request(body)))
                .map(lines -> Answer.of(200, MediaType.NDJSON_IN_UTF8, lines));
    }

    private ListWalk walk(Exchange exchange, RequestOptions options) {
        ListWalk walk = gateway.list(exchange.caller(), options);
        if (walk.isPartial()) {
            exchange.putHeader(PARTIAL, "true");
        }
        return walk;
    }

    /** A list in NDJSON, produced while it is sent. */
    private static final class Lines {
        private static final int PAGE_KEYS = 1_000;

        private final Exchange exchange;
        private final ListWalk walk;
        private long left;
        private boolean isMarked;

        /** @param limit the maximum number of keys; null for all */
        Lines(Exchange exchange, ListWalk walk, Long limit) {
            this.exchange = exchange;
            this.walk = walk;
            this.left = limit == null ? Long.MAX_VALUE : limit;
        }

        /** Reads the first page before responding, so that a list that cannot start gets the status of its failure. */
        Future<Answer> answer() {
            return next().map(first -> Answer.stream(MediaType.NDJSON_IN_UTF8, first, this::nextIfAllowed));
        }

        /** A slow reader can keep the list open for long after its account has changed. */
        private Future<byte[]> nextIfAllowed() {
            return Future.succeededFuture().compose(now -> {
                exchange.withCurrentRights(walk::readableBy);
                return next();
            });
        }

        private Future<byte[]> next() {
            return left == 0
                    ? Future.succeededFuture()
                    : walk.next((int) Math.min(left, PAGE_KEYS)).map(page -> page == null ? null : lines(page));
        }

        private byte[] lines(ListAnswer page) {
            left -= page.entries().size();
            ByteArrayOutputStream lines = new ByteArrayOutputStream();
            if (page.incomplete() && !isMarked) {
                isMarked = true;
                lines.writeBytes(ListJson.incompleteLine());
            }
            page.entries().forEach(entry -> lines.writeBytes(ListJson.line(entry)));
            return lines.toByteArray();
        }
    }
}
