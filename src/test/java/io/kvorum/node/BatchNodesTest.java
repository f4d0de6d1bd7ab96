package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Http;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class BatchNodesTest extends NodesTest {
    private static final int KEYS = 300;

    private List<JsonObject> batch(String node, JsonArray items) {
        Http.Response answer =
                Http.postText(nodes.url(node, "/kv"), items.encode(), "Content-Type", "application/json");
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return new JsonArray(answer.body()).stream().map(JsonObject.class::cast).toList();
    }

    private static JsonArray puts(String value) {
        return new JsonArray(IntStream.range(0, KEYS)
                .mapToObj(i -> new JsonObject().put("key", "k" + i).put("value", value + i))
                .toList());
    }

    private static JsonArray gets() {
        return new JsonArray(IntStream.range(0, KEYS)
                .mapToObj(i -> new JsonObject().put("op", "get").put("key", "k" + i))
                .toList());
    }

    private void assertWritten(String through, String value) {
        assertThat(batch(through, puts(value))).hasSize(KEYS).allSatisfy(answer -> assertThat(
                        answer.getInteger("status"))
                .as(answer.encode())
                .isEqualTo(200));
    }

    private void assertHolds(String asked, String value) {
        List<String> expected =
                IntStream.range(0, KEYS).mapToObj(i -> value + i).toList();
        assertThat(batch(asked, gets()).stream().map(answer -> answer.getString("value")))
                .isEqualTo(expected);
    }

    @Test
    void a_batch_works_through_any_node_also_while_one_is_dead() {
        nodes.start(3);
        assertWritten("node1", "a");
        assertHolds("node2", "a");
        nodes.stop("node3");
        assertWritten("node2", "b");
        assertHolds("node1", "b");
        nodes.start("node3");
        await().atMost(PATIENCE).until(() -> IntStream.range(0, KEYS)
                .allMatch(i -> String.valueOf(held("node3", "k" + i)).contains("\"b" + i + "\"")));
    }

    @Test
    void a_batch_does_not_wait_for_a_node_that_hangs() throws Exception {
        nodes.start(3);
        CountDownLatch end = new CountDownLatch(1);
        CountDownLatch hanging = new CountDownLatch(1);
        nodes.vertx("node3").runOnContext(now -> {
            hanging.countDown();
            awaitQuietly(end);
        });
        hanging.await();
        try {
            assertWritten("node1", "a");
            assertHolds("node2", "a");
        } finally {
            end.countDown();
        }
    }

    private static void awaitQuietly(CountDownLatch end) {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void without_a_quorum_each_item_says_what_became_of_it() {
        nodes.start(3);
        nodes.stop("node2");
        nodes.stop("node3");
        assertThat(batch("node1", puts("a"))).hasSize(KEYS).allSatisfy(answer -> assertThat(answer.getString("code"))
                .isIn("outcome_unknown", "write_quorum_unavailable"));
    }

    @Test
    void keys_that_were_listed_can_be_put_as_they_are() {
        nodes.start(1);
        assertThat(batch(
                        "node1",
                        new JsonArray()
                                .add(new JsonObject().put("key", "text").put("value", "ä\n"))
                                .add(new JsonObject().put("key", "json").put("value", new JsonObject().put("a", 1)))
                                .add(new JsonObject()
                                        .put("key", "ends")
                                        .put("value", "x")
                                        .put("ttl", "1h"))
                                .add(new JsonObject()
                                        .put("key", "bytes")
                                        .put("valueBase64", "/w==")
                                        .put("contentType", "image/png"))))
                .allMatch(answer -> answer.getInteger("status") == 200);
        String listed = Http.get(nodes.url("node1", "/kv?values=true"), "Accept", "application/x-ndjson")
                .body();
        Http.Response copied = Http.postText(
                nodes.url("node1", "/kv"),
                listed.replace("\"key\":\"", "\"key\":\"copy:"),
                "Content-Type",
                "application/x-ndjson");
        assertThat(copied.body().lines().map(line -> new JsonObject(line).getInteger("status")))
                .containsExactly(200, 200, 200, 200);
        String copies = Http.get(nodes.url("node1", "/kv?values=true&prefix=copy:"), "Accept", "application/x-ndjson")
                .body();
        assertThat(withoutTimes(copies.replace("copy:", ""))).isEqualTo(withoutTimes(listed));
    }

    private static String withoutTimes(String lines) {
        return lines.lines()
                .map(line -> line.replaceAll("\"timestamp\":\"[^\"]*\"", ""))
                .collect(Collectors.joining("\n"));
    }
}
