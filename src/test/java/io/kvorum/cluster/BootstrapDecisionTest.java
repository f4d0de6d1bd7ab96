package io.kvorum.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.BootstrapDecision.Ask;
import io.kvorum.cluster.BootstrapDecision.Start;
import io.kvorum.cluster.BootstrapDecision.Twin;
import io.kvorum.cluster.BootstrapDecision.Wait;
import io.kvorum.cluster.ProbeResult.State;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Node4 starts at d:1; node1 to node3 are at a:1, b:1 and c:1. */
class BootstrapDecisionTest {
    private static final Member NODE1 = new Member("node1", "a:1");
    private static final Member NODE2 = new Member("node2", "b:1");
    private static final Member NODE3 = new Member("node3", "c:1");
    private static final Member SELF = new Member("node4", "d:1");
    private static final Topology OTHERS = Topology.initial(List.of(NODE1, NODE2, NODE3));
    private static final Topology ALL = Topology.initial(List.of(NODE1, NODE2, NODE3, SELF));
    private static final Topology ALONE = Topology.initial(List.of(SELF));
    private static final String INCARNATION = "1-1-00000000000000bb";

    private static BootstrapDecision named(Topology stored, Member... peers) {
        return new BootstrapDecision(SELF, INCARNATION, 1, stored, List.of(peers), null);
    }

    private static BootstrapDecision joining(Topology stored) {
        return new BootstrapDecision(SELF, INCARNATION, 1, stored, List.of(), NODE1.address());
    }

    private static ProbeResult member(Member node, Topology topology) {
        return new ProbeResult(node.address(), State.MEMBER, node.id(), "1-2-00000000000000aa", topology, "");
    }

    private static ProbeResult one(Member node, State state) {
        return new ProbeResult(node.address(), state, node.id(), null, null, node.id() + " is " + state);
    }

    private static ProbeResult speaking(Member node, int level) {
        return new ProbeResult(node.address(), State.NEW, node.id(), null, null, level, "");
    }

    private static ProbeResult nobody(Member node) {
        return ProbeResult.nobody(node.address(), node.id() + " is away");
    }

    private static ProbeResult namesake(State state, String incarnation) {
        return new ProbeResult("x:1", state, SELF.id(), incarnation, ALL.move(new Member(SELF.id(), "x:1")), "");
    }

    private static boolean mayTakeLong(BootstrapDecision.Step step) {
        assertThat(step).isInstanceOf(Wait.class);
        return ((Wait) step).mayTakeLong();
    }

    @Test
    void a_node_that_knows_of_nobody_asks_nobody_and_is_a_cluster() {
        assertThat(named(null).addresses(List.of())).isEmpty();
        assertThat(named(null).next(List.of(), true)).isEqualTo(new Start(ALONE, ALONE, 1));
        assertThat(named(ALONE).addresses(List.of())).isEmpty();
        assertThat(named(ALONE).next(List.of(), true)).isEqualTo(new Start(ALONE, ALONE));
    }

    @Test
    void it_looks_where_others_are_said_to_be_and_where_others_say_that_it_is_itself() {
        assertThat(named(OTHERS, NODE2, new Member("node5", "e:1")).addresses(List.of()))
                .containsExactlyInAnyOrder("a:1", "b:1", "c:1", "e:1", "d:1");
        Topology moved = ALL.move(new Member(SELF.id(), "old:1"));
        assertThat(joining(null).addresses(List.of(member(NODE1, moved))))
                .containsExactlyInAnyOrder("a:1", "d:1", "old:1");
    }

    @Test
    void new_nodes_that_name_each_other_found_a_cluster_when_all_are_there() {
        BootstrapDecision decision = named(null, NODE1, NODE2, NODE3);
        assertThat(decision.next(
                        Stream.of(NODE1, NODE2, NODE3)
                                .map(node -> one(node, State.NEW))
                                .toList(),
                        true))
                .isEqualTo(new Start(ALL, ALL));
    }

    @Test
    void more_than_half_of_the_founders_begin_without_the_others_after_a_moment() {
        BootstrapDecision decision = named(null, NODE1, NODE2, NODE3);
        List<ProbeResult> three = List.of(one(NODE1, State.NEW), one(NODE2, State.NEW), nobody(NODE3));
        assertThat(mayTakeLong(decision.next(three, true))).isFalse();
        assertThat(decision.next(three, false)).isEqualTo(new Start(ALL, ALL));

        List<ProbeResult> half = List.of(one(NODE1, State.NEW), nobody(NODE2), nobody(NODE3));
        assertThat(mayTakeLong(decision.next(half, true))).isTrue();
        assertThat(mayTakeLong(decision.next(half, false))).isTrue();
    }

    @Test
    void where_all_founders_are_needed_new_nodes_wait_for_the_one_that_may_hold_the_data() {
        BootstrapDecision decision =
                new BootstrapDecision(SELF, INCARNATION, 1, null, List.of(NODE1, NODE2, NODE3), null, true);
        List<ProbeResult> three = List.of(nobody(NODE1), one(NODE2, State.NEW), one(NODE3, State.NEW));
        assertThat(mayTakeLong(decision.next(three, false))).isTrue();

        List<ProbeResult> all = List.of(one(NODE1, State.NEW), one(NODE2, State.NEW), one(NODE3, State.NEW));
        assertThat(decision.next(all, true)).isEqualTo(new Start(ALL, ALL));

        List<ProbeResult> member =
                List.of(member(NODE1, Topology.initial(List.of(NODE1))), nobody(NODE2), nobody(NODE3));
        assertThat(decision.next(member, false)).isEqualTo(new Ask(NODE1.address()));
    }

    @Test
    void a_cluster_starts_at_the_highest_level_that_the_founders_speak_which_are_there() {
        BootstrapDecision decision =
                new BootstrapDecision(SELF, INCARNATION, 5, null, List.of(NODE1, NODE2, NODE3), null);
        assertThat(decision.next(List.of(speaking(NODE1, 5), speaking(NODE2, 6), nobody(NODE3)), false))
                .isEqualTo(new Start(ALL, ALL, 5));
        assertThat(decision.next(List.of(speaking(NODE1, 5), speaking(NODE2, 3), nobody(NODE3)), false))
                .isEqualTo(new Start(ALL, ALL, 3));
    }

    @Test
    void a_node_that_has_or_finds_a_member_list_founds_nothing() {
        List<Member> peers = List.of(NODE1, NODE2, NODE3);
        List<ProbeResult> allNew = List.of(speaking(NODE1, 5), speaking(NODE2, 5), nobody(NODE3));
        assertThat(new BootstrapDecision(SELF, INCARNATION, 5, ALL, peers, null).next(allNew, false))
                .isEqualTo(new Start(ALL, ALL));
        assertThat(new BootstrapDecision(SELF, INCARNATION, 5, null, peers, null)
                        .next(List.of(member(NODE1, ALL)), false))
                .isEqualTo(new Start(ALL, ALONE));
    }

    @Test
    void nobody_founds_a_cluster_while_one_is_starting_that_may_know_of_another() {
        BootstrapDecision decision = named(null, NODE1, NODE2, NODE3);
        List<ProbeResult> three = List.of(one(NODE1, State.NEW), one(NODE2, State.NEW), one(NODE3, State.STARTING));
        assertThat(mayTakeLong(decision.next(three, true))).isFalse();
        assertThat(mayTakeLong(decision.next(three, false))).isTrue();
    }

    @Test
    void a_new_node_that_a_cluster_does_not_know_asks_to_join_whoever_else_is_new() {
        BootstrapDecision decision = named(null, NODE1, NODE2, NODE3, new Member("node5", "e:1"));
        List<ProbeResult> seen = List.of(
                one(new Member("node5", "e:1"), State.NEW), nobody(NODE1), member(NODE2, OTHERS), nobody(NODE3));
        assertThat(decision.next(seen, true)).isEqualTo(new Ask("b:1"));
    }

    @Test
    void an_empty_node_that_others_name_receives_all_its_ranges_first() {
        assertThat(named(null, NODE1).next(List.of(member(NODE1, ALL)), true)).isEqualTo(new Start(ALL, ALONE));
        Topology elsewhere = ALL.move(new Member(SELF.id(), "old:1"));
        assertThat(named(null, NODE1).next(List.of(member(NODE1, elsewhere)), true))
                .isEqualTo(new Start(elsewhere.move(SELF), ALONE));
    }

    @Test
    void a_node_that_was_let_go_comes_back_only_when_it_says_so() {
        Topology without = ALL.leave(SELF.id());
        List<ProbeResult> seen = List.of(member(NODE1, without));
        assertThat(named(null, NODE1).next(seen, true)).isEqualTo(new Start(without, without));
        assertThat(joining(null).next(seen, true)).isEqualTo(new Ask("a:1"));
        assertThat(joining(ALL).next(seen, true)).isEqualTo(new Ask("a:1"));
    }

    @Test
    void a_member_starts_with_the_list_it_has_whoever_is_there() {
        assertThat(named(ALL, NODE1).next(List.of(nobody(NODE1)), true)).isEqualTo(new Start(ALL, ALL));
        assertThat(joining(ALL).next(List.of(nobody(NODE1)), true)).isEqualTo(new Start(ALL, ALL));
        assertThat(named(ALL, NODE1).next(List.of(one(NODE1, State.STARTING)), true))
                .isEqualTo(new Start(ALL, ALL));
    }

    @Test
    void a_node_that_was_alone_takes_in_those_who_founded_a_cluster_with_its_name_while_it_was_down() {
        Topology founded = Topology.initial(List.of(NODE1, NODE2, SELF));
        List<ProbeResult> seen = List.of(member(NODE1, founded), member(NODE2, founded));
        Topology taken = ALONE.join(NODE1).join(NODE2);
        assertThat(named(ALONE, NODE1, NODE2).next(seen, true)).isEqualTo(new Start(taken, taken));
    }

    @Test
    void a_node_that_joins_waits_until_somebody_can_take_it_in() {
        assertThat(mayTakeLong(joining(null).next(List.of(nobody(NODE1)), false)))
                .isFalse();
        assertThat(mayTakeLong(joining(ALONE).next(List.of(one(NODE1, State.STARTING)), false)))
                .isFalse();
        assertThat(mayTakeLong(joining(null).next(List.of(one(NODE1, State.NEW)), false)))
                .isFalse();
        assertThat(joining(ALONE).next(List.of(member(NODE1, OTHERS)), true)).isEqualTo(new Ask("a:1"));
    }

    @Test
    void a_node_that_is_told_to_join_through_one_that_left_asks_those_who_stayed() {
        Topology stayed = OTHERS.leave(NODE1.id());
        ProbeResult left = member(NODE1, stayed);
        assertThat(joining(null).addresses(List.of(left))).contains(NODE2.address(), NODE3.address());
        assertThat(joining(null).next(List.of(left, nobody(NODE2), member(NODE3, stayed)), true))
                .isEqualTo(new Ask(NODE3.address()));
        assertThat(mayTakeLong(joining(null).next(List.of(left, nobody(NODE2), nobody(NODE3)), true)))
                .isFalse();
    }

    @Test
    void a_cluster_of_another_name_is_asked_only_when_the_node_is_told_to_join_it() {
        List<ProbeResult> seen = List.of(one(NODE1, State.FOREIGN));
        assertThat(joining(null).next(seen, true)).isEqualTo(new Ask("a:1"));
        assertThat(mayTakeLong(named(null, NODE1).next(seen, true))).isTrue();
    }

    @Test
    void another_process_of_its_id_is_a_twin_and_it_is_none_itself() {
        for (Topology stored : new Topology[] {null, ALL}) {
            BootstrapDecision decision = named(stored, NODE1);
            assertThat(decision.next(List.of(namesake(State.MEMBER, "1-9-00000000000000cc")), true))
                    .isEqualTo(new Twin("x:1"));
            assertThat(decision.next(List.of(namesake(State.STARTING, null)), true))
                    .isEqualTo(new Twin("x:1"));
            assertThat(decision.next(List.of(namesake(State.MEMBER, INCARNATION), nobody(NODE1)), true))
                    .isNotInstanceOf(Twin.class);
        }
    }

    @Test
    void of_two_that_start_under_one_id_at_the_same_moment_one_goes_on() {
        BootstrapDecision decision = named(ALL, NODE1);
        assertThat(decision.next(List.of(namesake(State.STARTING, "1-1-00000000000000aa")), true))
                .isEqualTo(new Twin("x:1"));
        assertThat(decision.next(List.of(namesake(State.STARTING, "1-1-00000000000000cc")), true))
                .isEqualTo(new Start(ALL, ALL));
    }

    @Test
    void a_node_that_has_run_alone_is_no_member_by_its_own_list_when_it_is_joining() {
        Topology applied = OTHERS.apply(SELF);

        assertThat(joining(ALONE).next(List.of(member(NODE1, applied)), true)).isEqualTo(new Start(applied, ALONE));
    }

    @Test
    void the_last_member_after_a_move_starts_although_the_former_member_that_it_joined_through_is_down() {
        Topology last = lastAfterMoveWith(NODE1);

        assertThat(joining(last).next(List.of(nobody(NODE1)), true)).isEqualTo(new Start(last, last));
    }

    @Test
    void the_last_member_after_a_move_takes_no_stranger_for_its_cluster() {
        assertThat(joining(lastAfterMoveWith(NODE2)).next(List.of(nobody(NODE1)), true))
                .isInstanceOf(Wait.class);
        assertThat(joining(lastAfterMoveWith(NODE1)).next(List.of(member(NODE1, OTHERS)), true))
                .isInstanceOf(BootstrapDecision.Refuse.class);
    }

    private static Topology lastAfterMoveWith(Member leaver) {
        Move move = new Move(1, 2, ALONE.ringMembers(), null, List.of(), List.of(leaver.id()));
        return Topology.initial(List.of(leaver, SELF)).adopt(new ElectedLayout(2, move, null, null));
    }
}
