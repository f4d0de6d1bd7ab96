package io.kvorum.replication.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.Ring;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ZoneWarningsTest {

    private static List<String> warnings(int n, String ids, boolean zoned) {
        Ring ring = Layouts.of(n, ids, zoned).ring();
        return ZoneWarnings.of(ring, Layouts.zonesOf(ring.nodes()));
    }

    @Test
    void three_even_zones_and_a_single_unused_one_are_fine() {
        assertThat(warnings(3, "a1 a2 b1 b2 c1", true)).isEmpty();
        assertThat(warnings(1, "a1 b1 c1", true)).isEmpty();
        assertThat(warnings(3, "a1 a2 a3", false)).isEmpty();
    }

    @Test
    void zones_that_the_ring_does_not_use_come_with_the_command() {
        assertThat(warnings(3, "a1 b1 c1", false))
                .singleElement()
                .asString()
                .endsWith("Run \"kvorum cluster set --zones on\".");
        assertThat(ZoneWarnings.of(Layouts.of(3, "a1 b1 c1", false).ring(), Map.of("a1", "a", "b1", "b")))
                .singleElement()
                .asString()
                .contains("no zone: c1. Set node.zone on them, then");
    }

    @Test
    void one_of_two_zones_holds_a_quorum() {
        assertThat(warnings(3, "a1 a2 b1", true))
                .first()
                .asString()
                .startsWith("Some keys have a majority of their replicas in a single zone (a).");
    }

    @Test
    void a_zone_with_half_of_the_voters_is_named_although_it_holds_no_quorum() {
        assertThat(warnings(3, "a1 a2 b1 c1", true))
                .singleElement()
                .asString()
                .startsWith("At least half of the voting nodes are in zone a.");
    }

    @Test
    void a_member_that_names_another_zone_than_the_ring_is_named() {
        assertThat(ZoneWarnings.of(Layouts.of(3, "a1 b1 c1", true).ring(), Map.of("a1", "a", "b1", "typo")))
                .singleElement()
                .asString()
                .startsWith("b1 is configured with node.zone=typo, but the cluster has it assigned to b.");
    }

    @Test
    void from_six_nodes_on_a_cluster_without_zones_hears_what_two_failures_stop() {
        String six = "a1 a2 b1 b2 c1 c2";

        assertThat(ZoneWarnings.missing(Layouts.of(3, six, false)).orElseThrow())
                .startsWith("Without zones, any two failed nodes of the 6 stop lists and prefix watches");
        assertThat(ZoneWarnings.missing(Layouts.of(3, "a1 a2 b1 b2 c1", false))).isEmpty();
        assertThat(ZoneWarnings.missing(Layouts.of(3, six, true))).isEmpty();
        assertThat(ZoneWarnings.missing(Layouts.of(5, six, false))).isEmpty();
    }

    @Test
    void many_members_that_name_another_zone_share_one_warning() {
        Ring ring = Layouts.of(3, "a1 a2 b1 b2 c1 c2", true).ring();

        assertThat(ZoneWarnings.of(ring, Map.of("a1", "x", "a2", "x", "b1", "y", "b2", "y")))
                .singleElement()
                .asString()
                .startsWith("a1, a2, b1 and b2 are configured with other zones");
    }

    @Test
    void cluster_that_reads_from_one_replica_hears_that_two_failures_stop_prefix_watches() {
        Ring ring = Layouts.of(3, "a1 a2 b1 b2 c1 c2", false).ring();

        assertThat(ZoneWarnings.missing(new Layout(ring, new QuorumSpec(3, 2, 1)))
                        .orElse(""))
                .startsWith("Without zones, any two failed nodes of the 6 stop prefix watches, and writes of the keys");
    }
}
