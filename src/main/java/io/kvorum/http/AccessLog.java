package io.kvorum.http;

import io.kvorum.access.Caller;
import io.kvorum.config.LogConfig;
import io.kvorum.config.RequestLog;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.PercentEncoding;
import io.kvorum.port.Clock;
import io.kvorum.request.Waits;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The request log: one line for each client request and, at debug level, for each call from another node. A line names
 * the route's pattern, and includes the key only if configured to, because keys are user data. A failed request has its
 * error code in the line, and also the detail if the failure is not the client's fault.
 */
final class AccessLog {
    private static final Logger LOG = LoggerFactory.getLogger("kvorum.http");
    static final int SERVER_ERROR = 500;

    /**
     * The prefix of calls between nodes. At info level they would fill most of the log, and add nothing to the
     * coordinator's line for the request.
     */
    private static final String INTERNAL_PREFIX = "/internal/";

    /** The maximum length of a logged detail, which may quote another node's response. */
    private static final int MAX_DETAIL = 1_000;

    /** The maximum length of a logged key, equal to the default limit on keys. */
    private static final int MAX_KEY = 1_024;

    /** Which requests are logged. */
    private final RequestLog requests;

    /** Which requests are logged with their key. */
    private final RequestLog keys;

    private final long slowNanos;
    private final LineLimiter slowLines;
    private final LineLimiter overloadLines;

    AccessLog(LogConfig config, Clock clock) {
        this.requests = config.requests();
        this.keys = config.keys();
        this.slowNanos = config.slowMs() == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(config.slowMs());
        this.slowLines = new LineLimiter(clock);
        this.overloadLines = new LineLimiter(clock);
    }

    /** Logs a request if it was slow, and returns whether it did. That line replaces the usual one. */
    boolean logIfSlow(ServerExchange exchange, int status, long nanos) {
        if (nanos < slowNanos || !slowLines.tryAcquire()) {
            return false;
        }
        StringBuilder line = new StringBuilder(line(exchange, status, nanos))
                .append(" slow=true in=")
                .append(exchange.receivedBytes())
                .append(" out=")
                .append(exchange.sentBytes());
        for (Waits.Cause cause : Waits.Cause.values()) {
            long waited = exchange.waitedNanos(cause);
            if (waited > 0) {
                line.append(" wait.").append(cause.name().toLowerCase(Locale.ROOT));
                line.append('=').append(formatMillis(waited));
            }
        }
        LOG.warn(line + slowLines.takeSkippedField());
        return true;
    }

    void logRequest(ServerExchange exchange, int status, long nanos) {
        KvorumException problem = problem(exchange);
        // A batch has the status 200 even if all its items failed.
        int worst = problem == exchange.problem() ? status : problem.code().status();
        if (!requests.covers(worst)) {
            return;
        }
        // Each level is logged by its own method, because the fluent API allocates a builder for every event.
        if (problem != null && problem.code() == FailureCode.OVERLOADED) {
            if (overloadLines.tryAcquire()) {
                LOG.warn(line(exchange, status, nanos) + overloadLines.takeSkippedField());
            }
        } else if (worst >= SERVER_ERROR && !isExpected(problem)) {
            LOG.warn(line(exchange, status, nanos));
        } else if (exchange.pattern().startsWith(INTERNAL_PREFIX) || isRoutineProbe(exchange)) {
            if (LOG.isDebugEnabled()) {
                LOG.debug(line(exchange, status, nanos));
            }
        } else if (LOG.isInfoEnabled()) {
            LOG.info(line(exchange, status, nanos));
        }
    }

    /** The failure of the request, or else of one of its items; null if there was none. */
    private static KvorumException problem(ServerExchange exchange) {
        FailedItems items = exchange.failedItems();
        return exchange.problem() != null || items == null ? exchange.problem() : items.example();
    }

    /**
     * Whether the request is a successful health probe, which each client and load balancer sends up to twice a second.
     */
    private static boolean isRoutineProbe(Exchange exchange) {
        return exchange.problem() == null
                && (exchange.pattern().equals("/health/live")
                        || exchange.pattern().equals("/health/usable"));
    }

    /**
     * Whether a failure needs no action from an operator: every node starts and stops, and a cache may run at its quota
     * all day.
     */
    static boolean isExpected(KvorumException problemOrNull) {
        return problemOrNull != null
                && (problemOrNull.code() == FailureCode.NOT_READY
                        || problemOrNull.code() == FailureCode.QUOTA_EXCEEDED);
    }

    private String line(ServerExchange exchange, int status, long nanos) {
        Caller caller = exchange.caller();
        String line = exchange.method() + " " + exchange.pattern() + " " + status + " " + formatMillis(nanos)
                + " ms id="
                + exchange.requestId() + " from=" + exchange.remoteAddress() + (caller.isAccount() ? " by=" : "")
                + account(caller) + exchange.traceField();
        if (keys.covers(status) && exchange.pattern().endsWith(ApiRouter.KEY)) {
            line += " key=" + quoteKey(exchange.rawKey());
        }
        FailedItems items = exchange.failedItems();
        if (items != null && items.count() > 0) {
            line += " failed=" + items.count();
        }
        KvorumException problem = problem(exchange);
        return problem == null ? line : line + failureFields(problem);
    }

    /** The caller's name for the log. Account names need no escaping, but the subject of a JWT may be any text. */
    private static String account(Caller caller) {
        return switch (caller.kind()) {
            case TOKEN, CERTIFICATE -> caller.name();
            case JWT -> quote(caller.toString());
            case NOBODY, NODE -> "";
        };
    }

    private static String failureFields(KvorumException problem) {
        String code = " code=" + problem.code().code();
        return problem.code().status() < SERVER_ERROR
                ? code
                : code + " detail=\"" + sanitize(problem.getMessage()) + '"';
    }

    /**
     * Decodes and quotes a key unambiguously. Characters that could end the quotes or the line are escaped as in JSON.
     */
    static String quoteKey(String rawKey) {
        return quote(decodeKey(rawKey));
    }

    private static String quote(String key) {
        StringBuilder quoted = new StringBuilder("\"");
        int end = Math.min(key.length(), MAX_KEY);
        for (int i = 0; i < end; i++) {
            char c = key.charAt(i);
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else if (isPrintable(c)) {
                quoted.append(c);
            } else {
                quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            }
        }
        return quoted.append(end < key.length() ? "\"..." : "\"").toString();
    }

    /** Percent-decodes a key, or returns it unchanged if it is malformed. */
    private static String decodeKey(String rawKey) {
        try {
            return PercentEncoding.decode(rawKey);
        } catch (IllegalArgumentException malformed) {
            return rawKey;
        }
    }

    /**
     * Truncates a detail and replaces characters that could fake its end or a new log line, because a detail may quote
     * untrusted text.
     */
    private static String sanitize(String detail) {
        StringBuilder sanitized = new StringBuilder(detail);
        sanitized.setLength(Math.min(detail.length(), MAX_DETAIL));
        for (int i = 0; i < sanitized.length(); i++) {
            char c = sanitized.charAt(i);
            if (c == '"') {
                sanitized.setCharAt(i, '\'');
            } else if (!isPrintable(c)) {
                sanitized.setCharAt(i, '?');
            }
        }
        return sanitized.toString();
    }

    private static boolean isPrintable(char c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }

    /** Formats a duration as milliseconds with three decimals, without the cost of a formatter. */
    static String formatMillis(long nanos) {
        long micros = nanos / 1_000;
        int fraction = (int) (micros % 1_000);
        return micros / 1_000 + "." + (char) ('0' + fraction / 100) + (char) ('0' + fraction / 10 % 10)
                + (char) ('0' + fraction % 10);
    }
}
