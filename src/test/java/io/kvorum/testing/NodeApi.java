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
 * A black-box client for one running node, which uses plain HTTP and none of Kvorum's client code. Calls block. A network error or a
 * timeout is not thrown, but returned as a pseudo status of {@link Response}. Thread-safe.
 *
 * @param token the bearer token for every request, or null to send none
 */
public record NodeApi(URI base, WebClient http, String token) {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** Much longer than any of the node's own deadlines, so reaching it indicates a bug. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(20);

    /**
     * An HTTP response, or the reason why there was none.
     *
     * @param status the HTTP status; or {@link #NOT_SENT} if connecting failed, {@link #CONNECTION_LOST} if the connection broke before the
     *     response, and {@link #TIMED_OUT} if the request timed out
     * @param text the raw body, which may be empty
     * @param body the parsed body, or a missing node if it is not JSON
     * @param etag the raw ETag header, or null if it is absent
     */
    public record Response(int status, String text, JsonNode body, String etag) {
        public static final int NOT_SENT = 0;
        public static final int CONNECTION_LOST = 1;
        public static final int TIMED_OUT = 2;

        /** Returns the value in a 200 response, or null if the response has none. */
        public String value() {
            return status == 200 ? body.path("value").textValue() : null;
        }

        /** Returns the failure code of an error response, or the empty string if there is none. */
        public String code() {
            return body.path("code").asText();
        }

        /** Returns the write outcome that an error response reports, or the empty string if there is none. */
        public String outcome() {
            return body.path("outcome").asText();
        }
    }

    public NodeApi(URI base) {
        this(base, WebClients.PLAIN, null);
    }

    /** Returns a client that reaches the same node as {@code localhost} over TLS, with its own connection pool. */
    public NodeApi overTls(SSLContext sslContext) {
        return new NodeApi(URI.create("https://localhost:" + base.getPort()), WebClients.overTls(sslContext), token);
    }

    public NodeApi withToken(String newToken) {
        return new NodeApi(base, http, newToken);
    }

    public static NodeApi onLoopback(int port) {
        return new NodeApi(URI.create("http://127.0.0.1:" + port));
    }

    public Response put(String key, String value) {
        return put(key, value, "");
    }

    /** Sends a PUT with a query string, such as {@code ?w=1}. */
    public Response put(String key, String value, String query) {
        return call("PUT", "/kv/" + encode(key) + query, JSON.createObjectNode().put("value", value), DEFAULT_TIMEOUT);
    }

    public Response get(String key) {
        return get(key, "");
    }

    public Response get(String key, String query) {
        return getPath("/kv/" + encode(key) + query);
    }

    public Response delete(String key) {
        return send(request("DELETE", "/kv/" + encode(key)), null, DEFAULT_TIMEOUT);
    }

    /** Fetches the node's local record of the key, without involving other replicas. */
    public Response fetch(String key) {
        return send(
                request("GET", "/internal/fetch/" + encode(key)).putHeader("X-Kvorum-Cluster", "kvorum"),
                null,
                DEFAULT_TIMEOUT);
    }

    /** Returns the value of the first sibling in the node's local record, or null for a tombstone or a missing key. */
    public String localValue(String key) {
        return fetch(key).body().path("siblings").path(0).path("value").textValue();
    }

    public Response health() {
        return getPath("/health");
    }

    /** Sends a GET for an arbitrary path. */
    public Response getPath(String path) {
        return send(request("GET", path), null, DEFAULT_TIMEOUT);
    }

    /** Whether the node reports exactly this many members as reachable, including itself. */
    public boolean reaches(int members) {
        return health().body().path("reachable").asInt() == members;
    }

    public boolean isReady() {
        return getPath("/health/ready").status() == 200;
    }

    /**
     * Sends an arbitrary request.
     *
     * @param json the body, or null for none
     */
    public Response call(String method, String pathAndQuery, JsonNode json, Duration timeout) {
        return call(method, pathAndQuery, Map.of(), json, timeout);
    }

    /** Sends an arbitrary request with additional headers. */
    public Response call(
            String method, String pathAndQuery, Map<String, String> headers, JsonNode json, Duration timeout) {
        HttpRequest<Buffer> request = request(method, pathAndQuery).putHeader("Content-Type", "application/json");
        headers.forEach(request::putHeader);
        return send(request, json == null ? "" : json.toString(), timeout);
    }

    private HttpRequest<Buffer> request(String method, String pathAndQuery) {
        HttpRequest<Buffer> request = WebClients.request(http, method, base.resolve(pathAndQuery));
        return token == null ? request : request.bearerTokenAuthentication(token);
    }

    private static Response send(HttpRequest<Buffer> request, String body, Duration timeout) {
        try {
            HttpResponse<Buffer> response = WebClients.send(request, body, timeout);
            String text = WebClients.text(response);
            return new Response(response.statusCode(), text, parse(text), response.getHeader("ETag"));
        } catch (ConnectException | NoRouteToHostException e) {
            return noResponse(Response.NOT_SENT);
        } catch (SocketTimeoutException e) {
            return noResponse(Response.TIMED_OUT);
        } catch (IOException e) {
            return noResponse(Response.CONNECTION_LOST);
        }
    }

    private static Response noResponse(int status) {
        return new Response(status, "", MissingNode.getInstance(), null);
    }

    private static JsonNode parse(String body) {
        try {
            JsonNode json = JSON.readTree(body);
            return json == null ? MissingNode.getInstance() : json;
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }

    /** Percent-encodes a key for use in a URL path. */
    public static String encode(String key) {
        return URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
