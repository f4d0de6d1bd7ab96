package io.kvorum.testing;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import io.vertx.ext.web.client.WebClient;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * One running node as a stranger sees it: plain HTTP, none of our own classes on the way. Calls block until the node answered,
 * the connection broke or {@link #PATIENCE} has passed; none of these throws. Thread-safe.
 *
 * @param token goes with every request; null for none
 */
public record NodeApi(URI base, WebClient http, String token) {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** Far above every deadline a node keeps by itself, so that running into it is a finding. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /**
     * What came back.
     *
     * @param status the HTTP status; {@link #NOT_SENT} when no connection was made, {@link #BROKEN} when it broke before the
     *     answer, {@link #LATE} when no answer came in time
     * @param text the body as it came, the empty string when there is none
     * @param body the JSON in it, a missing node when there is none
     * @param etag that header as it came, null without it
     */
    public record Answer(int status, String text, JsonNode body, String etag) {
        public static final int NOT_SENT = 0;
        public static final int BROKEN = 1;
        public static final int LATE = 2;

        /** The value of a 200, null otherwise. */
        public String value() {
            return status == 200 ? body.path("value").textValue() : null;
        }

        /** The stable code of a problem, the empty string otherwise. */
        public String code() {
            return body.path("code").asText();
        }

        /** What a problem says about a write, the empty string when it says nothing. */
        public String outcome() {
            return body.path("outcome").asText();
        }
    }

    public NodeApi(URI base) {
        this(base, WebClients.PLAIN, null);
    }

    /** The same node over TLS, under the name localhost, on connections of its own. */
    public NodeApi overTls(SSLContext trust) {
        return new NodeApi(URI.create("https://localhost:" + base.getPort()), WebClients.overTls(trust), token);
    }

    public NodeApi withToken(String another) {
        return new NodeApi(base, http, another);
    }

    public static NodeApi onLoopback(int port) {
        return new NodeApi(URI.create("http://127.0.0.1:" + port));
    }

    public Answer put(String key, String value) {
        return put(key, value, "");
    }

    /** Writes with a query, for example {@code ?w=1}. */
    public Answer put(String key, String value, String query) {
        return call("PUT", "/kv/" + encode(key) + query, JSON.createObjectNode().put("value", value), PATIENCE);
    }

    public Answer get(String key) {
        return get(key, "");
    }

    public Answer get(String key, String query) {
        return ask("/kv/" + encode(key) + query);
    }

    public Answer delete(String key) {
        return send(request("DELETE", "/kv/" + encode(key)), null, PATIENCE);
    }

    /** The node's own raw version of the key, without asking any other node. */
    public Answer fetch(String key) {
        return send(
                request("GET", "/internal/fetch/" + encode(key)).putHeader("X-Kvorum-Cluster", "kvorum"),
                null,
                PATIENCE);
    }

    /** The value of the only sibling this node itself holds; null for a tombstone or an unknown key. */
    public String held(String key) {
        return fetch(key).body().path("siblings").path(0).path("value").textValue();
    }

    public Answer health() {
        return ask("/health");
    }

    /** A GET of any path. */
    public Answer ask(String path) {
        return send(request("GET", path), null, PATIENCE);
    }

    /** Whether it takes so many members for up, itself included. */
    public boolean reaches(int members) {
        return health().body().path("reachable").asInt() == members;
    }

    public boolean isReady() {
        return ask("/health/ready").status() == 200;
    }

    /**
     * Any call.
     *
     * @param json the body, null for none
     * @param patience how long to wait for the answer
     */
    public Answer call(String method, String pathAndQuery, JsonNode json, Duration patience) {
        return call(method, pathAndQuery, Map.of(), json, patience);
    }

    /** The same with these headers. */
    public Answer call(
            String method, String pathAndQuery, Map<String, String> headers, JsonNode json, Duration patience) {
        HttpRequest<Buffer> request = request(method, pathAndQuery).putHeader("Content-Type", "application/json");
        headers.forEach(request::putHeader);
        return send(request, json == null ? "" : json.toString(), patience);
    }

    private HttpRequest<Buffer> request(String method, String pathAndQuery) {
        HttpRequest<Buffer> request = WebClients.request(http, method, base.resolve(pathAndQuery));
        return token == null ? request : request.bearerTokenAuthentication(token);
    }

    private static Answer send(HttpRequest<Buffer> request, String body, Duration patience) {
        try {
            HttpResponse<Buffer> response = WebClients.send(request, body, patience);
            String text = WebClients.text(response);
            return new Answer(response.statusCode(), text, parse(text), response.getHeader("ETag"));
        } catch (ConnectException | NoRouteToHostException e) {
            return none(Answer.NOT_SENT);
        } catch (SocketTimeoutException e) {
            return none(Answer.LATE);
        } catch (IOException e) {
            return none(Answer.BROKEN);
        }
    }

    private static Answer none(int status) {
        return new Answer(status, "", MissingNode.getInstance(), null);
    }

    private static JsonNode parse(String body) {
        try {
            JsonNode json = JSON.readTree(body);
            return json == null ? MissingNode.getInstance() : json;
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }

    /** A key as it stands in a path. */
    public static String encode(String key) {
        return URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
