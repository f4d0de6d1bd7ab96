package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Coverage;
import io.kvorum.testing.NodeApi;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Far more large values come or are asked for at once than there is memory. */
@Tag("long")
class LargeValuesIT {
    private static final int VALUES = 20;
    private static final int CLIENTS = 300;
    private static final int ROUNDS = Coverage.byDepth(1, 2);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String VALUE = "x".repeat(1_000_000);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path directory;

    @Test
    void reads_that_there_is_no_memory_for_wait_or_are_refused_and_the_node_lives_on() {
        List<LocalNode> nodes =
                LocalNodes.three(directory).use(Jvm.current().withG1()).all();
        try {
            LocalNodes.startServing(nodes);
            LocalNode asked = nodes.get(0);
            for (int i = 0; i < VALUES; i++) {
                NodeApi.Response written = asked.api().put("large" + i, VALUE);
                assertThat(written.status()).as(written::text).isEqualTo(200);
            }
            assertThat(asked.api().put("small", "s").status()).isEqualTo(200);

            List<Integer> statuses = atOnce(i -> read(asked.api().base(), i));
            assertThat(statuses).isSubsetOf(200, 503).contains(200);

            assertLivesOn(asked);
            for (LocalNode node : nodes) {
                assertThat(node.process().output()).doesNotContain("OutOfMemoryError");
            }
        } finally {
            nodes.forEach(LocalNode::close);
        }
    }

    @Test
    void a_node_whose_memory_is_full_of_records_refuses_what_it_has_no_room_for_and_lives_on() {
        try (LocalNode node = LocalNode.single(directory).use(Jvm.current().withG1())) {
            node.start();
            node.awaitReady();
            NodeApi api = node.api();
            assertThat(api.put("small", "s").status()).isEqualTo(200);
            int filled = 0;
            while (api.put("large" + filled, VALUE).status() == 200) {
                filled++;
            }
            assertThat(api.put("one more", VALUE).status()).isEqualTo(507);
            assertThat(filled).isGreaterThan(VALUES);

            for (int round = 0; round < ROUNDS; round++) {
                List<Integer> statuses = atOnce(i -> i % 2 == 0 ? read(api.base(), i / 2) : write(api.base(), i / 2));
                assertThat(statuses).isSubsetOf(200, 503, 504).contains(200);
            }

            assertLivesOn(node);
            assertThat(node.process().output()).doesNotContain("OutOfMemoryError");
        }
    }

    private static void assertLivesOn(LocalNode node) {
        assertThat(node.api().get("small").value()).isEqualTo("s");
        assertThat(node.api().get("large0").value()).isEqualTo(VALUE);
    }

    private static HttpRequest read(URI base, int number) {
        return HttpRequest.newBuilder(base.resolve("/kv/large" + number % VALUES))
                .timeout(PATIENCE)
                .build();
    }

    private static HttpRequest write(URI base, int number) {
        return HttpRequest.newBuilder(base.resolve("/kv/large" + number % VALUES))
                .timeout(PATIENCE)
                .header("Content-Type", "text/plain")
                .PUT(BodyPublishers.ofString(VALUE))
                .build();
    }

    private List<Integer> atOnce(IntFunction<HttpRequest> requests) {
        List<CompletableFuture<HttpResponse<Void>>> answers = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            answers.add(client.sendAsync(requests.apply(i), BodyHandlers.discarding()));
        }
        return answers.stream().map(answer -> answer.join().statusCode()).toList();
    }
}
