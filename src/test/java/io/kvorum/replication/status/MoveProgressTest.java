package io.kvorum.replication.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.replication.Layout;
import io.kvorum.replication.moves.MoveStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MoveProgressTest {
    private static final Layout LONE = Layouts.of(1, "a1", false);
    private static final Layout THREE = Layouts.of(3, "a1 b1 c1", false);

    private static NodeStatus copied(Double share) {
        return NodeStatus.builder("up", 1).copied(share).build();
    }

    @Test
    void the_share_is_the_mean_of_those_who_copy_and_a_silent_node_has_nothing() {
        Layout moving = Layouts.moving(LONE, THREE);
        MoveStatus move = new MoveStatus("The switch waits", List.of("c1"));

        assertThat(MoveProgress.of(moving, move, Map.of("a1", copied(null), "b1", copied(1.0), "c1", copied(0.25)))
                        .summary())
                .isEqualTo("moving from n=1 to n=3: 62%, waiting for c1");
        assertThat(MoveProgress.of(moving, move, Map.of("a1", copied(null), "b1", copied(1.0)))
                        .copied())
                .isEqualTo(0.5);
    }

    @ParameterizedTest
    @CsvSource({
        "a1 b1 c1 d1, false, moving from 3 to 4 members: 0%",
        "a1 b1 d1, false, moving to different members: 0%",
        "a1 b1 c1, true, moving to the nodes' configured zones: 0%"
    })
    void the_summary_names_what_changes(String ids, boolean zoned, String summary) {
        assertThat(MoveProgress.of(
                                Layouts.moving(THREE, Layouts.of(3, ids, zoned)),
                                new MoveStatus("", List.of()),
                                Map.of())
                        .summary())
                .isEqualTo(summary);
    }

    @Test
    void before_a_move_it_says_who_or_how_many_are_missing() {
        assertThat(MoveProgress.of(LONE, new MoveStatus("", List.of(), 1), Map.of())
                        .summary())
                .isEqualTo("1 copy; start one more node");
        assertThat(MoveProgress.of(THREE, new MoveStatus("", List.of("b1")), Map.of())
                        .summary())
                .isEqualTo("about to move keys, waiting for b1");
    }
}
