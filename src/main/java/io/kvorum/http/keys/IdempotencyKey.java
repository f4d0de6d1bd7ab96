package io.kvorum.http.keys;

import io.kvorum.http.exchange.Exchange;
import io.vertx.core.http.HttpHeaders;

/**
 * The {@code Idempotency-Key} header, which makes repeats safe in other APIs. A node cannot honour it, because a key
 * without a time looks new once it is forgotten. Refusing it would break callers whose library always sends it.
 */
public final class IdempotencyKey {
    private static final CharSequence NAME = HttpHeaders.createOptimized("Idempotency-Key");
    private static final String WARNING = "X-Kvorum-Warning";

    private IdempotencyKey() {}

    /** Tells the sender of a write, in a response header, that its header protects nothing. */
    public static void warnIfSent(Exchange exchange) {
        if (exchange.header(NAME) != null) {
            exchange.putHeader(
                    WARNING,
                    "Idempotency-Key is ignored. To make retries safe, send id=<Unix time in ms>-<random name> in the"
                            + " query, or \"id\" in each item of a batch");
        }
    }
}
