package io.kvorum.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.Http;
import io.kvorum.testing.NodeApi;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** An add, a take and a create that leave receipts, for nodes at level 6 or above. A further key keeps their id for a later repeat. */
final class WritesWithIds {
    private WritesWithIds() {}

    /** Outside the set's own prefix, whose list {@link SampleKeys} compares. */
    private static String url(NodeApi node, String set, String key) {
        return node.base().resolve("/kv/" + NodeApi.encode("ids/" + set + key)).toString();
    }

    /** Returns the responses to the first attempts. */
    static List<Http.Response> write(String set, NodeApi node) {
        assertThat(Http.put(url(node, set, "ticket") + "?w=all", "first").status())
                .isEqualTo(200);
        String time = await().atMost(Duration.ofMinutes(1))
                .until(() -> Http.get(url(node, set, "id")).header("X-Kvorum-Time"), Objects::nonNull);
        String id = time + "-shop7";
        List<Http.Response> answers = send(set, node, id + "&first=true");
        assertThat(answers).extracting(Http.Response::status).containsOnly(200);
        assertThat(Http.put(url(node, set, "id") + "?w=all", id).status()).isEqualTo(200);
        return answers;
    }

    private static List<Http.Response> send(String set, NodeApi node, String id) {
        String query = "?w=all&id=" + id;
        return List.of(
                LwwKeys.served(() -> Http.patch(url(node, set, "count") + query + "&add=2")),
                LwwKeys.served(() -> Http.delete(url(node, set, "ticket") + query + "&take=true")),
                LwwKeys.served(() -> Http.put(url(node, set, "lock") + query, "mine", "If-None-Match", "*")));
    }

    private static List<Http.Response> repeat(String set, NodeApi node) {
        List<Http.Response> answers = send(set, node, value(node, set, "id"));
        assertThat(value(node, set, "count")).isEqualTo("2");
        return answers;
    }

    private static String value(NodeApi node, String set, String key) {
        return LwwKeys.served(() -> Http.get(url(node, set, key) + "?raw&r=all"))
                .body();
    }

    /** Writes by way of one node, and gets the same results from repeats at the other. */
    static void assertAnsweredAgain(String set, NodeApi first, NodeApi second) {
        List<String> results = results(write(set, first));
        assertThat(results(repeat(set, second))).isEqualTo(results);
    }

    private static List<String> results(List<Http.Response> answers) {
        return answers.stream()
                .map(answer -> answer.status() + " " + answer.json().getValue("value") + " " + answer.header("ETag"))
                .toList();
    }

    /** Repeats writes of long ago. Their receipts may have expired, but none may be applied again or reported as refused. */
    static void assertNotAppliedAgain(String set, NodeApi node) {
        assertThat(repeat(set, node)).extracting(Http.Response::status).isSubsetOf(200, 504);
    }
}
