package io.kvorum.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The findings about 48 nodes, of which every third is in the same zone. */
class NodeNotesTest {
    private final List<JsonObject> nodes = IntStream.rangeClosed(1, 48)
            .mapToObj(number -> JsonObject.of(
                    "id",
                    "node" + number,
                    "self",
                    number == 1,
                    "state",
                    "up",
                    "epoch",
                    1,
                    "zone",
                    "z" + number % 3,
                    "unreachable",
                    new JsonArray()))
            .toList();

    private List<JsonObject> where(IntPredicate number) {
        return IntStream.rangeClosed(1, 48)
                .filter(number)
                .mapToObj(one -> nodes.get(one - 1))
                .toList();
    }

    private static void cut(List<JsonObject> callers, List<JsonObject> targets) {
        callers.forEach(caller ->
                targets.forEach(target -> caller.getJsonArray("unreachable").add(target.getString("id"))));
    }

    private void kill(IntPredicate number) {
        cut(where(number.negate()), where(number));
        where(number).forEach(node -> node.put("state", "down")
                .put("detail", "refused")
                .putNull("epoch")
                .putNull("unreachable"));
    }

    private List<String> notes() {
        return new NodeNotes(nodes, nodes).all();
    }

    @Test
    void dead_node_is_one_finding() {
        assertThat(notes()).isEmpty();
        kill(number -> number == 17);

        assertThat(notes()).containsExactly("1 of 48 members is down: node17.");
    }

    @Test
    void dead_zone_is_one_line_that_does_not_hide_another_dead_node() {
        kill(number -> number % 3 == 0 || number == 17);

        assertThat(notes()).containsExactly("17 of 48 members are down: all 16 nodes of zone z0; node17.");
    }

    @Test
    void nodes_that_cannot_reach_the_same_node_share_a_finding() {
        cut(where(number -> number > 2), where(number -> number == 2));

        assertThat(notes())
                .singleElement()
                .asString()
                .startsWith("node3, node4, node5 and 43 more cannot reach node2.");
    }

    @Test
    void scattered_network_faults_fill_no_screen() {
        IntStream.range(1, 48)
                .forEach(caller -> cut(where(number -> number == caller), where(number -> number == caller + 1)));

        assertThat(notes())
                .hasSize(7)
                .last()
                .asString()
                .startsWith("node7, node8, node9 and 38 more cannot reach some nodes either.");
    }

    @Test
    void nodes_with_the_same_sickness_share_a_finding() {
        nodes.forEach(node -> node.put("state", "memory-full").put("detail", node.getString("id") + " is full."));
        nodes.get(9).put("state", "disk-hung").put("detail", "node10 hangs.");

        assertThat(notes())
                .containsExactly("node1 is full.\nAlso affected: node2, node3, node4 and 43 more.", "node10 hangs.");
    }
}
