package io.kvorum.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ManualClock;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterClockTest {
    private static final long SKEW = 10_000;
    private static final long HOURS = 7_200_000;

    private final ManualClock machine = new ManualClock();
    private final long start = machine.wallMillis();
    private final ClusterClock clock = new ClusterClock(machine, SKEW);

    private long trueTime() {
        return start + machine.nanoTime() / 1_000_000;
    }

    private void setOwn(long ahead) {
        machine.setWallMillis(trueTime() + ahead);
    }

    private void hear(String member, long ahead) {
        hear(member, ahead, 0);
    }

    private void hear(String member, long ahead, long roundTripMillis) {
        long asked = machine.nanoTime();
        long told = trueTime() + ahead;
        machine.advanceMillis(roundTripMillis);
        clock.hear(member, told, asked);
    }

    @Test
    void only_member_follows_its_clock_wherever_it_jumps() {
        clock.members(List.of());

        setOwn(HOURS);

        assertThat(clock.wallMillis()).isEqualTo(trueTime() + HOURS);
        assertThat(clock.isConfirmed()).isTrue();
        assertThat(clock.allMembersAgree()).isFalse();
    }

    @Test
    void clock_is_confirmed_once_most_members_agree() {
        assertThat(clock.isConfirmed()).isFalse();
        clock.members(List.of("b", "c", "d", "e"));
        hear("b", SKEW);
        hear("c", HOURS);
        assertThat(clock.state()).isEqualTo(ClockState.UNCONFIRMED);

        hear("d", -SKEW);

        assertThat(clock.isConfirmed()).isTrue();
        assertThat(clock.allMembersAgree()).isFalse();
        hear("c", 0);
        assertThat(clock.allMembersAgree()).isTrue();
    }

    @Test
    void node_that_differs_from_most_members_goes_by_their_time_and_says_so() {
        clock.members(List.of("b", "c"));
        hear("b", -HOURS);
        hear("c", -HOURS);
        machine.advanceMillis(500);

        assertThat(clock.wallMillis()).isEqualTo(trueTime() - HOURS);
        assertThat(clock.isConfirmed()).isFalse();
        assertThat(clock.status())
                .isEqualTo(new ClockStatus(
                        "wrong",
                        HOURS,
                        "The node's clock is 7200 s ahead of most members' clocks, but clock.maxSkewMs allows"
                                + " only 10 s. Synchronize the clock (check NTP). Until then, the node uses the"
                                + " other members' time instead of its own and does not purge deleted or expired"
                                + " keys."));
    }

    @Test
    void jump_is_noticed_before_any_member_answers_and_taken_back_by_the_jump_back() {
        clock.members(List.of("b", "c"));
        hear("b", 0);

        setOwn(-HOURS);

        assertThat(clock.wallMillis()).isEqualTo(trueTime());
        assertThat(clock.status().detail()).contains("jumped 7200 s backward");
        setOwn(0);
        assertThat(clock.state()).isEqualTo(ClockState.UNCONFIRMED);
    }

    @Test
    void machine_that_slept_believes_nothing_that_it_heard_or_asked_before() {
        clock.members(List.of("b", "c"));
        hear("b", 0);
        hear("c", 0);
        long asked = machine.nanoTime();
        machine.advanceMillis(1);

        setOwn(HOURS);
        clock.hear("b", trueTime(), asked);

        assertThat(clock.state()).isEqualTo(ClockState.JUMPED);
        hear("b", HOURS);
        assertThat(clock.isConfirmed()).isTrue();
        assertThat(clock.wallMillis()).isEqualTo(trueTime() + HOURS);
    }

    @Test
    void difference_that_the_round_trip_explains_is_none() {
        clock.members(List.of("b"));

        hear("b", -SKEW, 800);

        assertThat(clock.state()).isEqualTo(ClockState.OK);
        hear("b", -SKEW - 100, 0);
        assertThat(clock.state()).isEqualTo(ClockState.DISPUTED);
    }

    @Test
    void slow_answer_does_not_make_a_wrong_clock_right() {
        clock.members(List.of("b", "c"));
        hear("b", 2 * SKEW);
        hear("c", 2 * SKEW);

        hear("b", 2 * SKEW, 3 * SKEW);

        assertThat(clock.state()).isEqualTo(ClockState.WRONG);
    }

    @Test
    void two_members_that_drift_apart_dispute_each_other() {
        clock.members(List.of("b"));

        for (long ahead = 0; ahead <= 2 * SKEW; ahead += 1_000) {
            hear("b", ahead);
        }

        assertThat(clock.state()).isEqualTo(ClockState.DISPUTED);
        assertThat(clock.offsetMillis()).isEqualTo(-2 * SKEW);
    }

    @Test
    void three_clocks_that_all_differ_give_no_time() {
        clock.members(List.of("b", "c"));

        hear("b", HOURS);
        hear("c", -HOURS);

        assertThat(clock.state()).isEqualTo(ClockState.DISPUTED);
    }

    @Test
    void members_that_have_left_do_not_count() {
        clock.members(List.of("b", "c", "d"));
        hear("b", 0);
        hear("c", 0);
        hear("d", HOURS);

        clock.members(List.of("b", "c"));
        hear("d", HOURS);

        assertThat(clock.isConfirmed()).isTrue();
    }
}
