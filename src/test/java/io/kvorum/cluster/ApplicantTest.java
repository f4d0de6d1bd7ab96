package io.kvorum.cluster;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.moving;
import static io.kvorum.testing.Topologies.node;
import static io.kvorum.testing.Topologies.switched;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.ring.RingMembers;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ApplicantTest {

    private static final Applicant EMPTY = new Applicant(true, 3, false, null, null);
    private static final Applicant FILLED = new Applicant(false, 3, true, "east", null);
    private static final Topology THREE = founded("abc");
    private static final Member NEW = node("d");

    @Test
    void only_an_empty_node_comes_by_a_move_and_only_when_one_can_be_elected() {
        assertThat(EMPTY.admittedTo(THREE, NEW, 3, true, false).joining()).containsExactly(NEW);
        assertThat(EMPTY.admittedTo(THREE, NEW, 3, false, false).members()).contains(NEW);
    }

    @Test
    void only_a_former_member_may_bring_records() {
        assertThat(FILLED.admittedTo(THREE.join(NEW).leave("d"), NEW, 3, true, false)
                        .members())
                .contains(NEW);
        assertThatThrownBy(() -> FILLED.admittedTo(THREE, NEW, 3, true, false))
                .hasMessageContainingAll("Only an empty node can join", "replaces the cluster's values");
    }

    @Test
    void an_operator_cannot_hurry_a_node_that_a_lone_member_with_one_copy_waits_with() {
        Topology waiting = founded("a").apply(NEW);

        assertThatThrownBy(() -> Applicant.requireNoGrowth(waiting, NEW, 1)).hasMessageContaining("cluster set --n 1");
        assertThatCode(() -> Applicant.requireNoGrowth(THREE.apply(NEW), NEW, 3))
                .doesNotThrowAnyException();
        assertThatCode(() -> Applicant.requireNoGrowth(founded("a"), NEW, 1)).doesNotThrowAnyException();
    }

    @Test
    void members_that_are_too_few_to_have_voters_take_a_node_in_at_once() {
        assertThat(EMPTY.admittedTo(founded("a"), NEW, 3, true, false).members())
                .contains(NEW);
    }

    @Test
    void a_node_whose_keys_the_members_may_still_need_does_not_come_by_a_move_which_would_empty_it() {
        Topology left = THREE.leave("c");

        assertThat(EMPTY.admittedTo(left, node("c"), 3, true, false).isMember("c"))
                .isTrue();
        assertThat(EMPTY.admittedTo(left.withSettledAt(left.lastChange()), node("c"), 3, true, false)
                        .isJoining("c"))
                .isTrue();
    }

    @Test
    void a_lone_member_that_grows_gives_its_only_copies_to_nobody() {
        Topology alone = founded("a");

        assertThat(EMPTY.raisesReplicationFactor(alone, 1, false)).isTrue();
        assertThat(EMPTY.raisesReplicationFactor(alone, 1, true)).isFalse();
        assertThat(EMPTY.raisesReplicationFactor(THREE, 1, false)).isFalse();
        assertThatThrownBy(() -> EMPTY.admittedTo(alone, NEW, 1, false, true))
                .hasMessageContaining("not ready to add a node yet");
        assertThatThrownBy(() -> FILLED.admittedTo(alone, NEW, 1, true, true))
                .hasMessageContaining("Only an empty node can join a cluster")
                .hasMessageContaining(" has data");
    }

    @Test
    void a_node_that_a_move_has_let_go_comes_back_without_its_old_records() {
        Topology shrunk = switched(moving(founded("abcd"), "abc"));
        Topology removedLater = shrunk.join(NEW).leave("d");

        assertThat(FILLED.admittedTo(shrunk, NEW, 3, true, false).joining()).containsExactly(NEW);
        assertThat(FILLED.admittedTo(removedLater.withSettledAt(removedLater.lastChange()), NEW, 3, true, false)
                        .members())
                .contains(NEW);
    }

    @Test
    void a_ring_with_zones_takes_no_node_without_one() {
        Topology zoned =
                switched(moving(founded("ab"), new RingMembers(ids("ab"), Map.of("a", "east", "b", "west")), null));

        assertThatThrownBy(() -> EMPTY.admittedTo(zoned, NEW, 3, true, false)).hasMessageContaining("node.zone=NAME");
    }

    @Test
    void the_header_is_read_with_what_later_builds_add_and_anything_else_says_nothing() {
        assertThat(Applicant.parse(EMPTY.toString())).isEqualTo(EMPTY);
        assertThat(Applicant.parse(FILLED + ",rack=7")).isEqualTo(FILLED);
        assertThat(Applicant.parse("empty=true,n=0,given=true,zone=")).isNull();
        assertThat(Applicant.parse(null)).isNull();
    }

    @Test
    void the_capacity_follows_the_fields_that_earlier_builds_read() {
        Applicant sized = new Applicant(true, 3, false, "east", new Applicant.StorageCapacity(true, 1234));

        assertThat(sized).hasToString("empty=true,n=3,given=false,zone=east,disk=1234");
        assertThat(Applicant.parse(sized + ",later=1")).isEqualTo(sized);
    }
}
