package io.kvorum.replication.paxos.voters;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Topology;
import io.kvorum.cluster.Voter;
import io.kvorum.cluster.VoterList;
import io.kvorum.cluster.VoterLists;
import io.kvorum.cluster.VotingRights;
import io.kvorum.port.Entropy;
import io.kvorum.replication.paxos.voters.VoterMessages.Report;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Placement;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.Topologies;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StatusTallyTest {
    private static final Placement PLACEMENT = new Placement(3, 4);
    private static final String CONFIRM = "kvorum cluster confirm";

    private final Entropy entropy = new SeededEntropy(1);
    private final VoterLists abc = VoterLists.founded(0, list("abc"), entropy).asSettled();
    private final VoterLists abd = abc.followedBy(list("abd"));

    static Voter voter(String id) {
        return new Voter(id, "0123456789abcdef");
    }

    /** Each letter is a voter. */
    static VoterList list(String ids) {
        return new VoterList(
                ids.chars().mapToObj(id -> voter(Character.toString(id))).toList());
    }

    private static VotingRights whole(String id, VoterLists lists) {
        return new VotingRights(voter(id), lists, Map.of());
    }

    /** As the first node sees it. */
    private static StatusTally tally(String members, long departed, VotingRights... nodes) {
        List<Report> reports = Stream.of(nodes)
                .map(node -> new Report(node, list(members).ids(), departed))
                .toList();
        return StatusTally.of(reports.get(0), reports);
    }

    private static String reason(StatusTally tally) {
        return StallReason.of(tally, 3, LostVoters.keys(tally, PLACEMENT), List.of())
                .text();
    }

    @Test
    void empty_node_takes_the_list_for_lost_only_when_all_members_have_answered_without_one() {
        VotingRights a = whole("a", VoterLists.NONE);
        VotingRights b = whole("b", VoterLists.NONE);
        assertThat(reason(tally("ab", 1, a))).contains("waiting for b").doesNotContain(CONFIRM);
        assertThat(reason(tally("ab", 1, a, b))).contains(CONFIRM);
    }

    @Test
    void source_that_can_never_receive_its_keys_is_as_good_as_lost() {
        VoterLists ade = abd.followedBy(list("ade"));
        VotingRights a = whole("a", ade);
        VotingRights d = whole("d", abc).learn(ade, PLACEMENT, entropy);
        VotingRights e = whole("e", abc).learn(ade, PLACEMENT, entropy);
        assertThat(reason(tally("ade", 2, e, a, d))).contains("b and c are not responding", CONFIRM);
        assertThat(reason(tally("ade", 2, e, a, d, whole("c", ade)))).doesNotContain(CONFIRM);
        assertThat(reason(tally("ade", 2, e, a, d.received(2, KeyRanges.ALL, PLACEMENT))))
                .doesNotContain(CONFIRM);
    }

    @Test
    void founded_list_cannot_do_without_any_of_its_voters() {
        VoterLists elected = VoterLists.founded(1, list("abc"), entropy).followedBy(list("abd"));
        VotingRights a = whole("a", abc).learn(elected, PLACEMENT, entropy);
        VotingRights b = whole("b", abc).learn(elected, PLACEMENT, entropy);
        VotingRights d = whole("d", abc).learn(elected, PLACEMENT, entropy);
        assertThat(reason(tally("abd", 1, a, b, d))).contains("c is not responding", CONFIRM);
        assertThat(reason(tally("abd", 1, a, b, d, whole("c", elected)))).doesNotContain(CONFIRM);
    }

    @Test
    void source_counts_only_once_it_goes_by_the_new_list() {
        VotingRights d = whole("d", abc).learn(abd, PLACEMENT, entropy);
        StatusTally tally = tally("abd", 1, d, whole("a", abd), whole("b", abc), VotingRights.fresh("c", abd, entropy));
        assertThat(tally.offer(voter("a"), 2, PLACEMENT)).isEqualTo(KeyRanges.ALL);
        assertThat(tally.offer(voter("b"), 2, PLACEMENT)).isEqualTo(KeyRanges.NONE);
        assertThat(tally.offer(voter("c"), 2, PLACEMENT)).isEqualTo(KeyRanges.NONE);
    }

    @Test
    void source_counts_for_just_the_keys_that_it_had_received() {
        VoterLists ade = abd.followedBy(list("ade"));
        KeyRanges some = KeyRanges.parse("5-900");
        VotingRights d = whole("d", abc).learn(ade, PLACEMENT, entropy).received(2, some, PLACEMENT);
        VotingRights e = whole("e", abc).learn(ade, PLACEMENT, entropy);
        assertThat(d.votes(3, PLACEMENT)).isEqualTo(some);
        assertThat(tally("ade", 2, e, d).offer(voter("d"), 3, PLACEMENT)).isEqualTo(some);
    }

    @Test
    void replica_that_was_none_in_between_receives_anew() {
        VotingRights c = whole("c", abc).learn(abd.followedBy(list("abc")), PLACEMENT, entropy);
        assertThat(c.lacks(3)).isEqualTo(KeyRanges.ALL);
    }

    @Test
    void voter_that_has_less_than_it_once_reported_takes_a_new_mark() {
        assertThat(whole("a", abc).learn(abd.asSettled(), PLACEMENT, entropy).voter())
                .isNotEqualTo(voter("a"));
        assertThat(whole("a", abd).learn(abd.asSettled(), PLACEMENT, entropy).voter())
                .isEqualTo(voter("a"));
    }

    @Test
    void confirmed_list_replaces_all_elected_ones_and_leaves_nobody_a_vote() {
        VoterLists confirmed = tally("ab", 2, whole("a", abc), whole("b", abd)).founding(true, Topology.NONE, entropy);
        assertThat(confirmed.merge(abd)).isEqualTo(confirmed);
        assertThat(whole("b", abd).learn(confirmed, PLACEMENT, entropy))
                .isEqualTo(new VotingRights(voter("b"), confirmed, Map.of(1L, KeyRanges.ALL)));
    }

    @Test
    void lists_that_were_founded_apart_are_replaced_by_the_first_member_unless_somebody_has_left() {
        VotingRights a = whole("a", VoterLists.founded(0, list("a"), entropy));
        VotingRights b = whole("b", VoterLists.founded(0, list("b"), entropy));
        assertThat(a.learn(b.lists(), PLACEMENT, entropy)).isEqualTo(a);
        assertThat(tally("ab", 0, a, b).nextList(1, null, Topology.NONE, null, id -> false))
                .isNull();
        assertThat(tally("ab", 0, a, b).mayFound(1)).isTrue();
        assertThat(tally("ab", 0, b, a).mayFound(1)).isFalse();
        assertThat(tally("abc", 0, a, b).mayFound(1)).isFalse();
        assertThat(tally("ab", 1, a, b).mayFound(1)).isFalse();
        assertThat(reason(tally("ab", 1, a, b))).contains(CONFIRM);
        assertThat(reason(tally("abc", 0, a, b))).contains("conflicting").doesNotContain(CONFIRM);
    }

    @Test
    void silent_newcomer_may_know_of_a_switch_that_a_lost_disk_has_elected() {
        Topology moving = Topologies.moving(Topologies.withApplicants(Topologies.founded("a"), "bc"), "abc");
        StatusTally tally = tally("a", 0, whole("a", VoterLists.NONE), whole("b", VoterLists.NONE));

        assertThat(tally.mayKnowOfSwitch(moving.layout())).containsExactly("c");
        assertThat(tally.mayKnowOfSwitch(Topologies.withMoveCancelled(moving).layout()))
                .isEmpty();
    }

    @Test
    void election_that_may_have_a_result_is_brought_to_an_end() {
        StatusTally tally = tally("abc", 1, whole("a", abc), whole("b", abc));
        assertThat(tally.nextList(3, null, Topology.NONE, null, id -> false)).isNull();
        assertThat(tally.nextList(3, list("abd"), Topology.NONE, null, id -> false))
                .isEqualTo(list("abd"));
    }

    @Test
    void a_joining_node_stops_neither_a_founding_nor_a_confirmation() {
        assertThat(tally("a", 0, whole("a", VoterLists.NONE), whole("x", abc)).mayFound(1))
                .isTrue();
        StatusTally withJoiner = tally("ab", 1, whole("a", abc), whole("b", abc), whole("x", abc));
        Confirmation.validate(withJoiner, 3);
        assertThat(Confirmation.isNeeded(withJoiner)).isTrue();
    }

    @Test
    void many_absent_members_are_named_by_a_few() {
        assertThat(reason(tally("abcdefghijk", 0, whole("a", VoterLists.NONE))))
                .contains("waiting for b, c, d and 7 more. ");
    }

    @Test
    void report_stays_equal_and_shares_only_the_lists_that_are_equal() {
        Report own = new Report(whole("a", abc), list("abd").ids(), 0);
        VoterLists parsed = new VoterLists(0, abc.origin(), 1, List.of(list("abc"), list("abd")));
        Report theirs = new Report(whole("b", parsed), list("abd").ids(), 1);

        Report shared = theirs.sharingListsWith(own);

        assertThat(shared).isEqualTo(theirs);
        assertThat(shared.members()).isSameAs(own.members());
        assertThat(shared.lists().get(1)).isSameAs(abc.inForce());
    }
}
