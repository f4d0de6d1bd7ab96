package io.kvorum.replication.moves;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.moving;
import static io.kvorum.testing.Topologies.switched;
import static io.kvorum.testing.Topologies.withApplicants;
import static io.kvorum.testing.Topologies.withMoveCancelled;
import static io.kvorum.testing.Topologies.withRequestedChange;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.LayoutChange;
import io.kvorum.cluster.MemberEntry;
import io.kvorum.cluster.Move;
import io.kvorum.cluster.Readiness;
import io.kvorum.cluster.Readiness.Copy;
import io.kvorum.cluster.Topology;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.replication.moves.MovePlanner.Begin;
import io.kvorum.replication.moves.MovePlanner.Elect;
import io.kvorum.replication.moves.MovePlanner.Step;
import io.kvorum.replication.moves.MovePlanner.Wait;
import io.kvorum.replication.paxos.voters.LayoutProposer.Reports;
import io.kvorum.testing.Rings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MovePlannerTest {

    private final Topology waiting = withApplicants(founded("abc"), "d");
    private final Topology moving = moving(waiting, "abcd");
    private final Map<String, Readiness> unusual = new TreeMap<>();
    private final Set<String> down = new TreeSet<>();
    private QuorumSpec present = Rings.DEFAULT_QUORUM;
    private boolean takesNewcomersQuorum = true;
    private boolean votersAreMembers = true;
    private boolean votersAreSettled = true;
    private boolean hasNewMark;
    private final Map<String, Duration> downtime = new TreeMap<>();
    private final Set<String> withVotes = new TreeSet<>();

    /** Every node has reported that it is ready and has copied, but for the unusual ones. */
    private MovePlanner planner(Topology topology) {
        Map<String, Readiness> said = new TreeMap<>(unusual);
        topology.nodeIds()
                .forEach(id -> said.putIfAbsent(
                        id, new Readiness(topology.layout().version(), topology.lastChange(), Copy.DONE)));
        return new MovePlanner(
                topology,
                Layout.of(topology, present, 20),
                takesNewcomersQuorum,
                new Reports(votersAreMembers, votersAreSettled, hasNewMark, said, withVotes),
                id -> !down.contains(id),
                id -> downtime.getOrDefault(id, Duration.ZERO));
    }

    private Step next(Topology topology) {
        return planner(topology).next();
    }

    private Move begun(Topology topology) {
        assertThat(next(topology)).isInstanceOf(Begin.class);
        return ((Begin) next(topology)).successor().next();
    }

    private Wait waited(Topology topology) {
        assertThat(next(topology)).isInstanceOf(Wait.class);
        return (Wait) next(topology);
    }

    private static Topology naming(Topology topology, String id, String zone) {
        return topology.describe(id, Map.of(MemberEntry.ZONE, zone, MemberEntry.QUORUM, Rings.DEFAULT_QUORUM.text()));
    }

    @Test
    void a_move_takes_in_the_joining_nodes_that_answer() {
        down.add("e");

        assertThat(begun(withApplicants(waiting, "e")).members().ids()).isEqualTo(ids("abcd"));
        assertThat(next(founded("abc"))).isEqualTo(new MovePlanner.Rest());
    }

    @Test
    void no_move_begins_while_a_member_is_down_or_receives_or_the_voters_lack_keys() {
        votersAreSettled = false;
        assertThat(waited(waiting).detail()).contains("still applying the last membership change");

        down.add("a");
        unusual.put("c", new Readiness(0, 0, Copy.OPEN));
        assertThat(waited(waiting).nodes()).isEqualTo(ids("ac"));
    }

    @Test
    void the_wait_for_voters_names_a_member_that_is_down() {
        votersAreMembers = false;
        die("c");

        assertThat(waited(waiting).nodes()).isEqualTo(ids("c"));
    }

    @Test
    void the_wait_for_a_member_that_is_to_leave_names_the_way_around_it() {
        Topology leaving = withRequestedChange(founded("abcd"), LayoutChange.removing(ids("d")));
        unusual.put("d", new Readiness(0, 0, Copy.OPEN));

        assertThat(waited(leaving).detail()).contains("waiting for d", "kvorum cluster leave --force");
    }

    private void die(String nodes) {
        stop(nodes, Duration.ofHours(1));
    }

    private void stop(String nodes, Duration time) {
        down.addAll(ids(nodes));
        ids(nodes).forEach(id -> downtime.put(id, time));
    }

    @Test
    void a_move_begins_without_a_dead_member_once_the_others_have_their_votes() {
        die("c");
        votersAreSettled = false;
        assertThat(waited(waiting).detail()).contains("still applying the last membership change");

        withVotes.addAll(ids("ab"));
        assertThat(((Begin) next(waiting)).successor().absent()).containsExactly("c");
    }

    @Test
    void no_move_begins_without_members_that_a_quorum_of_either_layout_needs() {
        Topology five = founded("abcde");
        die("e");
        assertThat(waited(withRequestedChange(five, LayoutChange.NONE.withQuorum(new QuorumSpec(3, 3, 1))))
                        .detail())
                .contains("cannot run without e");

        Topology toFiveCopies = withRequestedChange(five, LayoutChange.NONE.withQuorum(QuorumSpec.majoritiesOf(5)));
        present = new QuorumSpec(3, 1, 1);
        assertThat(waited(toFiveCopies).nodes())
                .as("e may have the only copy of a write")
                .containsExactly("e");

        present = Rings.DEFAULT_QUORUM;
        assertThat(begun(toFiveCopies).quorum().n()).isEqualTo(5);
        die("d");
        assertThat(waited(toFiveCopies).nodes()).containsExactly("d", "e");
    }

    @Test
    void a_move_goes_on_without_a_member_that_dies_but_not_without_a_newcomer_or_a_quorum() {
        unusual.put("c", Readiness.NONE);
        die("c");
        assertThat(next(moving)).isEqualTo(new Elect(moving.layout().continuedWithout(ids("c"))));

        Topology without = moving.adopt(moving.layout().continuedWithout(ids("c")));
        assertThat(((Elect) next(without)).successor().absentFromLast()).containsExactly("c");

        die("b");
        assertThat(next(without)).isEqualTo(new Elect(without.layout().calledOff()));
        downtime.clear();
        die("d");
        assertThat(next(moving)).isEqualTo(new Elect(moving.layout().calledOff()));
    }

    @Test
    void a_move_waits_a_quarter_of_an_hour_for_a_member_and_a_minute_if_an_operator_has_removed_it() {
        Topology removing = withRequestedChange(moving, LayoutChange.removing(ids("c")));
        unusual.put("c", Readiness.NONE);
        stop("c", Duration.ofSeconds(59));
        assertThat(waited(moving).detail()).contains("up to 15 minutes for c", "goes on without it");
        assertThat(waited(removing).detail()).contains("up to a minute for c");

        stop("c", Duration.ofMinutes(1));
        assertThat(waited(moving).detail()).contains("up to 14 minutes for c");
        assertThat(next(removing)).isEqualTo(new Elect(removing.layout().continuedWithout(ids("c"))));

        stop("c", Duration.ofMinutes(15));
        assertThat(next(moving)).isEqualTo(new Elect(moving.layout().continuedWithout(ids("c"))));
    }

    @Test
    void a_move_waits_an_hour_for_a_member_that_it_cannot_spare() {
        Topology without = moving.adopt(moving.layout().continuedWithout(ids("c")));
        unusual.put("b", Readiness.NONE);

        stop("b", Duration.ofMinutes(20));

        assertThat(waited(without).detail()).contains("up to 40 minutes for b", "is called off");
    }

    @Test
    void a_lone_member_waits_for_as_many_nodes_as_the_newcomers_expect_unless_it_was_told_its_n() {
        present = QuorumSpec.majoritiesOf(1);

        assertThat(waited(withApplicants(founded("a"), "b")).detail()).contains("Start one more node");
        assertThat(begun(withApplicants(founded("a"), "bc")).quorum()).isEqualTo(Rings.DEFAULT_QUORUM);

        takesNewcomersQuorum = false;
        assertThat(begun(withApplicants(founded("a"), "b")).quorum()).isNull();
    }

    @Test
    void the_switch_needs_a_report_about_this_very_move_from_every_next_member() {
        assertThat(next(moving)).isEqualTo(new Elect(moving.layout().switched(null)));

        unusual.put("b", new Readiness(0, 1, Copy.DONE));
        unusual.put("d", new Readiness(1, 1, Copy.OPEN));
        assertThat(waited(moving).nodes()).isEqualTo(ids("bd"));
    }

    @Test
    void a_move_that_cannot_end_is_called_off() {
        Step calledOff = new Elect(moving.layout().calledOff());

        assertThat(next(moving.leave("d"))).isEqualTo(calledOff);
        unusual.put("d", new Readiness(1, 1, Copy.NO_ROOM));
        assertThat(next(moving)).isEqualTo(calledOff);
        unusual.put("d", new Readiness(1, 0, Copy.LOST));
        assertThat(next(moving)).isEqualTo(calledOff);
        unusual.clear();
        hasNewMark = true;
        assertThat(next(moving)).isEqualTo(calledOff);
    }

    @Test
    void a_wanted_change_outlives_a_call_off_and_ends_with_its_switch() {
        Topology shrinking =
                moving(withRequestedChange(founded("abcd"), new LayoutChange(null, null, List.of(), ids("d"))), "abc");

        assertThat(begun(withMoveCancelled(shrinking)).leaving()).containsExactly("d");
        assertThat(next(shrinking)).isEqualTo(new Elect(shrinking.layout().switched(null)));
    }

    @Test
    void members_keep_their_zones_until_somebody_asks_for_them_anew() {
        Topology named = naming(naming(founded("ab"), "a", "east"), "b", "west");
        LayoutChange zonesOn = new LayoutChange(null, true, List.of(), List.of());
        Topology renamed = naming(
                switched(
                        moving(named, begun(withRequestedChange(named, zonesOn)).members(), null)),
                "a",
                "typo");

        assertThat(waited(withApplicants(renamed, "c")).detail())
                .contains("node.zone is not set on c. Restart it with --set node.zone=NAME");
        assertThat(begun(naming(withApplicants(renamed, "c"), "c", "north"))
                        .members()
                        .zones())
                .isEqualTo(Map.of("a", "east", "b", "west", "c", "north"));
        assertThat(begun(withRequestedChange(renamed, zonesOn)).members().zones())
                .containsEntry("a", "typo");
    }

    @Test
    void only_a_new_cluster_moves_to_zones_by_itself() {
        Topology upgraded = naming(naming(founded("ab"), "a", "east"), "b", "west");
        Topology founded = upgraded.describe("a", Map.of(MemberEntry.ZONE, "east", MemberEntry.FOUNDER, "yes"));

        assertThat(next(upgraded)).isEqualTo(new MovePlanner.Rest());
        assertThat(begun(founded).members().zones()).isEqualTo(Map.of("a", "east", "b", "west"));
    }

    @Test
    void those_who_left_are_needed_until_the_voters_have_their_reserved_keys_too() {
        Topology left = founded("abcd").leave("d");
        assertThat(planner(left).haveAllSettled()).isTrue();

        votersAreSettled = false;
        assertThat(planner(left).haveAllSettled()).isFalse();
    }
}
