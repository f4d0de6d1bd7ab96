package io.kvorum.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConditionalCommandsTest extends CliTest {
    @Test
    void a_script_creates_replaces_and_deletes_on_a_single_node(@TempDir Path directory) {
        try (TestNodes nodes = new TestNodes(directory).withLongTimeouts()) {
            nodes.start(1);
            Map<String, String> env = Map.of("KVORUM_SERVER", nodes.address("node1"));
            run(env, "put", "k", "one", "--if-absent").succeeded();
            String first = run(env, "get", "k", "-o", "etag", "--r", "linearizable")
                    .succeeded()
                    .out()
                    .strip();
            assertThat(run(env, "put", "k", "two", "--if-absent")
                            .failed(4, "precondition_failed")
                            .err())
                    .contains(first);

            Outcome replaced = run(env, "put", "k", "two", "--if-match", first, "-o", "json")
                    .succeeded();
            run(env, "put", "k", "three", "--if-match", first).failed(4, "precondition_failed");
            run(env, "expire", "k", "1s", "--if-match", first).failed(4, "precondition_failed");
            run(env, "delete", "k", "--if-match", first).failed(4, "precondition_failed");

            run(env, "delete", "k", "--if-match", new JsonObject(replaced.out()).getString("etag"))
                    .succeeded();
            assertThat(run(env, "get", "k", "-o", "etag").failed(3, "not_found").out())
                    .isEmpty();

            assertCountsAndTakes(env);
            assertLimitsRates(env);
        }
    }

    private void assertLimitsRates(Map<String, String> env) {
        assertThat(run(env, "rate-limit", "r", "--rate", "1", "--per", "1d", "--burst", "3", "--cost", "2")
                        .succeeded()
                        .out())
                .isEqualTo("1\n");
        assertThat(run(env, "rate-limit", "r", "--rate", "3", "--per", "3d", "--cost", "2")
                        .failed(4, "precondition_failed")
                        .err())
                .contains("1 remaining", "try again in");
        assertThat(new JsonObject(run(env, "rate-limit", "r", "--rate", "3", "--per", "3d", "-o", "json")
                                .succeeded()
                                .out())
                        .getMap())
                .isEqualTo(Map.of("allowed", true, "remaining", 0, "retryAfterMs", 0, "resetAfterMs", 259_200_000));
        run(env, "rate-limit", "n", "--rate", "1", "--per", "1d").failed(4, "not_a_rate_limit");
        run(env, "rate-limit", "r", "--rate", "1", "--per", "0").failed(2, "usage");
    }

    private void assertCountsAndTakes(Map<String, String> env) {
        assertThat(run(env, "add", "n", "--ttl", "1h").succeeded().out()).isEqualTo("1\n");
        assertThat(run(env, "add", "n", "-3").succeeded().out()).isEqualTo("-2\n");
        assertThat(run(env, "add", "n", "-1", "--min", "-2")
                        .failed(4, "precondition_failed")
                        .err())
                .contains("The counter is -2", "expires at");
        run(env, "add", "n", "1.5").failed(2, "usage");
        assertThat(run(env, "put", "n", "text", "--ttl", "keep").succeeded().out())
                .contains("until");
        run(env, "add", "n").failed(4, "not_a_number");
        assertThat(run(env, "take", "n").succeeded().out()).isEqualTo("text\n");
        run(env, "take", "n").failed(3, "not_found");

        run(env, "add", "n").succeeded();
        assertThat(run(env, "add", "n", "--max", "1", "--ttl", "1h").err()).contains("has no expiry");
        assertThat(run(env, "add", "n", "--max", "1").err()).contains("max=1").doesNotContain("expiry");
    }

    @Test
    void a_condition_that_cannot_be_meant_sends_nothing() {
        run("put", "k", "v", "--if-match", "").failed(2, "usage");
        run("put", "k", "v", "--if-match", "n:1", "--if-absent").failed(2, "usage");
        run("delete", "k", "--if-match", "").failed(2, "usage");
        run("delete", "a", "b", "--if-match", "n:1").failed(2, "usage");
        assertThat(node.requests()).isEmpty();
    }
}
