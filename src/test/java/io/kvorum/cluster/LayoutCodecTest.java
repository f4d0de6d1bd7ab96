package io.kvorum.cluster;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.moving;
import static io.kvorum.testing.Topologies.withApplicants;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.ring.Placement;
import io.kvorum.ring.RingMembers;
import io.kvorum.testing.Rings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LayoutCodecTest {

    private static final String GROWN =
            "2|1/5/a:east,b:west,c:north/n=3,w=2,r=2/b=kv2:8080,c=[::1]:8080/||n=1,w=1,r=1/off//b,c";
    private static final String VOTERS = "a@0123456789abcdef,b@fedcba9876543210";

    @Test
    void the_text_tells_the_last_move_and_the_wanted_change() {
        Move last = new Move(
                1,
                5,
                new RingMembers(ids("abc"), Map.of("a", "east", "b", "west", "c", "north")),
                Rings.DEFAULT_QUORUM,
                List.of(new Member("b", "kv2:8080"), new Member("c", "[::1]:8080")),
                List.of());
        ElectedLayout layout = new ElectedLayout(
                2, last, null, new LayoutChange(QuorumSpec.majoritiesOf(1), false, List.of(), ids("cb")));

        assertThat(layout).hasToString(GROWN).isEqualTo(ElectedLayout.parse(GROWN));
        assertThat(ElectedLayout.parse("0|||")).isEqualTo(ElectedLayout.NONE);
        assertThat(ElectedLayout.parse("1|||///").wanted()).isEqualTo(LayoutChange.NONE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "1||",
                "1||||",
                "01|||",
                "-1|||",
                "0|||///",
                "9007199254740991|||",
                "1||1/2////|",
                "1||1/0/a///|",
                "1||1/2/b,a///|",
                "1||1/2/a:///|",
                "1||1/2/a/n=1,w=2,r=1//|",
                "1||1/2/a//b=b:1/|",
                "1||1/2/a//a/|",
                "1||1/2/a///a|",
                "1|||/maybe//",
                "1|||//a b/"
            })
    void what_no_node_writes_is_refused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> ElectedLayout.parse(text));
    }

    @Test
    void a_voter_list_tells_of_a_layout_only_once_there_is_one() {
        List<Voter> voters = VoterList.parse(VOTERS).voters();
        VoterList moved = new VoterList(voters, Map.of("a", "east"), ElectedLayout.parse(GROWN), voters.subList(0, 1));

        assertThat(new VoterList(voters)).hasToString(VOTERS);
        assertThat(VoterList.parse(moved.toString())).isEqualTo(moved);
        assertThat(moved.placement(new Placement(1, 8))).isEqualTo(new Placement(3, 8));
    }

    @Test
    void a_voter_list_is_a_switch_only_for_the_very_voters_that_have_copied() {
        List<Voter> both = VoterList.parse(VOTERS).voters();
        ElectedLayout moving = moving(withApplicants(founded("a"), "b"), "ab").layout();
        VoterList before = new VoterList(both.subList(0, 1), Map.of(), moving, both);
        List<Voter> withNewMark = List.of(both.get(0), new Voter("b", "0000000000000001"));

        assertThat(new VoterList(both, Map.of(), moving.switched(null), List.of()).isSwitchFrom(before))
                .isTrue();
        assertThat(new VoterList(withNewMark, Map.of(), moving.switched(null), List.of()).isSwitchFrom(before))
                .isFalse();
        assertThat(new VoterList(both, Map.of(), moving.calledOff(), List.of()).isSwitchFrom(before))
                .isFalse();
    }

    @Test
    void absent_members_and_voters_are_read_back_and_add_nothing_to_the_text_of_other_layouts() {
        String plain = "2||1/5/a,b,c///|";
        ElectedLayout without = ElectedLayout.parse(plain).continuedWithout(List.of("c", "b"));
        List<Voter> voters = List.of(new Voter("a", "0".repeat(16)));
        VoterList list = new VoterList(voters, Map.of(), without.switched(null), List.of(), List.of("a"));

        assertThat(ElectedLayout.parse(plain)).hasToString(plain);
        assertThat(without).hasToString("3||1/5/a,b,c///||/b,c");
        assertThat(VoterList.parse(list.toString())).isEqualTo(list);
        assertThatIllegalArgumentException().isThrownBy(() -> ElectedLayout.parse(plain + "|/"));
        assertThatIllegalArgumentException().isThrownBy(() -> ElectedLayout.parse(plain + "|c/"));
    }

    @Test
    void switch_names_the_move_before_it_only_for_absent_members() {
        ElectedLayout moving = ElectedLayout.parse("4|1/5/a,b,c///|4/6/a,b,c///|");
        ElectedLayout without = moving.continuedWithout(List.of("c")).switched(null);

        assertThat(moving.switched(null)).hasToString("5|4/6/a,b,c///||");
        assertThat(without).hasToString("6|4/6/a,b,c///|||c//1");
        assertThat(ElectedLayout.parse(without.toString())).isEqualTo(without);
        assertThatIllegalArgumentException().isThrownBy(() -> ElectedLayout.parse("6|4/6/a,b,c///|||c//0"));
        assertThatIllegalArgumentException().isThrownBy(() -> ElectedLayout.parse("6|4/6/a,b,c///|||c//-1"));
    }
}
