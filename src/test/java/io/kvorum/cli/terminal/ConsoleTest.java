package io.kvorum.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

class ConsoleTest extends CliTest {
    @Test
    void control_characters_in_what_a_node_says_never_reach_the_terminal() {
        JsonObject member = new JsonObject().put("id", "a\u001b]0;b\u0007").put("address", "\u009b2J");
        JsonObject members = new JsonObject().put("nodes", new JsonArray().add(member));
        node.route("GET /cluster/nodes", 200, members);
        assertThat(run("cluster", "nodes").succeeded().out())
                .contains("a\\u001b]0;b\\u0007", "\\u009b2J")
                .doesNotContain("\u001b", "\u0007", "\u009b");
        String json = run("cluster", "nodes", "-o", "json").succeeded().out();
        assertThat(json).doesNotContain("\u001b", "\u009b");
        assertThat(new JsonObject(json)).isEqualTo(members);

        node.route(
                "GET /cluster/nodes",
                503,
                new JsonObject()
                        .put("type", "urn:kvorum:problem:not_ready")
                        .put("code", "not_ready")
                        .put("detail", "\u001b[2J"));
        assertThat(run("cluster", "nodes").err()).contains("\\u001b[2J").doesNotContain("\u001b");
    }
}
