package io.kvorum.client.protocol;

import io.kvorum.client.AddOptions;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.GetOptions;
import io.kvorum.client.KvRateLimitOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.client.QuorumLevel;
import io.kvorum.client.RejectedException;
import io.kvorum.failure.FailureCode;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.request.retry.WriteKind;
import io.kvorum.version.Expiry;
import io.kvorum.version.Value;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * One request, independent of its transport. This is the only place where the public options become
 * {@link RequestOptions}, which {@code HttpRequests} and {@link Messages} then serialize. Contexts, quorums, conditions
 * and instants stay as the caller's text, because the node validates them and may run another version than this client.
 *
 * @param key null for a list
 * @param value null unless the request is a put
 * @param timeout null for the default. It is not among the options, because each attempt tells the node only the time
 *     that is left
 */
public record KvRequest(Operation operation, String key, Value value, RequestOptions options, Duration timeout) {
    public static KvRequest get(String key, GetOptions get) {
        RequestOptions options = RequestOptions.NONE
                .withText(RequestFields.R, get.r())
                .withText(RequestFields.IF_NONE_MATCH, get.ifNoneMatch());
        return new KvRequest(Operation.GET, key, null, options, get.timeout());
    }

    public static KvRequest put(String key, Value value, PutOptions put) {
        RequestOptions options = ofWrite(put).withText(RequestFields.CONTEXT, put.context());
        return new KvRequest(Operation.PUT, key, Objects.requireNonNull(value, "value"), options, put.timeout());
    }

    public static KvRequest expire(String key, PutOptions put) {
        boolean lasts = put.ttl() == null && put.expires() == null && !put.keepsTtl();
        RequestOptions options = ofWrite(put).with(RequestFields.TTL, lasts ? Expiry.NEVER : null);
        return new KvRequest(Operation.PATCH, key, null, options, put.timeout());
    }

    private static RequestOptions ofWrite(PutOptions put) {
        Expiry ttl = put.ttl() == null ? null : Expiry.after(put.ttl().toMillis());
        return RequestOptions.NONE
                .withText(RequestFields.W, put.w())
                .withText(RequestFields.IF_MATCH, put.ifMatch())
                .withText(RequestFields.IF_NONE_MATCH, put.ifNoneMatch())
                .with(RequestFields.RETURN_BODY, put.returnBody() ? true : null)
                .with(RequestFields.TTL, put.keepsTtl() ? Expiry.KEEP : ttl)
                .withText(RequestFields.EXPIRES, put.expires());
    }

    public static KvRequest add(String key, long amount, AddOptions add) {
        RequestOptions options = RequestOptions.NONE
                .with(RequestFields.ADD, amount)
                .with(RequestFields.MIN, add.min())
                .with(RequestFields.MAX, add.max())
                .withText(RequestFields.W, add.w())
                .with(
                        RequestFields.TTL,
                        add.ttl() == null ? null : Expiry.after(add.ttl().toMillis()))
                .withText(RequestFields.EXPIRES, add.expires());
        return new KvRequest(Operation.PATCH, key, null, options, add.timeout());
    }

    public static KvRequest rateLimit(String key, long rate, Duration per, KvRateLimitOptions limit) {
        RequestOptions options = RequestOptions.NONE
                .with(RequestFields.RATE, rate)
                .withText(RequestFields.PER, Objects.requireNonNull(per, RequestFields.PER.name()))
                .with(RequestFields.BURST, limit.burst())
                .with(RequestFields.COST, limit.cost())
                .withText(RequestFields.W, limit.w());
        return new KvRequest(Operation.PATCH, key, null, options, limit.timeout());
    }

    public static KvRequest take(String key, DeleteOptions delete) {
        return delete(key, delete).and(RequestOptions.NONE.with(RequestFields.TAKE, true));
    }

    public static KvRequest delete(String key, DeleteOptions delete) {
        RequestOptions options = RequestOptions.NONE
                .withText(RequestFields.CONTEXT, delete.context())
                .withText(RequestFields.W, delete.w())
                .withText(RequestFields.IF_MATCH, delete.ifMatch());
        return new KvRequest(Operation.DELETE, key, null, options, delete.timeout());
    }

    /**
     * Creates the request for one page of a list.
     *
     * @throws RejectedException if the prefix, the delimiter or a start key cannot be encoded in UTF-8
     */
    public static KvRequest list(ListOptions list) {
        Keys.checkAny(list.prefix());
        Stream.of(list.after(), list.from(), list.delimiter())
                .filter(Objects::nonNull)
                .forEach(Keys::checkAny);
        RequestOptions options = RequestOptions.NONE
                .with(RequestFields.PREFIX, list.prefix())
                .with(RequestFields.DELIMITER, list.delimiter())
                .with(RequestFields.FROM, list.from())
                .with(RequestFields.AFTER, list.after())
                .with(RequestFields.LIMIT, list.limit() > 0 ? Long.valueOf(list.limit()) : null)
                .with(RequestFields.VALUES, list.values() ? true : null)
                .with(RequestFields.PARTIAL, list.partial() ? true : null);
        return new KvRequest(Operation.LIST, null, null, options, list.timeout());
    }

    /**
     * Creates the request that counts the keys under a prefix.
     *
     * @throws RejectedException as {@link #list} does
     */
    public static KvRequest count(String prefix) {
        return list(ListOptions.of(prefix)).and(RequestOptions.NONE.with(RequestFields.COUNT, true));
    }

    /**
     * Creates the request for a page with values. The limit is sent even if it is below 1, which the node then rejects.
     */
    public static KvRequest page(String prefix, String after, long limit, QuorumLevel r, boolean partial) {
        return list(ListOptions.of(prefix).after(after).values(true).partial(partial))
                .and(RequestOptions.NONE.with(RequestFields.LIMIT, limit).withText(RequestFields.R, r));
    }

    /** Whether the request is a get or a take, for which an absent value is a result and not a failure. */
    public boolean findsValue() {
        return operation == Operation.GET || options.isTrue(RequestFields.TAKE);
    }

    /** Whether the request needs a Paxos round because it is a conditional write, an add, a rate limit or a take. */
    public boolean needsRound() {
        return operation.isWrite()
                && (options.contains(RequestFields.IF_MATCH)
                        || options.contains(RequestFields.IF_NONE_MATCH)
                        || WriteRequest.isAtomic(options));
    }

    /**
     * Whether one round can decide both as items of a batch, given that they have the same key. A node requires adds or
     * rate limits with the same W and deadline. Calls with their own timeouts each tell it another time that is left.
     */
    public boolean canShareRoundWith(KvRequest other) {
        return isArithmetic()
                && other.isArithmetic()
                && timeout == null
                && other.timeout == null
                && kind().equals(other.kind());
    }

    private boolean isArithmetic() {
        return options.contains(RequestFields.ADD) || options.contains(RequestFields.RATE);
    }

    /** Classifies a write for the rules on retries. */
    public WriteKind kind() {
        boolean plain = !needsRound();
        return new WriteKind(
                plain,
                plain && operation != Operation.PATCH && !Expiry.KEEP.equals(options.get(RequestFields.TTL)),
                options.contains(RequestFields.W)
                        ? written().get(RequestFields.W).toString()
                        : null);
    }

    /** This insert as one that waits for its key. */
    public KvRequest queued(long queueMillis, long waitedMillis) {
        return and(RequestOptions.NONE
                .with(RequestFields.QUEUE, queueMillis)
                .with(RequestFields.WAITED, Math.max(0, waitedMillis)));
    }

    KvRequest and(RequestOptions more) {
        return new KvRequest(operation, key, value, options.and(more), timeout);
    }

    /**
     * Returns the options in the form in which they are sent to a node.
     *
     * @throws RejectedException if the context is malformed and could not be sent as a header
     */
    public Map<RequestField<?>, Object> written() {
        Map<RequestField<?>, Object> written = options.encode(key);
        if (written.get(RequestFields.CONTEXT) instanceof String context && !Requests.fitsHeader(context)) {
            throw Exceptions.rejected(Failure.of(
                    FailureCode.INVALID_CONTEXT,
                    "The context is invalid. Use the exact context returned by an earlier response"));
        }
        return written;
    }
}
