package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Http;
import io.kvorum.version.Level;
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
    }

    @Test
    void a_cluster_that_is_held_at_the_level_before_refuses() {
        nodes.with("cluster.maxLevel=" + (Level.CONDITIONAL_WRITES.number() - 1))
                .start(1);
        assertRefused("level_not_reached");
    }

    private void assertRefused(String code) {
        String url = kv("node1", "k");
        String etag = Http.put(url, "plain").header("ETag");
        assertThat(List.of(
                        Http.put(url, "v", "If-None-Match", "*"),
                        Http.put(url, "v", "If-Match", etag),
                        Http.patch(url + "?ttl=1h", "If-Match", etag),
                        Http.delete(url, "If-Match", etag),
                        Http.get(url + "?r=linearizable")))
                .extracting(answer -> answer.status() + " " + answer.json().getString("code"))
                .containsOnly("409 " + code);
        assertThat(Http.get(url).header("ETag")).isEqualTo(etag);
    }
}
