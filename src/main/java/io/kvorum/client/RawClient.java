package io.kvorum.client;

import static io.kvorum.client.http.HttpCall.ok;

import io.kvorum.bus.JsonObjects;
import io.kvorum.client.failover.KeyRouting;
import io.kvorum.client.http.HttpCall;
import io.kvorum.client.http.HttpRequests;
import io.kvorum.client.http.Payload;
import io.kvorum.client.http.SinglePayload;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.client.protocol.Requests;
import io.kvorum.client.transport.HttpTransport;
import io.kvorum.config.Libraries;
import io.kvorum.json.ArrayItems;
import io.kvorum.request.BackupPageJson;
import io.kvorum.request.RequestFields;
import io.kvorum.runtime.PlainJson;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An HTTP client for the administrative routes: membership, the ring, health and metrics. Methods return the API's JSON
 * as received, and fail with the same {@link KvClientException}s as {@link KvClient}.
 *
 * <p>Each request goes to the first available endpoint, so to query a specific node, configure only that one. Like
 * {@link KvClient}, this client may be called from any thread.
 */
public final class RawClient {
    private static final String NDJSON = "application/x-ndjson";

    private final HttpTransport transport;

    private RawClient(HttpTransport transport) {
        this.transport = transport;
    }

    /** Creates an HTTP client for the endpoints in the given options. Close it to release its connections. */
    public static RawClient http(Vertx vertx, KvClientOptions options) {
        Libraries.requireForClient();
        return new RawClient(new HttpTransport(vertx, options));
    }

    /** Returns the members: {@code {"cluster","epoch","nodes":[{"id","address","self","reachable","lastContact"}]}}. */
    public Future<JsonObject> clusterNodes() {
        return get("/cluster/nodes");
    }

    /**
     * Returns the status of each member:
     * {@code {"cluster","epoch","nodes":[{"id","state","keys","share","version",...}]}}.
     */
    public Future<JsonObject> clusterStatus() {
        return get("/cluster/status");
    }

    /**
     * Adds a node to the cluster, and returns the same JSON as {@link #clusterNodes()}. Adding it again has no effect.
     *
     * @param address the {@code host:port} at which the members can reach the node
     */
    public Future<JsonObject> join(String id, String address) {
        return post("/cluster/join", new JsonObject().put("id", id).put("address", address));
    }

    /**
     * Removes a node from the cluster immediately, and returns the same JSON as {@link #clusterNodes()}. Beside a dead
     * member, requests can then fail for a while; see {@link #leaveGracefully}.
     */
    public Future<JsonObject> leave(String id) {
        return post("/cluster/leave", new JsonObject().put("id", id));
    }

    /**
     * Removes a node, unless the other members lack the space for its keys. A running node usually
     * stays a member until the others have copied its keys, and the response names it in {@code leaving}.
     *
     * @param id the node's id
     * @return the same JSON as {@link #clusterNodes()}
     */
    public Future<JsonObject> leaveGracefully(String id) {
        return post("/cluster/leave", new JsonObject().put("id", id), Map.of("X-Kvorum-Graceful", "true"));
    }

    /**
     * Makes the current members the voters for conditional writes, without an election. The caller guarantees that no
     * node outside the member list is running, or will ever run again with its data. Returns the same JSON as
     * {@link #clusterNodes()}.
     */
    public Future<JsonObject> confirm() {
        return post("/cluster/confirm", new JsonObject());
    }

    /**
     * Returns N, W, R, the zones, the members and any pending change:
     * {@code {"version","present","next","wanted","joining","waiting"}}.
     */
    public Future<JsonObject> layout() {
        return get("/cluster/layout");
    }

    /**
     * Requests a new layout, and returns the plan without waiting for keys to move. Repeating the request has no
     * effect.
     *
     * @param change any of {@code n}, {@code w}, {@code r}, {@code zones}, {@code members} and {@code dryRun}
     */
    public Future<JsonObject> setLayout(JsonObject change) {
        return post("/cluster/layout", change);
    }

    /**
     * Cancels a move, keeping the current layout and releasing any joining nodes. Returns the same JSON as
     * {@link #layout()}.
     */
    public Future<JsonObject> cancelMove() {
        return post("/cluster/layout/cancel", new JsonObject());
    }

    /** Returns the ring: {@code {"epoch","vnodes","shares":{id:share},"tokens":[{"token","node"}]}}. */
    public Future<JsonObject> ring() {
        return get("/cluster/ring");
    }

    /**
     * Returns the node's key ranges and its cluster: {@code {"ranges","first","cluster","clusterId"}}. Any account may
     * call this.
     */
    public Future<JsonObject> ranges() {
        return get("/cluster/ranges");
    }

    /** {@code {"node","quotas":[{"prefix","usedBytes","limitBytes","counting"}]}}, as the node that answers counts them. */
    public Future<JsonObject> quotas() {
        return get("/cluster/quotas");
    }

    /**
     * Reports the progress of a backup or restore, which the cluster's status then shows for some seconds. Returns the
     * rate limit to keep to: {@code {"maxBytesPerSecond"}}.
     *
     * @param report {@code id} and {@code kind}, and any of {@code done}, {@code bytesPerSecond}, {@code secondsLeft},
     *     {@code idleSeconds}, {@code throttled} and {@code ended}
     */
    public Future<JsonObject> reportTask(JsonObject report) {
        return post("/cluster/tasks", report);
    }

    /**
     * Returns the replicas of a key, the preferred one first:
     * {@code {"key","hash","n","owners":[{"id","address","self","reachable"}]}}.
     */
    public Future<JsonObject> owners(String key) {
        return getOfKey("/cluster/owners/", key, answer -> answer.about(key, answer.json(), false));
    }

    /** Returns what each replica of the key holds and whether they agree, from {@code /cluster/explain/:key}. */
    public Future<JsonObject> explain(String key) {
        return getOfKey("/cluster/explain/", key, answer -> answer.about(key, answer.json(), false));
    }

    /**
     * Returns a page of keys with their values: {@code {"keys":[…],"next":"…"}}. The JSON is not parsed, so numbers
     * keep their exact digits.
     *
     * @param prefix the prefix of the keys, or empty for all keys
     * @param after the {@code next} field of the previous page, or null for the first page
     */
    public Future<String> list(String prefix, String after, int limit) {
        return page(prefix, after, limit).map(Page::json);
    }

    /**
     * A page of keys as unparsed JSON.
     *
     * @param partial whether the account may read only some of the keys with the prefix
     */
    public record Page(String json, boolean partial) {}

    /** Like {@link #list}, but also reports whether permissions may have hidden keys. */
    public Future<Page> page(String prefix, String after, int limit) {
        return page(prefix, after, limit, null);
    }

    /**
     * Like {@link #page(String, String, int)}, with an explicit quorum.
     *
     * @param r the number of replicas of each key that must respond, or null for the node's default
     */
    public Future<Page> page(String prefix, String after, int limit, QuorumLevel r) {
        return page(prefix, after, limit, r, false);
    }

    /**
     * Like {@link #page(String, String, int, QuorumLevel)}, optionally accepting an incomplete page.
     *
     * @param partial see {@link ListOptions#partial(boolean)}; if true, the page's JSON may contain
     *     {@code "incomplete":true}
     */
    public Future<Page> page(String prefix, String after, int limit, QuorumLevel r, boolean partial) {
        Function<HttpCall.Answer, Page> parser = answer -> new Page(textWith("keys", answer), answer.partial());
        return Requests.guarded(
                () -> transport.send(HttpRequests.of(KvRequest.page(prefix, after, limit, r, partial), parser), null));
    }

    /**
     * A page of a backup as unparsed lines of JSON.
     *
     * @param lines the response's body
     * @param partial whether the account may read only some of the keys with the prefix
     */
    public record BackupPage(Buffer lines, boolean partial) {}

    /**
     * Like {@link #page(String, String, int, QuorumLevel, boolean)}, from {@code POST /backup/page}, which omits the values that the
     * caller has.
     *
     * @param known the request's body, {@code {"known","upTo"}}
     */
    public Future<BackupPage> backupPage(
            String prefix, String after, int limit, QuorumLevel r, boolean partial, JsonObject known) {
        return Requests.guarded(() -> {
            HttpCall<BackupPage> list =
                    HttpRequests.of(KvRequest.page(prefix, after, limit, r, partial), RawClient::wholePage);
            Map<String, String> query = new HashMap<>(list.query());
            query.remove(RequestFields.VALUES.name());
            Map<String, String> headers = Map.of("Accept", NDJSON, "Content-Type", "application/json");
            return transport.send(
                    new HttpCall<>(
                            HttpMethod.POST,
                            BackupPageJson.PATH,
                            query,
                            headers,
                            PlainJson.encode(known),
                            false,
                            list.parser()),
                    null);
        });
    }

    /** Throws unless the page has its last line. A proxy may forward a truncated response as if it were complete. */
    private static BackupPage wholePage(HttpCall.Answer answer) {
        Buffer body = answer.body();
        int lastLine = Math.max(0, body.length() - 1);
        while (lastLine > 0 && body.getByte(lastLine - 1) != '\n') {
            lastLine--;
        }
        String end = body.getString(lastLine, body.length());
        if (!end.startsWith(BackupPageJson.END) || !end.endsWith("\n")) {
            throw new IllegalArgumentException("The response ended before its last line");
        }
        return new BackupPage(body, answer.partial());
    }

    /**
     * Sends several reads, writes and deletes in one request.
     *
     * @param items one JSON object per operation, as accepted by {@code POST /kv}. If any contains a line break, all
     *     are sent as an array, whose size is limited
     * @return the outcome of each item, in the same order
     */
    public Future<List<String>> batch(List<String> items) {
        return transport.send(batchCall(items), null);
    }

    /**
     * Completes once the client has asked every node for its key ranges. After that, {@link #endpointFor} changes only
     * when the cluster does. Never fails.
     *
     * @return whether each key has a replica among the client's endpoints, discovered ones included
     */
    public Future<Boolean> learnRouting() {
        return transport.choice().learnedRouting().map(KeyRouting::reachesAllKeys);
    }

    /**
     * Returns the endpoint that {@link #backgroundBatch} tries first for a key, as far as the client knows the cluster by now.
     * Items whose keys have the same endpoint belong in one batch.
     */
    public String endpointFor(String key) {
        return transport.choice().preferredFor(key).toString();
    }

    /**
     * Like {@link #batch}, for loading much data beside applications. The request goes to a replica of the key, which
     * delays it by up to two seconds while its compaction lags.
     *
     * @param key the key of any of the items
     */
    public Future<List<String>> backgroundBatch(String key, List<String> items) {
        Payload<List<String>> call = new SinglePayload<>(batchCall(items).inBackground(), Payload.Policy.ONCE);
        return transport.sendTo(
                transport.choice().replicasFirst(key),
                call,
                null,
                transport.options().timeout());
    }

    private static HttpCall<List<String>> batchCall(List<String> items) {
        return items.stream().anyMatch(item -> item.contains("\n"))
                ? batchCall("application/json", "[" + String.join(",", items) + "]", RawClient::elements)
                : batchCall(NDJSON, String.join("\n", items), lines -> wholeLines(lines, items));
    }

    private static HttpCall<List<String>> batchCall(String type, String body, Function<Buffer, List<String>> outcomes) {
        return HttpCall.ofBatch(type, Buffer.buffer(body), true, answer -> outcomes.apply(answer.body()));
    }

    /**
     * Returns the lines of a batch response, and throws unless each item has its outcome. A proxy may forward a
     * truncated response as if it were complete.
     */
    private static List<String> wholeLines(Buffer answer, List<String> items) {
        List<String> lines = answer.toString().lines().toList();
        long expected = items.stream().filter(item -> !item.isBlank()).count();
        if (lines.size() < expected || (expected > 0 && !isOutcome(lines.get(lines.size() - 1)))) {
            throw new IllegalArgumentException("The response ended before all " + expected + " results were received");
        }
        return lines;
    }

    private static boolean isOutcome(String line) {
        return JsonObjects.read("The response", line.getBytes(StandardCharsets.UTF_8))
                .containsKey("status");
    }

    private static List<String> elements(Buffer array) {
        ArrayItems items = new ArrayItems("The response", array.getBytes());
        items.check(Integer.MAX_VALUE);
        return Stream.generate(items::take)
                .takeWhile(Objects::nonNull)
                .map(item -> new String(item, StandardCharsets.UTF_8))
                .toList();
    }

    /** Returns the node's health: {@code {"status","id","cluster","epoch","keys","uptimeMs","version","ready",...}}. */
    public Future<JsonObject> health() {
        return get("/health");
    }

    /** Succeeds if the node's process is running. */
    public Future<JsonObject> live() {
        return get("/health/live");
    }

    /** Succeeds if the node accepts requests, and otherwise fails with {@link UnavailableException}. */
    public Future<JsonObject> ready() {
        return get(
                "/health/ready",
                "application/json",
                answer -> PlainJson.object(Buffer.buffer(textWith("ready", answer))));
    }

    /** Succeeds if the node has its data and its peers reach it, so that a rolling restart may go on. */
    public Future<JsonObject> serving() {
        return get("/health/serving");
    }

    /** Returns the node's metrics in the Prometheus text format. */
    public Future<String> metrics() {
        return get("/metrics", "text/plain", answer -> answer.body().toString());
    }

    /**
     * Returns one node's local record of a key as a line of JSON, including tombstones and the context. Fails with
     * {@link RejectedException} if the node has no such record.
     */
    public Future<String> fetch(String key) {
        return getOfKey("/internal/fetch/", key, answer -> answer.body().toString());
    }

    /** Closes the connections. Requests in flight fail. */
    public Future<Void> close() {
        return transport.close();
    }

    /**
     * Returns the body, and throws unless it is an object with this member. A maintenance page may have status 200 too.
     */
    private static String textWith(String member, HttpCall.Answer answer) {
        String text = answer.body().toString();
        if (!text.startsWith("{\"" + member + "\":") && !answer.json().containsKey(member)) {
            throw new IllegalArgumentException("The response has no \"" + member + "\" field");
        }
        return text;
    }

    private Future<JsonObject> get(String path) {
        return get(path, "application/json", HttpCall.Answer::json);
    }

    private <T> Future<T> get(String path, String accept, Function<HttpCall.Answer, T> parser) {
        Map<String, String> headers = Map.of("Accept", accept);
        return transport.send(
                new HttpCall<>(HttpMethod.GET, path, Map.of(), headers, null, false, ok(false, parser)), null);
    }

    private <T> Future<T> getOfKey(String route, String key, Function<HttpCall.Answer, T> parser) {
        Map<String, String> headers = Map.of("Accept", "application/json");
        return Requests.guarded(() -> transport.send(
                HttpCall.ofKey(HttpMethod.GET, route, key, Map.of(), headers, null, ok(false, parser)), null));
    }

    private Future<JsonObject> post(String path, JsonObject body) {
        return post(path, body, Map.of());
    }

    private Future<JsonObject> post(String path, JsonObject body, Map<String, String> moreHeaders) {
        Map<String, String> headers = new HashMap<>(moreHeaders);
        headers.put("Accept", "application/json");
        headers.put("Content-Type", "application/json");
        Buffer content = PlainJson.encode(body);
        return transport.send(
                new HttpCall<>(
                        HttpMethod.POST, path, Map.of(), headers, content, true, ok(true, HttpCall.Answer::json)),
                null);
    }
}
