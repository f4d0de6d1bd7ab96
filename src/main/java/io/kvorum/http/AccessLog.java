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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One line for each request of a client, and at debug for each call of another node. It names the route's pattern, and the key
 * only where the configuration says so: keys are users' data. A request that failed has its code there, and one that is not the
 * client's mistake the detail.
 */
final class AccessLog {
    private static final Logger LOG = LoggerFactory.getLogger("kvorum.http");
    static final int SERVER_ERROR = 500;

    /** At info these would be most of the log, and say nothing that the client's line at its coordinator does not. */
    private static final String BETWEEN_NODES = "/internal/";

    /** A detail may hold what another node answered. */
    private static final int MAX_DETAIL = 1_000;

    /** As long as a key may be by default. */
    private static final int MAX_KEY = 1_024;

    private final RequestLog which;
    private final RequestLog keys;
    private final SlowRequests slow;

    AccessLog(LogConfig config, Clock clock) {
        this.which = config.requests();
        this.keys = config.keys();
        this.slow = new SlowRequests(config.slowMs(), clock);
    }

    /** Says whether it wrote a line, which then stands in for the usual one. */
    boolean logIfSlow(ServerExchange exchange, int status, long nanos) {
        if (!slow.admit(nanos)) {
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
                line.append('=').append(millis(waited));
            }
        }
        long skipped = slow.takeSkipped();
        LOG.warn(skipped == 0 ? line.toString() : line + " skipped=" + skipped);
        return true;
    }

    void ended(ServerExchange exchange, int status, long nanos) {
        KvorumException problem = problem(exchange);
        // A batch has the status 200 even if all its items failed.
        int worst = problem == exchange.problem() ? status : problem.code().status();
        if (!which.covers(worst)) {
            return;
        }
        // Each level by its own method: the other way makes a builder for every event.
        if (worst >= SERVER_ERROR && !isExpected(problem)) {
            LOG.warn(line(exchange, status, nanos));
        } else if (exchange.pattern().startsWith(BETWEEN_NODES) || isRoutineProbe(exchange)) {
            if (LOG.isDebugEnabled()) {
                LOG.debug(line(exchange, status, nanos));
            }
        } else if (LOG.isInfoEnabled()) {
            LOG.info(line(exchange, status, nanos));
        }
    }

    /** Why the request failed, or else one of its items; null if neither did. */
    private static KvorumException problem(ServerExchange exchange) {
        FailedItems items = exchange.failedItems();
        return exchange.problem() != null || items == null ? exchange.problem() : items.example();
    }

    /** Each client and load balancer sends these up to twice a second. */
    private static boolean isRoutineProbe(Exchange exchange) {
        return exchange.problem() == null
                && (exchange.pattern().equals("/health/live")
                        || exchange.pattern().equals("/health/usable"));
    }

    /** Every node starts and stops, and a cache may run at its quota all day: nobody has to do anything about either. */
    static boolean isExpected(KvorumException problemOrNull) {
        return problemOrNull != null
                && (problemOrNull.code() == FailureCode.NOT_READY
                        || problemOrNull.code() == FailureCode.QUOTA_EXCEEDED);
    }

    private String line(ServerExchange exchange, int status, long nanos) {
        Caller caller = exchange.caller();
        String line = exchange.method() + " " + exchange.pattern() + " " + status + " " + millis(nanos) + " ms id="
                + exchange.requestId() + " from=" + exchange.remote() + (caller.isAccount() ? " by=" : "")
                + account(caller) + exchange.traceField();
        if (keys.covers(status) && exchange.pattern().endsWith(ApiRouter.KEY)) {
            line += " key=" + quoted(exchange.rawKey());
        }
        FailedItems items = exchange.failedItems();
        if (items != null && items.count() > 0) {
            line += " failed=" + items.count();
        }
        KvorumException problem = problem(exchange);
        return problem == null ? line : line + why(problem);
    }

    /** The names of accounts are plain; the subject of a JWT may be any text. */
    private static String account(Caller caller) {
        return switch (caller.kind()) {
            case TOKEN, CERTIFICATE -> caller.name();
            case JWT -> inQuotes(caller.toString());
            case NOBODY, NODE -> "";
        };
    }

    private static String why(KvorumException problem) {
        String code = " code=" + problem.code().code();
        return problem.code().status() < SERVER_ERROR ? code : code + " detail=\"" + plain(problem.getMessage()) + '"';
    }

    /** The key as its text, told apart from every other one: what could end the quotes or the line is escaped as in JSON. */
    static String quoted(String rawKey) {
        return inQuotes(text(rawKey));
    }

    private static String inQuotes(String key) {
        StringBuilder quoted = new StringBuilder("\"");
        int end = Math.min(key.length(), MAX_KEY);
        for (int i = 0; i < end; i++) {
            char c = key.charAt(i);
            if (c == '"' || c == '\\') {
                quoted.append('\\').append(c);
            } else if (isShown(c)) {
                quoted.append(c);
            } else {
                quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            }
        }
        return quoted.append(end < key.length() ? "\"..." : "\"").toString();
    }

    /** As it came when it stands for no text. */
    private static String text(String rawKey) {
        try {
            return PercentEncoding.decode(rawKey);
        } catch (IllegalArgumentException malformed) {
            return rawKey;
        }
    }

    /** Without what could pass for the end of the detail, or for a line of its own: details may hold others' words. */
    private static String plain(String detail) {
        StringBuilder plain = new StringBuilder(detail);
        plain.setLength(Math.min(detail.length(), MAX_DETAIL));
        for (int i = 0; i < plain.length(); i++) {
            char c = plain.charAt(i);
            if (c == '"') {
                plain.setCharAt(i, '\'');
            } else if (!isShown(c)) {
                plain.setCharAt(i, '?');
            }
        }
        return plain.toString();
    }

    private static boolean isShown(char c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }

    /** Three decimals, without the cost of a formatter. */
    static String millis(long nanos) {
        long micros = nanos / 1_000;
        int fraction = (int) (micros % 1_000);
        return micros / 1_000 + "." + (char) ('0' + fraction / 100) + (char) ('0' + fraction / 10 % 10)
                + (char) ('0' + fraction % 10);
    }
}
