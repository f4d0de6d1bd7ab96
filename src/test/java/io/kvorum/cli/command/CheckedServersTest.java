package io.kvorum.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.CliTest;
import io.kvorum.client.FakeHttpNode;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.UnavailableException;
import io.kvorum.failure.FailureCode;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckedServersTest extends CliTest {
    private static final String RANGES = "GET /cluster/ranges";
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final CommandSession session = new CommandSession();
    private FakeHttpNode other;

    @BeforeEach
    void startOther() {
        other = anotherNode();
        node.routeInTurn(RANGES, cluster("kv", "1"));
    }

    @AfterEach
    void close() {
        session.close();
    }

    private static JsonObject cluster(String name, String id) {
        return JsonObject.of("cluster", name, "clusterId", id);
    }

    private KvClientOptions both() {
        return KvClientOptions.of(node.endpoint(), other.endpoint()).timeout(PATIENCE);
    }

    private ClusterCalls calls() {
        ClusterCalls calls = new ClusterCalls(session, both());
        calls.requireOneCluster();
        return calls;
    }

    private static List<String> keyRequests(FakeHttpNode at) {
        return at.requests().stream()
                .filter(request -> request.contains(" /kv"))
                .toList();
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({
        "restore src/test/resources/released/c56ca48/keys.backup, kv, 2",
        "import src/test/resources/released/c56ca48/keys.ndjson, production,",
        "delete --prefix a --yes, kv, 2"
    })
    void a_command_touches_no_key_of_two_clusters(String command, String name, String id) {
        other.routeInTurn(RANGES, cluster(name, id));

        Outcome refused = run(Map.of("KVORUM_SERVER", String.join(",", both().endpoints())), command.split(" ", -1));

        assertThat(refused.failed(4, "different_clusters").err())
                .contains(node.endpoint() + " belongs to \"kv\" (id 1)", other.endpoint() + " belongs to \"" + name);
        assertThat(List.of(node, other))
                .flatMap(CheckedServersTest::keyRequests)
                .isEmpty();
    }

    @Test
    void founders_may_differ_at_first() {
        other.routeInTurn(RANGES, cluster("kv", "2"), cluster("kv", "1"));

        assertThat(new CheckedServers(session, both()).options()).isEqualTo(both());
    }

    @Test
    void a_node_without_the_route_or_without_an_id_is_used() {
        assertThat(new CheckedServers(session, both()).options()).isEqualTo(both());

        other.routeInTurn(RANGES, cluster("kv", null));
        assertThat(new CheckedServers(session, both()).options()).isEqualTo(both());
    }

    @Test
    void a_dead_address_is_skipped_and_an_outage_names_all() {
        node.stop();
        assertThat(new CheckedServers(session, both()).options().endpoints()).containsExactly(other.endpoint());

        other.stop();
        Supplier<List<String>> batch = calls().batch(List.of("{\"key\":\"a\",\"value\":\"1\"}"));
        assertThatThrownBy(batch::get)
                .isInstanceOf(UnavailableException.class)
                .hasMessageContainingAll(node.endpoint(), other.endpoint());
    }

    /** Begins a command while the other node is starting, and then leaves only that one running. */
    private ClusterCalls failingOverTo(JsonObject cluster) {
        other.failWith(FailureCode.NOT_READY);
        ClusterCalls calls = calls();
        assertThat(calls.destination().id()).isEqualTo("1");
        node.stop();
        other.routeInTurn(RANGES, cluster);
        other.override(null);
        return calls;
    }

    private static void writeOnceAvailable(ClusterCalls calls) {
        Awaitility.await()
                .atMost(PATIENCE)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(KvClientException.class)
                .until(() -> !calls.batch(List.of("{\"key\":\"a\",\"value\":\"1\"}"))
                        .get()
                        .isEmpty());
    }

    @Test
    void a_command_fails_over_to_a_member_that_started_late() {
        writeOnceAvailable(failingOverTo(cluster("kv", "1")));

        assertThat(keyRequests(other)).hasSize(1);
    }

    @Test
    @Tag("long")
    void a_command_does_not_fail_over_to_another_cluster_that_started_late() {
        ClusterCalls calls = failingOverTo(cluster("kv", "2"));

        assertThatThrownBy(() -> writeOnceAvailable(calls)).hasMessageContaining("different clusters");
        assertThat(keyRequests(other)).isEmpty();
    }
}
