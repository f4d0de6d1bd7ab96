package io.kvorum.testing;

import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.client.HttpRequest;
import io.vertx.ext.web.client.HttpResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;

/**
 * A generic blocking HTTP client for tests, which uses none of Kvorum's client code. Headers are passed as alternating names and
 * values. Network errors are thrown, whereas {@link NodeApi} returns them.
 */
public final class Http {
    private static final String JSON = "application/json";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private Http() {}

    /** An HTTP response with its body as text. */
    public record Response(int status, String body, MultiMap headers) {
        public JsonObject json() {
            return new JsonObject(body);
        }

        public String header(String name) {
            return headers.get(name);
        }
    }

    public static Response get(String url, String... headers) {
        return send("GET", url, null, null, headers);
    }

    /** Sends a PUT whose JSON body has the given string as its {@code value}. */
    public static Response put(String url, String value, String... headers) {
        return putJson(url, new JsonObject().put("value", value).encode(), headers);
    }

    /** Sends a PUT with the given JSON body. */
    public static Response putJson(String url, String body, String... headers) {
        return send("PUT", url, JSON, body, headers);
    }

    public static Response delete(String url, String... headers) {
        return send("DELETE", url, null, null, headers);
    }

    public static Response patch(String url, String... headers) {
        return send("PATCH", url, null, null, headers);
    }

    public static Response post(String url, JsonObject body, String... headers) {
        return post(url, body.encode(), headers);
    }

    /** Sends a POST with the given JSON body. */
    public static Response post(String url, String json, String... headers) {
        return send("POST", url, JSON, json, headers);
    }

    /** Sends a POST without a default content type. */
    public static Response postText(String url, String body, String... headers) {
        return send("POST", url, null, body, headers);
    }

    private static Response send(String method, String url, String contentType, String body, String... headers) {
        HttpRequest<Buffer> request = WebClients.request(WebClients.PLAIN, method, URI.create(url));
        for (int i = 0; i < headers.length; i += 2) {
            request.headers().add(headers[i], headers[i + 1]);
        }
        if (contentType != null && !request.headers().contains("Content-Type")) {
            request.putHeader("Content-Type", contentType);
        }
        try {
            HttpResponse<Buffer> response = WebClients.send(request, body, TIMEOUT);
            return new Response(response.statusCode(), WebClients.text(response), response.headers());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
