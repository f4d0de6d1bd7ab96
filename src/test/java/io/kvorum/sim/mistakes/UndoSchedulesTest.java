package io.kvorum.sim.mistakes;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.version.ConflictPolicy;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Removes members that were added by mistake and never ran, or that only appear to be down. */
@Tag("medium")
class UndoSchedulesTest {
    @ParameterizedTest
    @CsvSource({"1,1,1,true", "1,1,1,false", "3,3,1,false", "3,3,2,true", "3,3,2,false", "3,3,3,false", "3,1,1,true"})
    void cluster_serves_within_seconds_after_mistyped_joins_are_undone(int founders, int n, int typos, boolean force) {
        Site site = Site.running(founders, n, ConflictPolicy.LWW);
        IntStream.range(7, 7 + typos).forEach(typo -> site.join(1, typo, "nowhere:" + typo));
        site.advance(2_000);

        IntStream.range(7, 7 + typos).forEach(typo -> assertSucceeded(site.leave(1, typo, force)));

        site.awaitStable(5);
        site.await(5, "conditional writes", () -> site.members().stream()
                .allMatch(at -> site.node(at).canVote()));
        site.application.verify();
    }

    @Test
    void handover_waits_for_a_removed_node_that_only_another_member_has_reached() {
        Site site = Site.running(2, 1, ConflictPolicy.LWW);
        site.cluster.network().link("node1", "node4").partitioned = true;
        site.cluster.network().link("node4", "node1").partitioned = true;
        site.join(1, 4, site.address(4));
        site.reboot(4, "cluster.join=" + site.address(2));
        site.advance(3_000);

        site.leave(1, 4, true);
        site.advance(30_000);

        assertThat(site.node(1).process().isReceiving()).isTrue();
    }

    @Test
    void leave_needs_force_only_if_the_node_may_be_on_the_smaller_side() {
        Site site = Site.running(4, 3, ConflictPolicy.LWW);
        site.crash(4);
        site.advance(2_000);
        assertSucceeded(site.leave(1, 4, false));

        site.crash(2, 3);
        site.advance(2_000);
        assertThat(site.leave(1, 3, false).cause())
                .hasMessageContainingAll("no response from node2 and node3", "cluster leave --force");
        assertThat(site.topology(1).memberIds()).contains("node3");

        assertSucceeded(site.leave(1, 3, true));
        assertThat(site.topology(1).memberIds()).doesNotContain("node3");
    }
}
