package io.kvorum.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeNamesTest {
    @Test
    void numbers_in_ids_sort_by_their_value() {
        List<String> sorted = List.of(
                "9", "10", "kv", "kv01", "kv1", "kv1-a2", "kv1-a10", "kv2", "kv10", "kv99999999999999999999", "kv-b");

        for (int i = 0; i < sorted.size(); i++) {
            for (int j = 0; j < sorted.size(); j++) {
                assertThat(Integer.signum(NodeNames.ORDER.compare(sorted.get(i), sorted.get(j))))
                        .as("%s and %s", sorted.get(i), sorted.get(j))
                        .isEqualTo(Integer.compare(i, j));
            }
        }
    }

    @Test
    void long_list_names_three_nodes_and_counts_the_rest() {
        List<String> ids = IntStream.rangeClosed(1, 48)
                .mapToObj(number -> "node" + number)
                .sorted()
                .toList();

        assertThat(NodeNames.format(ids)).isEqualTo("node1, node2, node3 and 45 more");
        assertThat(NodeNames.format(List.of("node10", "node2"))).isEqualTo("node2 and node10");
        assertThat(NodeNames.join(List.of("node10", "node2"))).isEqualTo("node2, node10");
    }
}
