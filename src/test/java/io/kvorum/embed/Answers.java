package io.kvorum.embed;

import static io.kvorum.testing.Futures.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.testing.ApiBaseline;
import io.kvorum.testing.RawHttp;
import io.vertx.core.Vertx;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the answers of node1 offer, each line after the request and its status: headers of Kvorum's own, and members of the body. */
final class Answers {
    static final String JSON = "application/json";
    static final String LINES = "application/x-ndjson";

    private static final Pattern SERIES = Pattern.compile("(?m)^((?:kvorum|process|jvm_memory)_\\w+(?:\\{[^}]*})?) ");

    private final Vertx vertx;
    private final int port;
    private final Set<String> lines = new TreeSet<>();
    private long nowMillis;

    Answers(Vertx vertx, int port) {
        this.vertx = vertx;
        this.port = port;
    }

    Set<String> lines() {
        return lines;
    }

    /** Sets the time that is sent in place of {@code NOW} in a target, so that the list is the same in every run. */
    void setNow(long millis) {
        nowMillis = millis;
    }

    /** @param request method and target; what follows after a further space only tells it from others in the list */
    RawHttp.Response http(String request, String type, String body, String... more) {
        String[] words = request.replace("NOW", Long.toString(nowMillis)).split(" ", 3);
        List<String> headers = new ArrayList<>(List.of(more));
        headers.addAll(List.of("Content-Type", type, "Accept", type.equals(LINES) ? LINES : "*/*"));
        byte[] bytes = body.isEmpty() ? null : body.getBytes(UTF_8);
        RawHttp.Response answer = RawHttp.send(port, words[0], words[1], bytes, headers.toArray(String[]::new));
        String line = request + " is " + answer.status();
        lines.add(line);
        answer.headers().keySet().stream()
                .filter(header -> header.matches("x-.*|allow|retry-after|etag|www-authenticate"))
                .forEach(header -> lines.add(line + ", header " + header));
        objects(answer).forEach(object -> add(line, object));
        return answer;
    }

    /** The body, the items of its array, or its lines. */
    private static Stream<JsonObject> objects(RawHttp.Response answer) {
        String type = answer.header("Content-Type");
        if (type == null || !type.contains("json") || answer.body().length == 0) {
            return Stream.empty();
        }
        if (type.startsWith(LINES)) {
            return answer.text().lines().map(JsonObject::new);
        }
        return Json.decodeValue(answer.text()) instanceof JsonArray items
                ? items.stream().map(JsonObject.class::cast)
                : Stream.of(answer.json());
    }

    JsonObject bus(String action, JsonObject message) {
        JsonObject answer = await(vertx.eventBus().<JsonObject>request("kvorum.node1.kv." + action, message))
                .body();
        add(action + " " + message.encode(), answer);
        return answer;
    }

    /** Adds the members of any object. */
    void add(String line, JsonObject answer) {
        for (String member : ApiBaseline.members(answer)) {
            lines.add(line + ", " + member.replaceAll("node\\d(@[0-9a-f]+)?", "<node>"));
        }
    }

    /** Alarms ask for certain kinds and results. The values of all other labels tell of one cluster, and are left out. */
    static List<String> series(String metrics) {
        return SERIES.matcher(metrics)
                .results()
                .map(found -> found.group(1).replaceAll("(?<!\\b(kind|result))=\"[^\"]*\"", ""))
                .toList();
    }
}
