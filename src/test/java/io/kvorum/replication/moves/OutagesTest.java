package io.kvorum.replication.moves;

import static io.kvorum.testing.Topologies.founded;
import static io.kvorum.testing.Topologies.ids;
import static io.kvorum.testing.Topologies.moving;
import static io.kvorum.testing.Topologies.withApplicants;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.testing.Rings;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OutagesTest {

    private final Layout moving =
            Layout.of(moving(withApplicants(founded("abc"), "de"), "abcde"), Rings.DEFAULT_QUORUM, 20);
    private final Outages outages = new Outages();

    private Outages observed(Layout layout, String up, long second) {
        outages.observe(layout, ids(up)::contains, ids(up)::contains, TimeUnit.SECONDS.toNanos(second));
        return outages;
    }

    @Test
    void a_next_layout_without_a_quorum_is_given_three_seconds() {
        assertThat(observed(moving, "abcd", 1).failsRequests()).isFalse();
        assertThat(observed(moving, "abc", 10).failsRequests()).isFalse();
        assertThat(observed(moving, "abc", 12).failsRequests()).isFalse();
        assertThat(observed(moving, "abc", 13).failsRequests()).isTrue();
    }

    @Test
    void requests_that_the_current_layout_would_fail_too_do_not_count() {
        Layout growing = Layout.of(moving(withApplicants(founded("abcde"), "f"), "abcdef"), Rings.DEFAULT_QUORUM, 20);

        observed(growing, "abcf", 0);
        assertThat(observed(growing, "abcf", 1_000).failsRequests()).isFalse();

        observed(growing, "abc", 1_001);
        assertThat(observed(growing, "abc", 1_061).failsRequests()).isTrue();
    }

    @Test
    void reads_count_although_the_current_layout_serves_no_writes() {
        Layout allWrite = Layout.of(moving(withApplicants(founded("abc"), "de"), "abcde"), new QuorumSpec(3, 3, 1), 20);

        observed(allWrite, "ab", 0);
        assertThat(observed(allWrite, "ab", 60).failsRequests()).isTrue();
    }

    @Test
    void after_an_outage_the_next_layout_is_given_a_minute_until_it_has_had_its_quorums() {
        observed(moving, "a", 0);
        observed(moving, "abc", 100);
        assertThat(observed(moving, "abc", 159).failsRequests()).isFalse();
        assertThat(observed(moving, "abc", 160).failsRequests()).isTrue();

        observed(moving, "abcd", 161);
        observed(moving, "abc", 162);
        assertThat(observed(moving, "abc", 165).failsRequests()).isTrue();
    }

    @Test
    void a_start_counts_as_an_outage_until_enough_nodes_have_answered() {
        outages.started(true, 0);
        outages.observe(moving, node -> true, ids("abc")::contains, 0);

        observed(moving, "abc", 1);
        assertThat(observed(moving, "abc", 60).failsRequests()).isFalse();
    }

    @Test
    void a_running_move_counts_the_downtime_of_each_node_while_most_members_are_up() {
        observed(moving, "abcd", 50);
        assertThat(observed(moving, "abc", 110).downtime("e")).hasSeconds(60);
        assertThat(outages.downtime("d")).isZero();

        observed(moving, "a", 5_000);
        assertThat(observed(moving, "ab", 5_001).downtime("e")).hasSeconds(1);
        assertThat(observed(moving, "abcde", 5_002).downtime("e")).isZero();
    }

    @Test
    void before_a_move_a_member_is_given_five_seconds_and_no_lack_of_a_quorum_counts() {
        Layout resting = Layout.of(founded("abc"), Rings.DEFAULT_QUORUM, 20);

        assertThat(observed(resting, "a", 100).isDown("b")).isFalse();
        assertThat(observed(resting, "a", 105).isDown("b")).isTrue();
        assertThat(outages.downtime("b")).hasSeconds(5);
        assertThat(outages.failsRequests()).isFalse();
    }

    @Test
    void a_move_adds_up_the_outages_of_a_node_until_it_has_stayed_up_for_five_minutes() {
        observed(moving, "abcd", 0);
        observed(moving, "abcd", 100);
        assertThat(observed(moving, "abcde", 101).downtime("e")).isZero();
        observed(moving, "abcde", 399);
        observed(moving, "abcd", 400);
        assertThat(observed(moving, "abcd", 450).downtime("e")).hasSeconds(150);

        observed(moving, "abcde", 451);
        observed(moving, "abcde", 750);
        observed(moving, "abcd", 751);
        assertThat(observed(moving, "abcd", 761).downtime("e")).hasSeconds(10);
    }

    @Test
    void the_next_move_counts_from_its_own_beginning() {
        observed(moving, "abcd", 0);
        observed(moving, "abcd", 100);

        outages.reset(true, TimeUnit.SECONDS.toNanos(110));

        assertThat(observed(moving, "abcd", 112).downtime("e")).hasSeconds(2);
    }
}
