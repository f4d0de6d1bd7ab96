package io.kvorum.node.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.BootstrapDecision.Refuse;
import io.kvorum.cluster.BootstrapDecision.Wait;
import io.kvorum.cluster.ProbeResult;
import io.kvorum.cluster.ProbeResult.State;
import io.kvorum.testing.ManualClock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OldMembersTest {
    private final ManualClock clock = new ManualClock();
    private final OldMembers atLevel8 = new OldMembers(8, true, clock);

    private static ProbeResult node(State state, int level) {
        return new ProbeResult("kv2:8080", state, "node2", null, null, level, "No response");
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "NEW"})
    void an_old_node_gets_five_seconds_from_when_it_is_first_seen_and_then_both_ways_to_upgrade_are_named(State state) {
        List<ProbeResult> seen = List.of(node(state, 8));
        clock.advanceMillis(60_000);
        assertThat(atLevel8.objection(seen, false)).containsInstanceOf(Wait.class);

        clock.advanceMillis(5_000);

        assertThat(atLevel8.objection(seen, true)).get().isInstanceOfSatisfying(Refuse.class, refusal -> assertThat(
                        refusal.why())
                .contains("node2 at kv2:8080", "level 8", "Stop all nodes", "first upgrade to 0.11.0"));
    }

    @Test
    void an_old_copy_is_migrated_if_a_member_has_risen() {
        assertThat(atLevel8.objection(
                        List.of(node(State.MEMBER, 8), node(State.UNKNOWN, 0), node(State.MEMBER, 9)), true))
                .isEmpty();
    }

    @Test
    void a_lone_survivor_is_migrated_and_so_are_nodes_that_start_together() {
        assertThat(atLevel8.objection(List.of(node(State.NOBODY, 0), node(State.STARTING, 0)), true))
                .isEmpty();
    }

    @Test
    void a_member_that_accepts_the_connection_is_awaited_for_ever_and_an_unreachable_one_for_a_while() {
        assertThat(atLevel8.objection(List.of(node(State.UNKNOWN, 0)), false)).containsInstanceOf(Wait.class);
        assertThat(atLevel8.objection(List.of(node(State.UNREACHABLE, 0)), true))
                .containsInstanceOf(Wait.class);
        assertThat(atLevel8.objection(List.of(node(State.UNREACHABLE, 0)), false))
                .isEmpty();
    }

    @Test
    void a_new_directory_waits_for_no_silent_seed_and_a_migrated_one_for_nobody() {
        assertThat(new OldMembers(1, false, clock).objection(List.of(node(State.UNKNOWN, 0)), true))
                .isEmpty();
        assertThat(new OldMembers(9, true, clock).objection(List.of(node(State.MEMBER, 8)), true))
                .isEmpty();
    }
}
