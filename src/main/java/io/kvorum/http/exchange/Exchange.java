package io.kvorum.http.exchange;

import io.kvorum.access.Caller;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.ItemOutcome;
import io.kvorum.http.server.BodyLines;
import io.kvorum.request.Abandonment;
import io.kvorum.request.RequestField;
import io.kvorum.request.RequestRules;
import io.kvorum.request.Waits;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.function.Function;

/** One request as its handler sees it. Used on one event loop. */
public interface Exchange {
    HttpMethod method();

    /** Whether the request may have changed something, so that a failure's outcome matters. */
    default boolean mayWrite() {
        return !method().equals(HttpMethod.GET) && !method().equals(HttpMethod.HEAD);
    }

    /** The path's pattern, as it stands in metrics and the log. */
    String pattern();

    String requestId();

    /** Who sent the request, for the log. */
    String remote();

    /** Who sent the request. */
    Caller caller();

    /** Whether the caller has proved to be a node, or nobody has to. */
    boolean speaksAsNode();

    /**
     * Runs a part of a long request for the caller as it is now: its account may have been revoked since the request began. A refusal
     * is thrown, and goes on the audit trail.
     */
    <T> T reauthenticated(Function<Caller, T> part);

    /** What the request failed with, for the log; null unless it did. */
    KvorumException problem();

    /** The path as it came: nothing is decoded or resolved. */
    String rawPath();

    /** What stands in the raw path in place of the pattern's {@code :key}. */
    String rawKey();

    /** The query, which may hold these parameters only. */
    QueryParameters parameters(List<String> accepted);

    /** Whether the query sets this flag. It is not checked otherwise. */
    boolean hasFlag(RequestField<Boolean> flag);

    /** Refuses a query: throws {@link KvorumException} INVALID_REQUEST when the request has one. */
    default void requireNoParameters() {
        QueryParameters unused = parameters(List.of());
    }

    /** The request's header, null when absent. */
    String header(CharSequence name);

    /** The request's header that is a list, which may come in several lines (RFC 9110, section 5.3); null when absent. */
    String headerList(CharSequence name);

    /** Sets a header of the answer, whatever the answer will be. */
    void putHeader(CharSequence name, CharSequence value);

    /** The moment, on the monotonic clock, when so much time has passed since the request came, a client's with its body. */
    long deadlineNanos(long timeoutMillis);

    /** Milliseconds until that moment; negative when it has passed. */
    long remainingMillis(long deadlineNanos);

    /** How long to wait on the bus for an answer that is wanted by that moment. */
    default long waitMillis(long deadlineNanos) {
        return RequestRules.waitMillis(remainingMillis(deadlineNanos));
    }

    /** The answer takes long, and is on its way: the connection is not to be closed as a silent one. */
    void keepOpen();

    /** Whether the request says that it has a body, be it an empty one. */
    boolean declaresBody();

    /** Whether the request shows signs of a proxy: one of their headers, or HTTP/1.0, in which nginx asks by default. */
    default boolean isProxied() {
        return false;
    }

    /** Whether the pieces of a finite answer leave as they are made. For HTTP/1.0 they are collected. */
    default boolean streamsAnswers() {
        return true;
    }

    /** Refuses a request without a body, be it an empty one: throws {@link KvorumException} LENGTH_REQUIRED. */
    default void requireBody() {
        if (!declaresBody()) {
            throw new KvorumException(
                    FailureCode.LENGTH_REQUIRED,
                    method() + " " + pattern()
                            + " requires a body. Send Content-Length (0 for an empty body) or Transfer-Encoding: chunked");
        }
    }

    /**
     * Reads a client's body, on however slow a line: deadlines count from its end on. To be called by the handler at once, before
     * anything that takes time.
     *
     * @return fails with TOO_LARGE beyond the limit, REQUEST_TIMEOUT when the client does not go on with it
     */
    Future<byte[]> body(int limit);

    /**
     * Reads the body of another node's call. To be called by the handler at once, before anything that takes time.
     *
     * @param deadlineNanos on the monotonic clock, by which it must have come
     * @return fails with TOO_LARGE beyond the limit, DEADLINE_EXPIRED when it took too long
     */
    Future<byte[]> body(int limit, long deadlineNanos);

    /**
     * Reads a client's body line by line, while the first of them are dealt with. To be called by the handler at once.
     *
     * @param longest bytes that a line may have
     * @param listener hears that there are new lines, or that the body has ended in any way
     */
    BodyLines lines(int longest, Runnable listener);

    /** Counts one item of a batch, whose own status says nothing about its items. */
    default void itemEnded(ItemOutcome outcome) {}

    /** Tells whether the caller has given up on a write that has been read by now, and that has this timeout. */
    default Abandonment abandonment(long timeoutMillis) {
        return Abandonment.NEVER;
    }

    /** Times one more read or write of the request. */
    default Waits waits() {
        return Waits.NONE;
    }

    /** For the log: {@code " trace=ID"} if the request has a valid {@code traceparent}, and else nothing. */
    default String traceField() {
        String id = TraceParent.traceId(header(TraceParent.HEADER));
        return id == null ? "" : " trace=" + id;
    }

    /** Has the task run when the client goes away before it has all of its answer. */
    void whenGone(Runnable task);

    /**
     * The request waits for events from now on. It gives up its place among those under way, its connection may be silent, and the
     * time that follows is no latency.
     */
    void beginFollowing();

    /** Tells the log why a stream ends whose status is long sent; null for no failure. */
    void endsWith(KvorumException failure);

    /** Closes the connection at once, unless the answer is complete. */
    void abort();
}
