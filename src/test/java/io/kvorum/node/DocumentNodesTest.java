package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.GetResult;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.testing.RandomJson;
import io.kvorum.testing.Seeds;
import io.kvorum.version.Value;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** JSON documents on whole nodes. */
@Tag("long")
class DocumentNodesTest extends NodesTest {
    private static final List<String> ALL = List.of("node1", "node2", "node3", "node4");

    /** Nodes of the released level take none, for some of them would not know what it is. */
    private void awaitDocuments() {
        ALL.forEach(node -> await(node + " takes documents")
                .atMost(PATIENCE)
                .until(() -> Http.putJson(kv(node, "first?raw"), "[]").status() == 200));
    }

    @Test
    void documents_keep_their_bytes_through_every_node_and_across_a_restart() {
        nodes.start(4);
        awaitDocuments();
        Map<String, String> written = new TreeMap<>();
        KvClient client = KvClient.http(nodes.vertx("node3"), KvClientOptions.of(nodes.address("node2")));
        Seeds.forEach(40, (random, i) -> {
            String document = RandomJson.document(random);
            String key = "k" + i;
            written.put(key, document);
            // One of the four is no replica, and passes the write on.
            String node = ALL.get(i % ALL.size());
            if (random.nextBoolean()) {
                assertThat(Http.putJson(kv(node, key), "{\"value\":" + document + "}")
                                .status())
                        .isEqualTo(200);
            } else {
                Futures.await(client.put(key, Value.json(document), PutOptions.DEFAULT));
            }
            assertThat(Http.get(kv(ALL.get(random.nextInt(4)), key + "?raw")).body())
                    .isEqualTo(document);
        });
        String lines = Http.get(nodes.url("node3", "/kv?prefix=k&values=true"), "Accept", "application/x-ndjson")
                .body();
        assertThat(lines.lines().map(line -> new JsonObject(line).getString("key")))
                .containsExactlyElementsOf(written.keySet());
        nodes.stop("node1");
        nodes.start("node1");
        written.forEach((key, document) -> {
            assertThat(Http.get(kv("node1", key + "?r=all")).body())
                    .startsWith("{\"key\":\"" + key + "\",\"value\":" + document + ",\"clock\"");
            GetResult read = Futures.await(client.get(key));
            assertThat(read.value()).isEqualTo(Value.json(document));
        });
        Futures.await(client.close());
    }

    /** A JsonObject forgets how a document was spelt, and nothing that it says. */
    @Test
    void documents_mean_the_same_after_a_way_over_objects() {
        nodes.start(1);
        await().atMost(PATIENCE)
                .until(() -> Http.putJson(kv("node1", "first?raw"), "[]").status() == 200);
        Vertx vertx = nodes.vertx("node1");
        KvClient bus = KvClient.eventBus(vertx, "node1");
        KvClient http = KvClient.http(vertx, KvClientOptions.of(nodes.address("node1")));
        Seeds.forEach(100, (random, i) -> {
            Value document = Value.json(RandomJson.document(random));
            Futures.await(bus.put("bus", document, PutOptions.DEFAULT));
            BatchRequest put = BatchRequest.put("batch", document, PutOptions.DEFAULT);
            assertThat(Futures.await(http.batch(List.of(put)))).allMatch(BatchOutcome::succeeded);
            for (String key : List.of("bus", "batch")) {
                assertSame(Http.get(kv("node1", key + "?raw")).body(), document);
                assertSame(Futures.await(bus.get(key)).text(), document);
                BatchRequest get = BatchRequest.get(key);
                assertSame(Futures.await(http.batch(List.of(get))).get(0).got().text(), document);
            }
        });
        Futures.await(http.close());
    }

    private static void assertSame(String json, Value document) {
        ObjectMapper exact = new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
        Comparator<JsonNode> byValue = (a, b) ->
                a.isNumber() && b.isNumber() ? a.decimalValue().compareTo(b.decimalValue()) : a.equals(b) ? 0 : 1;
        try {
            assertThat(exact.readTree(json).equals(byValue, exact.readTree(document.asText())))
                    .as(json + " is " + document)
                    .isTrue();
        } catch (JsonProcessingException e) {
            throw new AssertionError(json, e);
        }
    }

    @Test
    void a_document_beside_text_of_the_same_bytes_is_a_sibling() {
        nodes.with("conflicts=siblings").start(1);
        await().atMost(PATIENCE)
                .until(() -> Http.putJson(kv("node1", "k"), "{\"value\":1}").status() == 200);
        Http.put(kv("node1", "k"), "1");
        Http.putJson(kv("node1", "k"), "{\"value\":1}");
        Http.Response both = Http.get(kv("node1", "k"));
        assertThat(both.status()).isEqualTo(300);
        assertThat(both.json().getJsonArray("siblings"))
                .extracting(sibling -> ((JsonObject) sibling).getValue("value"))
                .containsExactlyInAnyOrder(1, "1");
        assertThat(Http.get(kv("node1", "k?raw")).status()).isEqualTo(300);
    }
}
