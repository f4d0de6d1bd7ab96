package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Http;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A cluster that cannot keep a condition says so, and does not write without it. */
class ConditionalRefusalsTest extends NodesTest {
    @Test
    void a_cluster_that_keeps_siblings_refuses_and_gives_several_values_no_etag() {
        nodes.with("conflicts=siblings").start(1);
        assertRefused("needs_lww");
        assertThat(Http.put(kv("node1", "k"), "beside").header("ETag")).isNull();
        assertThat(Http.get(kv("node1", "k")).header("ETag")).isNull();

        // Keeping the expiry needs no round here.
        JsonObject first = Http.put(kv("node1", "kept") + "?ttl=1h", "first").json();
        assertThat(Http.put(kv("node1", "kept") + "?ttl=keep", "next", "X-Kvorum-Context", first.getString("context"))
                        .json()
                        .getString("expires"))
                .isNotNull()
                .isEqualTo(first.getString("expires"));
    }

    private void assertRefused(String code) {
        String url = kv("node1", "k");
        String etag = Http.put(url, "plain").header("ETag");
        assertThat(List.of(
                        Http.put(url, "v", "If-None-Match", "*"),
                        Http.put(url, "v", "If-Match", etag),
                        Http.patch(url + "?ttl=1h", "If-Match", etag),
                        Http.delete(url, "If-Match", etag),
                        Http.patch(url + "?add=1"),
                        Http.delete(url + "?take=true"),
                        Http.get(url + "?r=linearizable")))
                .extracting(answer -> answer.status() + " " + answer.json().getString("code"))
                .containsOnly("409 " + code);
        assertThat(Http.get(url).header("ETag")).isEqualTo(etag);
    }
}
