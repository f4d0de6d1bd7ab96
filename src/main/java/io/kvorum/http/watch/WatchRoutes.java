package io.kvorum.http.watch;

import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.ServedWatch;
import io.kvorum.gateway.WatchGateway;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.ApiHandler;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.RequestKeys;
import io.kvorum.http.keys.KeyOptions;
import io.kvorum.port.Scheduler;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.util.Locale;

/** Watches as server-sent events: {@code /kv?watch=true} and {@code /kv/:key?watch=true}. */
public final class WatchRoutes {
    private static final String LAST_EVENT_ID = "Last-Event-ID";

    /** A response header that makes nginx pass each event on at once, even if it is configured to buffer. */
    public static final String BUFFERING = "X-Accel-Buffering";

    private static final int UNAVAILABLE = 503;

    private final WatchGateway watches;
    private final RequestRules rules;
    private final UnsentEvents unsent;
    private final Scheduler scheduler;

    public WatchRoutes(WatchGateway watches, RequestRules rules, UnsentEvents unsent, Scheduler scheduler) {
        this.watches = watches;
        this.rules = rules;
        this.unsent = unsent;
        this.scheduler = scheduler;
    }

    /**
     * Creates a handler that watches a prefix if the query asks for a watch, and otherwise delegates to the other
     * handler.
     */
    public ApiHandler ofPrefixOr(ApiHandler other) {
        return exchange -> isWatch(exchange) ? watch(exchange, null) : other.handle(exchange);
    }

    /**
     * Creates a handler that watches the key in the path if the query asks for a watch, and otherwise delegates to the
     * other handler.
     */
    public ApiHandler ofKeyOr(ApiHandler other) {
        return exchange -> isWatch(exchange)
                ? watch(exchange, RequestKeys.decode(exchange.rawKey(), rules))
                : other.handle(exchange);
    }

    private static boolean isWatch(Exchange exchange) {
        return exchange.hasFlag(RequestFields.WATCH);
    }

    /**
     * Whether a refusal must be sent as a {@code stale} event, because an {@code EventSource} never retries after a
     * status of 503.
     */
    public static boolean isToldAsEvent(Exchange exchange, KvorumException refusal) {
        if (refusal.code().status() != UNAVAILABLE || !exchange.method().equals(HttpMethod.GET)) {
            return false;
        }
        String accept = exchange.headerList(HttpHeaders.ACCEPT);
        return accept != null && accept.toLowerCase(Locale.ROOT).contains(ServerSentEvents.TYPE) && isWatch(exchange);
    }

    private Future<Answer> watch(Exchange exchange, String key) {
        RequestOptions options = KeyOptions.of(Operation.WATCH).parseQuery(exchange, key);
        Accept.of(exchange).require(ServerSentEvents.TYPE);
        // An EventSource reconnects to its original URL, so the header is newer than the position in the query.
        String lastId = exchange.header(LAST_EVENT_ID);
        if (lastId != null && !lastId.isEmpty()) {
            options = options.with(RequestFields.SINCE, lastId);
        }
        ServedWatch watch = watches.open(exchange::withCurrentRights, key, options);
        exchange.beginFollowing();
        EventStream stream = new EventStream(exchange, watch, unsent, scheduler);
        return watch.started().map(started -> {
            if (exchange.method().equals(HttpMethod.HEAD)) {
                watch.close();
            }
            exchange.putHeader(BUFFERING, "no");
            return Answer.stream(ServerSentEvents.TYPE_IN_UTF8, ServerSentEvents.opening(), stream::next);
        });
    }
}
