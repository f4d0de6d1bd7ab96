package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Http;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Values that end, in whole nodes. */
@Tag("long")
class ExpiryNodesTest extends NodesTest {
    /** Starts nodes and waits until all of them know of values that end. */
    private void start(int count) {
        nodes.start(count);
        for (int i = 1; i <= count; i++) {
            String node = "node" + i;
            await().atMost(PATIENCE)
                    .until(() -> Http.put(kv(node, "first?ttl=1h"), "v").status() == 200);
        }
    }

    private void awaitAbsent(String node, String key) {
        await().atMost(PATIENCE).until(() -> Http.get(kv(node, key)).status() == 404);
    }

    @Test
    void a_value_is_there_until_its_end_on_every_node_and_the_answers_tell_when_that_is() {
        start(3);
        nodes.stop("node3");
        Instant before = Instant.now();
        Http.Response written = Http.put(kv("node1", "session?ttl=24h"), "v");
        assertThat(written.status()).isEqualTo(200);
        String expires = written.json().getString("expires");
        assertThat(Instant.parse(expires))
                .isBetween(before.plus(Duration.ofHours(23)), before.plus(Duration.ofHours(25)));

        Http.Response read = Http.get(kv("node2", "session"));
        assertThat(read.json().getString("value")).isEqualTo("v");
        assertThat(read.json().getString("expires")).isEqualTo(expires);
        assertThat(read.header("X-Kvorum-Expires")).isEqualTo(expires);

        Http.put(kv("node1", "session?ttl=1ms"), "v");
        awaitAbsent("node1", "session");
        awaitAbsent("node2", "session");
        JsonObject absent = Http.get(kv("node2", "session")).json();
        assertThat(absent.getString("code")).isEqualTo("not_found");
        assertThat(absent.getString("context")).isNotEmpty();
    }

    @Test
    void a_list_says_when_values_end_and_leaves_out_those_that_have() {
        start(3);
        Http.Response written = Http.put(kv("node1", "session?ttl=24h"), "v");
        Http.put(kv("node1", "past?ttl=1ms"), "v");
        awaitAbsent("node1", "past");
        for (String query : new String[] {"/kv?after=first", "/kv?after=first&values=true"}) {
            await().atMost(PATIENCE).untilAsserted(() -> {
                JsonArray keys = Http.get(nodes.url("node2", query)).json().getJsonArray("keys");
                assertThat(keys).hasSize(1);
                assertThat(keys.getJsonObject(0).getString("key")).isEqualTo("session");
                assertThat(keys.getJsonObject(0).getString("expires"))
                        .isEqualTo(written.json().getString("expires"));
            });
        }
    }

    @Test
    void a_later_write_without_an_end_lasts_and_one_with_an_end_in_the_past_is_never_seen() {
        start(1);
        Http.put(kv("node1", "k?ttl=1ms"), "first");
        awaitAbsent("node1", "k");

        assertThat(Http.put(kv("node1", "k"), "second").json().containsKey("expires"))
                .isFalse();
        assertThat(Http.get(kv("node1", "k")).json().getString("value")).isEqualTo("second");

        Http.put(kv("node1", "k?expires=2001-01-01T00:00:00Z"), "third");
        assertThat(Http.get(kv("node1", "k")).status()).isEqualTo(404);
    }

    @Test
    void a_patch_changes_the_end_alone_on_all_nodes_with_one_of_them_dead() {
        start(3);
        nodes.stop("node3");
        JsonObject written = Http.put(kv("node1", "k?ttl=1h"), "v").json();

        Http.Response changed = Http.patch(kv("node2", "k?ttl=7d&returnBody=true"));
        assertThat(changed.status()).as(changed.body()).isEqualTo(200);
        assertThat(changed.json().getString("value")).isEqualTo("v");
        assertThat(changed.json().getString("expires")).isGreaterThan(written.getString("expires"));
        assertThat(changed.json().getString("context")).isNotEqualTo(written.getString("context"));
        assertThat(Http.get(kv("node1", "k")).json().getString("expires"))
                .isEqualTo(changed.json().getString("expires"));

        assertThat(Http.patch(kv("node1", "k?ttl=none")).json().containsKey("expires"))
                .isFalse();
        assertThat(Http.get(kv("node2", "k")).json().containsKey("expires")).isFalse();

        Http.patch(kv("node1", "k?ttl=1ms"));
        awaitAbsent("node2", "k");
        assertThat(Http.patch(kv("node1", "k?ttl=1h")).json().getString("code")).isEqualTo("not_found");
        assertThat(Http.patch(kv("node1", "none?ttl=1h")).status()).isEqualTo(404);
    }

    @Test
    void a_node_that_owns_nothing_of_a_key_has_another_change_its_end() {
        start(3);
        nodes.join("node4", "node1");
        await().atMost(PATIENCE).until(() -> members("node3").size() == 4);
        String key = IntStream.range(0, 1_000)
                .mapToObj(i -> "key" + i)
                .filter(any -> !owners(any).contains("node4"))
                .findFirst()
                .orElseThrow();
        await().atMost(PATIENCE)
                .until(() -> Http.put(kv("node4", key + "?ttl=1h"), "v").status() == 200);

        assertThat(Http.get(kv("node1", key)).json().getString("expires")).isNotNull();
        assertThat(Http.patch(kv("node4", key + "?ttl=none")).status()).isEqualTo(200);
        assertThat(Http.get(kv("node1", key)).json().containsKey("expires")).isFalse();
        assertThat(Http.patch(kv("node4", "absent-" + key + "?ttl=1h")).status())
                .isEqualTo(404);
    }

    @Test
    void the_end_of_several_values_cannot_be_changed_before_one_of_them_is_chosen() {
        nodes.with("conflicts=siblings");
        start(1);
        Http.put(kv("node1", "k"), "one");
        Http.put(kv("node1", "k"), "two");

        assertThat(Http.patch(kv("node1", "k?ttl=1h")).json().getString("code")).isEqualTo("too_many_siblings");

        String context = Http.get(kv("node1", "k")).json().getString("context");
        Http.put(kv("node1", "k"), "both", "X-Kvorum-Context", context);
        assertThat(Http.patch(kv("node1", "k?ttl=1h")).json().getString("expires"))
                .isNotNull();
    }

    @Test
    void a_batch_writes_and_changes_ends_too_and_its_query_says_when_others_end() {
        start(1);
        String moment = "2030-12-24T20:15:30.123Z";
        JsonArray answers = new JsonArray(Http.post(
                        nodes.url("node1", "/kv?ttl=1h"),
                        new JsonArray()
                                .add(new JsonObject().put("key", "a").put("value", "v"))
                                .add(new JsonObject()
                                        .put("op", "patch")
                                        .put("key", "a")
                                        .put("ttl", "none"))
                                .add(new JsonObject().put("op", "get").put("key", "a"))
                                .add(new JsonObject()
                                        .put("key", "b")
                                        .put("value", "v")
                                        .put("expires", moment))
                                .encode())
                .body());

        assertThat(answers.getJsonObject(0).getString("expires")).isNotNull();
        assertThat(answers.getJsonObject(2).getString("value")).isEqualTo("v");
        assertThat(answers.getJsonObject(2).containsKey("expires")).isFalse();
        assertThat(answers.getJsonObject(3).getString("expires")).isEqualTo(moment);
    }
}
