package io.kvorum.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Http;
import io.kvorum.testing.NodeApi;
import io.kvorum.version.ConflictPolicy;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Documents, values that end and reserved keys, for nodes at level 4 or above where the last write wins. Every end is long past or
 * far ahead, so what is found does not depend on the day.
 */
public final class LwwKeys extends SampleKeys {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final String FAR = "2120-12-24T20:15:30.123Z";
    private static final String END = "?expires=" + FAR;
    private static final String ENDED = "?expires=2020-01-01T00:00:00Z";

    private static final String TEXT = "{\"value\":\"wörld 😀\"}";
    private static final String WORLD = "wörld 😀";
    private static final String DOCUMENT = "{\"z\": 1.10,\n \"a\":[null,true,12345678901234567890]}";

    private static final String[] IF_ABSENT = {"If-None-Match", "*"};
    private static final String[] IF_PRESENT = {"If-Match", "*"};

    private static final List<Sample> SAMPLES = List.of(
            new Sample("document", DOCUMENT, null, put("?raw", DOCUMENT)),
            new Sample("end changed", WORLD, FAR, put("?ttl=1h", TEXT), patch(END)),
            new Sample("end taken away", WORLD, null, put("?ttl=1h", TEXT), patch("?ttl=none")),
            new Sample("ended", null, null, put("", TEXT), put(ENDED, TEXT)),
            new Sample("ending", WORLD, FAR, put(END, TEXT)),
            new Sample("ending, then lasting", "7", null, put(END, TEXT), put("?raw", "7")),
            new Sample("number", "42", null, put("?raw", "42")),
            new Sample("reserved", WORLD, null, put("", TEXT, IF_ABSENT)),
            new Sample("reserved after a plain write", "2", null, put("", TEXT), put("?raw", "2", IF_PRESENT)),
            new Sample("reserved and deleted", null, null, put("", TEXT, IF_ABSENT), delete(IF_PRESENT)),
            new Sample("reserved and ended", null, null, put(ENDED, TEXT, IF_ABSENT)),
            new Sample("reserved and ending", WORLD, FAR, put("?ttl=1h", TEXT, IF_ABSENT), patch(END, IF_PRESENT)),
            new Sample("reserved, then plain", DOCUMENT, null, put("", TEXT, IF_ABSENT), put("?raw", DOCUMENT)),
            new Sample("text", WORLD, null, put("", TEXT)));

    /**
     * One key; all stand in the order of a list.
     *
     * @param found the raw value after the writes, null for none
     * @param expires when that ends, null for never
     */
    private record Sample(String key, String found, String expires, List<Write> writes) {
        Sample(String key, String found, String expires, Write... writes) {
            this(key, found, expires, List.of(writes));
        }
    }

    private interface Write {
        Http.Response send(String url, String w);
    }

    private static Write put(String query, String body, String... headers) {
        return (url, w) -> Http.putJson(url + with(query, w), body, headers);
    }

    private static Write patch(String query, String... headers) {
        return (url, w) -> Http.patch(url + with(query, w), headers);
    }

    private static Write delete(String... headers) {
        return (url, w) -> Http.delete(url + with("", w), headers);
    }

    private static String with(String query, String w) {
        return query + (query.isEmpty() ? "?w=" : "&w=") + w;
    }

    private static String url(NodeApi node, String key) {
        return node.base().resolve("/kv/" + NodeApi.encode(key)).toString();
    }

    /** Asks again while nothing was applied: voters take a moment to follow the members. */
    static Http.Response served(Callable<Http.Response> request) {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(request, answer -> answer.status() != 503);
    }

    @Override
    ConflictPolicy policy() {
        return ConflictPolicy.LWW;
    }

    @Override
    void write(String set, List<NodeApi> nodes, String w) {
        int next = 0;
        for (Sample sample : SAMPLES) {
            for (Write write : sample.writes()) {
                String url = url(nodes.get(next++ % nodes.size()), set + sample.key());
                Http.Response answer = served(() -> write.send(url, w));
                assertThat(answer.status()).as("%s: %s", url, answer.body()).isEqualTo(200);
            }
        }
    }

    @Override
    public void assertFound(String set, NodeApi node) {
        for (Sample sample : SAMPLES) {
            String url = url(node, set + sample.key());
            Http.Response answer = served(() -> Http.get(url + "?raw&r=all"));
            assertThat(answer.status()).as("%s: %s", url, answer.body()).isEqualTo(sample.found() == null ? 404 : 200);
            if (sample.found() != null) {
                assertThat(answer.body()).as(url).isEqualTo(sample.found());
                assertThat(answer.header("X-Kvorum-Expires")).as(url).isEqualTo(sample.expires());
                assertThat(answer.header("Content-Type"))
                        .as(url)
                        .startsWith(sample.found().equals(WORLD) ? "text/plain" : "application/json");
            }
        }
        Http.Response listed = served(() -> Http.get(node.base().resolve("/kv?prefix=") + NodeApi.encode(set)));
        assertThat(listed.json().getJsonArray("keys"))
                .extracting(entry -> ((JsonObject) entry).getString("key"))
                .isEqualTo(lasting(set));
    }

    /** Replaces or creates every key of a set on a condition: one node tells what stands, and the other one writes. */
    void assertConditionsHold(String set, NodeApi reader, NodeApi writer) {
        for (Sample sample : SAMPLES) {
            String key = set + sample.key();
            String etag =
                    served(() -> Http.get(url(reader, key) + "?r=linearizable")).header("ETag");
            assertThat(etag == null).as(key).isEqualTo(sample.found() == null);
            String[] unchanged = etag == null ? IF_ABSENT : new String[] {"If-Match", etag};
            assertThat(served(() -> Http.put(url(writer, key), "first", unchanged))
                            .status())
                    .as(key)
                    .isEqualTo(200);
            assertThat(served(() -> Http.put(url(reader, key), "second", unchanged))
                            .status())
                    .as(key)
                    .isEqualTo(412);
        }
    }

    @Override
    void assertHeld(List<String> sets, MemoryStore store) {
        for (String set : sets) {
            for (Sample sample : SAMPLES) {
                if (sample.found() != null) {
                    assertThat(store.values(set + sample.key()))
                            .as(set + sample.key())
                            .extracting(value -> new String(value.bytes(), UTF_8))
                            .containsExactly(sample.found());
                }
            }
        }
    }

    @Override
    List<String> lasting(String set) {
        return SAMPLES.stream()
                .filter(sample -> sample.found() != null)
                .map(sample -> set + sample.key())
                .toList();
    }
}
