package io.kvorum.sim.moves;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.ETags;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ListRequest;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.Requests;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Sends client requests to the nodes of a {@link MoveScript}; {@code at} is the number of the node. Methods that return
 * a string wait for the response, and return it as text, or the failure as {@code code: detail}.
 */
public record MoveClient(MoveScript script) {
    static final String WRITTEN = "written";
    static final String ABSENT = "absent";
    public static final RequestOptions IF_ABSENT = RequestOptions.NONE.with(RequestFields.IF_NONE_MATCH, ETags.ANY);
    public static final RequestOptions LINEARIZABLE =
            RequestOptions.NONE.with(RequestFields.R, QuorumLevel.LINEARIZABLE);
    static final RequestOptions FROM_ALL = RequestOptions.NONE.with(RequestFields.R, QuorumLevel.ALL);
    static final RequestOptions FROM_ONE = RequestOptions.NONE.with(RequestFields.R, QuorumLevel.ONE);
    static final RequestOptions TO_ALL = RequestOptions.NONE.with(RequestFields.W, QuorumLevel.ALL);

    private static final long TIMEOUT_MILLIS = 1_000;
    private static final int LIST_LIMIT = 1_000;

    /** Formats the values in sorted order, as in {@code a+b}, or returns {@link #ABSENT}. */
    static String text(Versioned state) {
        return state.values().isEmpty()
                ? ABSENT
                : state.values().stream()
                        .map(sibling -> sibling.value().asText())
                        .sorted()
                        .collect(Collectors.joining("+"));
    }

    String put(int at, String key, String value) {
        return put(at, key, value, RequestOptions.NONE);
    }

    public String put(int at, String key, String value, RequestOptions options) {
        return script.awaitOutcome(write(at, key, value, options).map(WRITTEN));
    }

    String delete(int at, String key) {
        return put(at, key, null);
    }

    String get(int at, String key) {
        return get(at, key, RequestOptions.NONE);
    }

    public String get(int at, String key, RequestOptions options) {
        return script.awaitOutcome(read(at, key, options));
    }

    /** Lists all keys, joined by commas. */
    String keys(int at) {
        return script.awaitOutcome(list(at, ""));
    }

    /** Starts a write, or a delete if the value is null. */
    public Future<WriteAnswer> write(int at, String key, String value, RequestOptions options) {
        WriteRequest request =
                Requests.write(key, value == null ? null : Value.text(value), options, deadline(), false);
        return send(at, new CoordinatorMessages.Write(request));
    }

    /** Starts an increment, which takes a Paxos round. The result is the new sum. */
    Future<String> add(int at, String key) {
        WriteRequest request = WriteRequest.patch(key, RequestOptions.NONE.with(RequestFields.ADD, 1L), deadline());
        return send(at, new CoordinatorMessages.Write(request)).map(response -> text(response.versioned()));
    }

    Future<String> read(int at, String key, RequestOptions options) {
        return send(at, new CoordinatorMessages.Read(new ReadRequest(key, options, deadline())))
                .map(response -> text(response.versioned()));
    }

    Future<String> list(int at, String prefix) {
        ListRequest request =
                new ListRequest(RequestOptions.NONE.with(RequestFields.PREFIX, prefix), null, LIST_LIMIT, deadline());
        return send(at, new CoordinatorMessages.ListKeys(request))
                .map(page -> page.entries().stream().map(ListEntry::key).collect(Collectors.joining(",")));
    }

    /** Times out slightly after the request's deadline, so that the node's own failure arrives first. */
    private <A> Future<A> send(int at, BusMessage<A> message) {
        return script.send(at, message, TIMEOUT_MILLIS + 100);
    }

    private long deadline() {
        return script.cluster().time().nowNanos() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    }
}
