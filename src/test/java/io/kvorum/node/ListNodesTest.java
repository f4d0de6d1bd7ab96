package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.client.KeyPage;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.testing.Futures;
import io.kvorum.testing.Http;
import io.kvorum.testing.NodeApi;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ListNodesTest extends NodesTest {
    private static final String LINES = "application/x-ndjson";

    private void put(int keys) {
        for (int i = 0; i < keys; i++) {
            assertThat(Http.put(kv("node" + (1 + i % 2), key(i)), "value " + i).status())
                    .isEqualTo(200);
        }
    }

    private static String key(int i) {
        return String.format("key%03d", i);
    }

    private static List<String> keys(int count) {
        return IntStream.range(0, count).mapToObj(ListNodesTest::key).toList();
    }

    private Http.Response list(String node, String query, String... headers) {
        return Http.get(nodes.url(node, "/kv?" + query), headers);
    }

    private static List<String> keysOf(JsonObject page) {
        return page.getJsonArray("keys").stream()
                .map(entry -> ((JsonObject) entry).getString("key"))
                .toList();
    }

    /** All keys, page by page, each page from another node. */
    private List<String> walk(int limit, String... through) {
        List<String> listed = new ArrayList<>();
        String next = "";
        for (int page = 0; next != null; page++) {
            String node = through[page % through.length];
            String query = "limit=" + limit + "&after=" + NodeApi.encode(next);
            // With one member away and another one that receives ranges some key may have too few replicas for a
            // moment.
            Http.Response answer =
                    await().atMost(PATIENCE).until(() -> list(node, query), listing -> listing.status() != 503);
            assertThat(answer.status()).as(answer.body()).isEqualTo(200);
            listed.addAll(keysOf(answer.json()));
            next = answer.json().getString("next");
        }
        return listed;
    }

    @Test
    void every_node_lists_all_keys_in_order_also_while_one_is_dead() {
        nodes.start(3);
        put(50);
        assertThat(walk(7, "node1", "node2", "node3")).isEqualTo(keys(50));
        Http.delete(kv("node1", key(3)));
        nodes.stop("node3");
        Http.delete(kv("node1", key(30)));

        List<String> left = new ArrayList<>(keys(50));
        left.removeAll(List.of(key(3), key(30)));
        assertThat(walk(7, "node1", "node2")).isEqualTo(left);
        assertThat(list("node2", "count=true").json().getInteger("count")).isEqualTo(48);
        String[] lines = list("node1", "values=true", "Accept", LINES).body().split("\n");
        assertThat(lines).hasSize(48);
        JsonObject first = new JsonObject(lines[0]);
        assertThat(first.getString("value")).isEqualTo("value 0");
        assertThat(first.getInteger("bytes")).isEqualTo(7);
    }

    @Test
    void lists_go_on_in_a_cluster_of_five_while_members_join_and_leave() {
        nodes.start(5);
        put(60);
        AtomicBoolean changed = new AtomicBoolean();
        Future<Integer> lists = nodes.vertx("node1").executeBlocking(() -> {
            int complete = 0;
            while (!changed.get() || complete == 0) {
                assertThat(walk(9, "node1", "node2", "node3")).isEqualTo(keys(60));
                complete++;
            }
            return complete;
        });
        nodes.join("node6", "node2");
        Http.post(nodes.url("node1", "/cluster/leave"), new JsonObject().put("id", "node4"));
        nodes.stop("node5");
        changed.set(true);

        assertThat(Futures.await(lists)).isPositive();
        assertThat(walk(9, "node6", "node1")).isEqualTo(keys(60));
    }

    @Test
    void a_directory_has_keys_and_prefixes_in_every_form_of_the_answer() {
        nodes.start(3);
        for (String key : List.of("a/", "a/b", "a/b/", "a/b/1", "a/c/d/1", "a/c/d/2", "a/gone/1", "a/z", "b/1")) {
            Http.put(kv("node1", NodeApi.encode(key)), "of " + key);
        }
        nodes.stop("node3");
        Http.delete(kv("node1", "a/gone/1"));
        String query = "prefix=a/&delimiter=/";

        JsonObject page = list("node2", query + "&values=true").json();
        assertThat(keysOf(page)).containsExactly("a/", "a/b", "a/z");
        assertThat(page.getJsonArray("keys").getJsonObject(2).getString("value"))
                .isEqualTo("of a/z");
        assertThat(page.getJsonArray("prefixes")).containsExactly("a/b/", "a/c/");
        assertThat(page.containsKey("next")).isFalse();
        assertThat(list("node1", query + "&limit=1&after=a/b/0").body().strip())
                .isEqualTo("{\"keys\":[],\"prefixes\":[\"a/c/\"],\"next\":\"a/c/\"}");
        assertThat(list("node1", query + "&after=a/c/").json().getJsonArray("prefixes"))
                .isEmpty();
        assertThat(list("node1", query + "&count=true").json().getInteger("count"))
                .isEqualTo(5);
        assertThat(list("node1", query + "&limit=4", "Accept", LINES).body().lines())
                .map(line -> line.replaceAll(",.*", "}"))
                .containsExactly(
                        "{\"key\":\"a/\"}", "{\"key\":\"a/b\"}", "{\"prefix\":\"a/b/\"}", "{\"prefix\":\"a/c/\"}");
        assertThat(list("node1", "prefix=a/").json().containsKey("prefixes")).isFalse();
        assertThat(list("node1", "delimiter=").json().getString("detail")).contains("\"delimiter\" must not be empty");

        KvClient bus = KvClient.eventBus(nodes.vertx("node1"), "node1");
        assertThat(Futures.await(bus.list(ListOptions.of("a/").delimiter("/d/")))
                        .prefixes())
                .containsExactly("a/c/d/");
    }

    @Test
    void a_list_begins_at_a_key_whatever_lies_just_before_it() {
        nodes.start(2);
        String highest = "a" + Character.toString(Character.MAX_CODE_POINT);
        for (String key : List.of("a", highest + "1", highest + "2", "b", "c", "d")) {
            assertThat(Http.put(kv("node1", NodeApi.encode(key)), "v").status()).isEqualTo(200);
        }

        JsonObject first = list("node1", "from=b&limit=1").json();
        assertThat(keysOf(first)).containsExactly("b");
        assertThat(first.getString("next")).isEqualTo("b");
        assertThat(keysOf(list("node2", "from=b&after=b").json())).containsExactly("c", "d");
        assertThat(keysOf(list("node2", "from=bb&after=a").json())).containsExactly("c", "d");
        assertThat(list("node2", "from=b&count=true").json().getInteger("count"))
                .isEqualTo(3);
        assertThat(list("node2", "from=b", "Accept", LINES).body().lines()).hasSize(3);
        assertThat(keysOf(list("node2", "from=" + "b".repeat(1024)).json())).containsExactly("c", "d");

        KvClient http = KvClient.http(nodes.vertx("node1"), KvClientOptions.of(nodes.url("node2", "")));
        for (KvClient client : List.of(http, KvClient.eventBus(nodes.vertx("node1"), "node1"))) {
            KeyPage page = Futures.await(
                    client.list(ListOptions.DEFAULT.from("b").limit(2).values(true)));
            assertThat(page.entries()).map(entry -> entry.key() + entry.text()).containsExactly("bv", "cv");
            Futures.await(client.close());
        }
    }
}
