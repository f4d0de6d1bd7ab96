package io.kvorum.replication.moves;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.withApplicants;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cluster.LayoutChange;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class LayoutRequestTest {

    private static final Topology CLUSTER = withApplicants(founded("abcd").leave("d"), "ef");
    private static final QuorumSpec PRESENT = new QuorumSpec(3, 3, 1);

    private static QuorumSpec quorum(Integer n, Integer w, Integer r) {
        return new LayoutRequest(n, w, r, null, null).toChange(CLUSTER, PRESENT).quorum();
    }

    private static LayoutChange members(String ids) {
        return new LayoutRequest(null, null, null, null, ids(ids)).toChange(CLUSTER, PRESENT);
    }

    @Test
    void a_quorum_that_is_not_named_stays_unless_n_changes() {
        assertThat(quorum(null, null, null)).isNull();
        assertThat(quorum(3, null, 2)).isEqualTo(new QuorumSpec(3, 3, 2));
        assertThat(quorum(5, 4, null)).isEqualTo(new QuorumSpec(5, 4, 3));
    }

    @Test
    void impossible_quorums_are_refused_with_their_bounds() {
        assertThatThrownBy(() -> quorum(0, null, null))
                .isInstanceOf(KvorumException.class)
                .hasMessageContaining("at least 1");
        assertThatThrownBy(() -> quorum(null, 4, null))
                .isInstanceOf(KvorumException.class)
                .hasMessageContaining("n (3), got 4");
    }

    @Test
    void named_nodes_that_are_no_members_join_and_all_that_are_not_named_leave() {
        assertThat(members("aabde")).isEqualTo(new LayoutChange(null, null, ids("de"), ids("cf")));
        assertThatThrownBy(() -> members("abx")).hasMessageContaining("Unknown node: x");
    }

    @Test
    void it_touches_a_change_only_of_what_it_names() {
        LayoutRequest request = new LayoutRequest(null, 2, null, null, ids("ab"));

        assertThat(request.touches(new LayoutChange(PRESENT, null, List.of(), List.of())))
                .isTrue();
        assertThat(request.touches(new LayoutChange(null, null, List.of(), ids("b"))))
                .isTrue();
        assertThat(request.touches(new LayoutChange(null, true, ids("e"), ids("c"))))
                .isFalse();
    }
}
