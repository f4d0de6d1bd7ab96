package io.kvorum.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LevelsTest {
    private static final List<String> MEMBERS = List.of("node1", "node2", "node3");
    private static final String READY = "build=2,speaks=2,requires=1,uses=1";
    private static final String REQUIRING = "build=2,speaks=2,requires=2,uses=1";
    private static final String USING = "build=2,speaks=2,requires=2,uses=2";
    private static final String HELD = "build=2,speaks=1,requires=1,uses=1";

    private final Levels first = Levels.of("node1", new SpokenLevels(2, 2, 1, 1));

    @Test
    void a_level_is_required_once_every_member_has_said_that_it_speaks_it() {
        Levels one = first.heard("node2", READY);
        assertThat(one.due(MEMBERS)).isEqualTo(1);
        assertThat(one.heard("node3", null).due(MEMBERS)).isEqualTo(1);
        assertThat(one.heard("node3", HELD).due(MEMBERS)).isEqualTo(1);
        assertThat(one.heard("node3", READY).due(MEMBERS)).isEqualTo(2);
        assertThat(one.due(List.of("node1", "node2"))).isEqualTo(2);
    }

    @Test
    void a_level_is_used_once_every_member_has_said_that_it_requires_it() {
        Levels requiring = first.heard("node2", REQUIRING).heard("node3", READY).requiring(2);
        assertThat(requiring.usable(MEMBERS)).isEqualTo(1);
        assertThat(requiring.heard("node3", REQUIRING).usable(MEMBERS)).isEqualTo(2);
        assertThat(first.heard("node2", REQUIRING).heard("node3", REQUIRING).usable(MEMBERS))
                .as("while this node itself does not require it")
                .isEqualTo(1);
    }

    @Test
    void a_level_that_one_member_uses_is_good_for_a_new_one_that_has_not_heard_all() {
        Levels newcomer = first.heard("node2", USING);
        assertThat(newcomer.due(MEMBERS)).isEqualTo(2);
        assertThat(newcomer.usable(MEMBERS)).isEqualTo(1);
        assertThat(newcomer.requiring(2).usable(MEMBERS)).isEqualTo(2);
    }

    @Test
    void a_level_never_falls() {
        Levels using = first.requiring(2).using(2).heard("node2", null).heard("node3", null);
        assertThat(using.due(MEMBERS)).isEqualTo(2);
        assertThat(using.usable(MEMBERS)).isEqualTo(2);
    }

    @Test
    void a_level_that_this_node_does_not_speak_is_neither_required_nor_used() {
        Levels held = Levels.of("node1", new SpokenLevels(2, 1, 1, 1)).heard("node2", USING);
        assertThat(held.due(MEMBERS)).isEqualTo(1);
        assertThat(held.usable(MEMBERS)).isEqualTo(1);
    }

    @Test
    void who_joins_must_speak_what_any_member_requires() {
        assertThat(first.heard("node2", READY).requiredOfNewcomers(MEMBERS)).isEqualTo(1);
        assertThat(first.heard("node2", REQUIRING).requiredOfNewcomers(MEMBERS)).isEqualTo(2);
        assertThat(first.requiring(2).requiredOfNewcomers(MEMBERS)).isEqualTo(2);
    }

    @Test
    void whoever_holds_the_members_back_is_named_with_the_reason() {
        List<String> members = List.of("node1", "node2", "node3", "node4", "node5", "node6");
        Levels levels = first.requiring(2)
                .heard("node2", null)
                .heard("node3", HELD)
                .heard("node4", READY)
                .heard("node6", REQUIRING);
        assertThat(levels.holdingBack(members, 2))
                .containsExactly(
                        "node2 runs a version that supports only level 1",
                        "node3 is limited to level 1 by cluster.maxLevel",
                        "node5 has not reported its protocol level");
        assertThat(levels.holdingBack(List.of("node1", "node4", "node6"), 2))
                .containsExactly("node4 is still preparing for level 2");
    }

    @Test
    void what_a_node_told_is_forgotten_when_it_is_no_member_any_more() {
        Levels two = first.heard("node2", READY).heard("node3", READY);
        assertThat(two.heardOf(List.of("node1", "node3")).heard()).containsOnlyKeys("node3");
        assertThat(two.heardOf(MEMBERS)).isSameAs(two);
    }

    @Test
    void only_what_differs_from_the_last_word_is_news() {
        Levels heard = first.heard("node2", READY).heard("node3", null);
        assertThat(heard.agree("node2", READY)).isTrue();
        assertThat(heard.agree("node2", REQUIRING)).isFalse();
        assertThat(heard.agree("node2", null)).isFalse();
        assertThat(heard.agree("node3", null)).isTrue();
        assertThat(heard.agree("node4", null)).isFalse();
    }

    @Test
    void text_is_read_back_and_may_be_longer_in_later_builds() {
        SpokenLevels said = new SpokenLevels(4, 3, 2, 1);
        assertThat(SpokenLevels.parse(said.toString())).isEqualTo(said);
        assertThat(SpokenLevels.parse(said + ",more=5")).isEqualTo(said);
        for (String silent : new String[] {null, "", "2", "build=2,speaks=2", "build=-1,speaks=2,requires=1,uses=1"}) {
            assertThat(SpokenLevels.parse(silent)).as(silent).isEqualTo(new SpokenLevels(1, 1, 1, 1));
        }
    }
}
