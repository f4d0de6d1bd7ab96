package io.kvorum.http.keys;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.vertx.core.http.HttpHeaders;

/**
 * The {@code Idempotency-Key} header, which makes repeats safe in other APIs. A node cannot honour it, because a key
 * without a time looks new once it is forgotten. Most requests ignore it, because some libraries always send it.
 */
public final class IdempotencyKey {
    private static final CharSequence NAME = HttpHeaders.createOptimized("Idempotency-Key");

    private IdempotencyKey() {}

    /** Refuses an add, rate limit or take that has the header instead of an id, because each repeat would be applied. */
    public static void requireIdIfSent(Exchange exchange, RequestOptions options) {
        if (WriteRequest.isAtomic(options) && !options.contains(RequestFields.ID) && exchange.header(NAME) != null) {
            throw new KvorumException(
                    FailureCode.INVALID_REQUEST,
                    "Idempotency-Key does not keep an add, rate limit or take from being applied twice. Send id=<Unix"
                            + " time in ms>-<random name> in the query, or \"id\" in each item of a batch");
        }
    }
}
