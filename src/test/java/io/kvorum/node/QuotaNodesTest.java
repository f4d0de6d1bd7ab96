package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.kvorum.cli.CliTest;
import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.kvorum.client.PutOptions;
import io.kvorum.client.RejectedException;
import io.kvorum.failure.FailureCode;
import io.kvorum.recipe.KvLock;
import io.kvorum.recipe.KvSessionStore;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.testing.Http;
import io.kvorum.testing.Http.Response;
import io.kvorum.testing.TestNodes;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with a few megabytes each. Every key has two replicas, so that a third of the writes are forwarded. */
class QuotaNodesTest extends CliTest {
    private static final String MEMORY = "kvorum.memory";
    private static final List<String> IDS = List.of("node1", "node2", "node3");
    private static final String ENTRY = "x".repeat(16_000);

    private static TestNodes nodes;
    private static KvConnection kv;

    @BeforeAll
    static void start(@TempDir Path directory) {
        nodes = new TestNodes(directory)
                .withLongTimeouts()
                .with(
                        "quorum.n=2",
                        "quorum.w=2",
                        "quorum.r=1",
                        "wal.fsync=never",
                        "log.requests=none",
                        "storage.quotas=cache:=40%,full/=3000,closed/=0,shut/=0");
        System.setProperty(MEMORY, "60m");
        try {
            nodes.start(3);
        } finally {
            System.clearProperty(MEMORY);
        }
        kv = KvClient.connect(
                KvClientOptions.of(IDS.stream().map(nodes::address).toList()));
    }

    @AfterAll
    static void stop() {
        kv.close();
        nodes.close();
    }

    private static double metric(String node, String series) {
        return Http.get(nodes.url(node, "/metrics"))
                .body()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Tag("long")
    void a_cache_writes_three_times_the_room_while_logins_and_locks_never_fail() {
        double room = IDS.stream()
                .mapToDouble(
                        id -> metric(id, "kvorum_record_memory_bytes") + metric(id, "kvorum_record_memory_free_bytes"))
                .sum();
        assertThat(room).isLessThan(30e6);
        KvSharedData shared = KvSharedData.create(kv);
        KvSessionStore sessions = KvSessionStore.create(kv.vertx(), kv.client(), "sessions");
        int perBatch = 8;
        int refused = 0;
        // With two replicas, half as many bytes would be three times the room.
        for (int entry = 0; entry < 1.5 * room / ENTRY.length(); entry += perBatch) {
            List<BatchRequest> puts = IntStream.range(entry, entry + perBatch)
                    .mapToObj(i -> BatchRequest.put("cache:shop:prices:" + i, ENTRY))
                    .toList();
            Future<List<BatchOutcome>> cached = kv.client().batch(puts);
            if (entry % (4 * perBatch) == 0) {
                kv.await(sessions.put(sessions.createSession(60_000)));
                kv.await(shared.lock("job" + entry).compose(KvLock::unlock));
            }
            for (BatchOutcome outcome : kv.await(cached)) {
                if (!outcome.succeeded()) {
                    assertRefused(outcome.failure());
                    refused++;
                }
            }
        }

        assertThat(refused).isPositive();
        for (String id : IDS) {
            double limit = metric(id, "kvorum_quota_limit_bytes{prefix=\"cache:\"}");
            assertThat(limit).isCloseTo(0.4 * room / 3, withinPercentage(1));
            assertThat(metric(id, "kvorum_quota_used_bytes{prefix=\"cache:\"}")).isBetween(0.9 * limit, 1.5 * limit);
            assertThat(Http.get(nodes.url(id, "/health/usable")).status()).isEqualTo(200);
        }
        List<String> usage = run(Map.of("KVORUM_SERVER", nodes.address("node1")), "usage")
                .succeeded()
                .lines();
        assertThat(usage.get(1)).matches("\\S+MiB +(99|100)% +\\d+ +100% +cache:shop:prices:");
        assertThat(usage).anyMatch(line -> line.matches("\\S+MiB +\\S+MiB +\\d+% +node1 +cache:"));
    }

    private static void assertRefused(Throwable failure) {
        assertThat(failure).isInstanceOfSatisfying(RejectedException.class, refusal -> assertThat(refusal.code())
                .contains(FailureCode.QUOTA_EXCEEDED));
    }

    private static void assertRefused(Response answer) {
        assertThat(answer.status()).as(answer.body()).isEqualTo(507);
        assertThat(answer.json().getMap())
                .containsEntry("code", "quota_exceeded")
                .containsEntry("outcome", "not_applied")
                .containsKeys("prefix", "usedBytes", "limitBytes");
    }

    private static String id() {
        return "id=" + System.currentTimeMillis() + "-" + UUID.randomUUID();
    }

    @Test
    void every_kind_of_write_is_refused_at_every_node_and_leaves_no_trace() {
        for (String node : IDS) {
            String url = nodes.url(node, "/kv/closed/k");
            assertRefused(Http.put(url, "v"));
            assertRefused(Http.put(url, ""));
            assertRefused(Http.put(url, "v", "If-None-Match", "*"));
            assertRefused(Http.put(url + "?ttl=keep", "v"));
            assertRefused(Http.put(url + "?" + id(), "v"));
            assertRefused(Http.patch(url + "?add=1"));
            assertRefused(Http.patch(url + "?add=1&" + id()));
            assertRefused(Http.patch(url + "?rate=1&per=1s"));
            assertThat(Http.patch(url + "?rate=1&per=1s&cost=0").status()).isEqualTo(200);
            assertThat(Http.put(url, "v", "If-Match", "*").status()).isEqualTo(412);
        }
        assertRefused(catchThrowable(() -> kv.put("closed/k", "v")));
        assertRefused(catchThrowable(() -> kv.putIfAbsent("closed/k", "v")));
        assertRefused(catchThrowable(() -> kv.add("closed/k", 1)));

        assertThat(IDS).allSatisfy(id -> assertThat(metric(id, "kvorum_quota_used_bytes{prefix=\"closed/\"}"))
                .isZero());
    }

    @Test
    void the_repeat_of_a_plain_write_is_never_refused_because_its_first_attempt_may_be_anywhere() {
        long now = System.currentTimeMillis();
        String url = nodes.url("node1", "/kv/shut/k?id=" + now + "-client&window=" + now + "-" + (now + 20_000));

        assertRefused(Http.put(url + "&first=true", "v"));
        assertThat(Http.put(url, "v").status()).isEqualTo(200);
    }

    @Test
    void the_copy_of_an_insert_gets_its_result_although_the_taken_value_fills_the_quota(@TempDir Path directory) {
        try (TestNodes one = new TestNodes(directory).withLongTimeouts().with("storage.quotas=k=20000")) {
            one.start("node1");
            String url = one.url("node1", "/kv/k");
            String insert = url + "?first=true&" + id();
            String etag = Http.put(insert, ENTRY, "If-None-Match", "*").header("ETag");
            assertThat(Http.delete(url + "?take=true&" + id()).status()).isEqualTo(200);

            Response copy = Http.put(insert, ENTRY, "If-None-Match", "*");
            assertThat(copy.header("ETag")).as(copy.body()).isNotNull().isEqualTo(etag);
        }
    }

    @Test
    void a_write_that_adds_a_sibling_grows_and_one_that_replaces_it_does_not(@TempDir Path directory) {
        try (TestNodes one =
                new TestNodes(directory).withLongTimeouts().with("conflicts=siblings", "storage.quotas=k=10")) {
            one.start("node1");
            String url = one.url("node1", "/kv/k");
            String context = Http.put(url, "one").json().getString("context");

            assertRefused(Http.put(url, "two"));
            assertThat(Http.put(url, "two", "X-Kvorum-Context", context).status())
                    .isEqualTo(200);
        }
    }

    @Test
    void status_and_usage_show_a_quota_as_used_up_while_it_refuses_although_some_room_is_left(@TempDir Path directory) {
        try (TestNodes one = new TestNodes(directory).withLongTimeouts().with("storage.quotas=k=40000")) {
            one.start("node1");
            Map<String, String> server = Map.of("KVORUM_SERVER", one.address("node1"));
            assertThat(Http.put(one.url("node1", "/kv/k1"), ENTRY).status()).isEqualTo(200);
            assertThat(run(server, "cluster", "status").succeeded().out()).doesNotContain("quota");

            assertRefused(Http.put(one.url("node1", "/kv/k2"), ENTRY + ENTRY));

            assertThat(run(server, "cluster", "status").succeeded().out())
                    .contains("Warning: The quota for prefix \"k\" is used up on node1");
            assertThat(run(server, "usage").succeeded().out())
                    .contains("USED differs from SIZE", "prefix \"k\" is used up");
            assertThat(Http.put(one.url("node1", "/kv/k1"), "").status()).isEqualTo(200);
            assertThat(run(server, "cluster", "status").succeeded().out()).doesNotContain("quota");
        }
    }

    @Test
    void a_full_quota_lets_through_what_does_not_grow_and_the_repeats_of_applied_writes() {
        kv.put("full/text", "four");
        kv.put("full/job", "v");
        kv.add("full/counter", 9);
        String create = "/kv/full/created?" + id();
        String add = "/kv/full/added?add=1&" + id();
        Response created = Http.put(nodes.url("node1", create), "v", "If-None-Match", "*");
        Response added = Http.patch(nodes.url("node1", add));
        kv.delete("full/created");
        kv.delete("full/added");
        // Tombstones are never refused, and fill every node beyond its limit.
        kv.batch(IntStream.range(0, 80)
                .mapToObj(i -> BatchRequest.delete("full/gone" + i))
                .toList());

        for (String node : IDS) {
            assertRefused(Http.put(nodes.url(node, "/kv/full/text"), "fiver"));
            assertThat(Http.put(nodes.url(node, "/kv/full/text"), "FOUR").status())
                    .isEqualTo(200);
            assertThat(Http.put(nodes.url(node, create), "v", "If-None-Match", "*")
                            .header("ETag"))
                    .isNotNull()
                    .isEqualTo(created.header("ETag"));
            assertThat(Http.patch(nodes.url(node, add)).header("ETag"))
                    .isNotNull()
                    .isEqualTo(added.header("ETag"));
        }
        assertThat(kv.add("full/counter", 1).value()).isEqualTo(10);
        assertThat(kv.take("full/job").found()).isTrue();
        kv.expire("full/text", Duration.ofHours(1));
        kv.put("full/evicted", Value.text(""), PutOptions.DEFAULT.expires(Instant.ofEpochSecond(1)));
        assertThat(kv.get("full/text").text()).isEqualTo("FOUR");
        assertThat(kv.get("full/created").found()).isFalse();
    }
}
