package io.kvorum.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ExclusionsTest {

    private static final Exclusions EXCLUDED =
            Exclusions.NONE.withNumber("c", 2).withPassed("c", 1);

    @Test
    void compared_number_survives_a_new_number_and_a_restart() {
        Exclusions exclusions = Exclusions.NONE.withCompared("c", 1).withNumber("c", 2);

        assertThat(Exclusions.parse(exclusions.toString()).of("c")).isEqualTo(new Exclusions.Entry(2, 0, 1, 0));
    }

    @Test
    void emptied_node_learns_the_numbers_that_others_have_passed_but_not_its_own() {
        Exclusions learnt = Exclusions.NONE.learning(Exclusions.ofHeader("a=3/3,c=1/1"), "a");

        assertThat(learnt.header()).isEqualTo("c=1/1");
    }

    @Test
    void peer_is_refused_until_it_states_that_it_has_passed() {
        assertThat(EXCLUDED.obstacle("a", "c", null, null)).isEqualTo("c");
        assertThat(EXCLUDED.obstacle("a", "c", "c=1/1", null)).isEqualTo("c");
        assertThat(EXCLUDED.obstacle("a", "c", "unreadable", null)).isEqualTo("c");
        assertThat(EXCLUDED.obstacle("a", "c", "c=2/2", null)).isNull();
        assertThat(EXCLUDED.obstacle("a", "b", null, null)).isNull();
    }

    @Test
    void node_counts_nothing_from_a_peer_that_has_excluded_it() {
        assertThat(Exclusions.NONE.obstacle("c", "a", EXCLUDED.header(), null)).isEqualTo("c");
    }

    @Test
    void only_a_node_that_knows_of_its_exclusion_may_check() {
        assertThat(EXCLUDED.obstacle("a", "c", "c=1/1", "c")).isEqualTo("c");
        assertThat(EXCLUDED.obstacle("a", "c", "c=2/1", "c")).isNull();
    }
}
