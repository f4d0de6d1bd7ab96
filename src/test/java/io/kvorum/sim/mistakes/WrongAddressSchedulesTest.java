package io.kvorum.sim.mistakes;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.PeerIdentity;
import io.kvorum.cluster.Topology;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.ConflictPolicy;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a wrong address never merges two clusters, and that nodes of the same cluster still find each other. */
@Tag("medium")
class WrongAddressSchedulesTest {
    private final Site site = Site.running(3, 3, ConflictPolicy.LWW);
    private final Site other = site.neighbour();

    private void assertBothAreIntact() {
        for (Site each : List.of(site, other)) {
            each.awaitStable(15);
            each.application.verify();
            assertThat(each.members())
                    .as("nobody believes that it has lost data")
                    .allMatch(at -> each.node(at)
                                    .process()
                                    .coordinator()
                                    .members()
                                    .incarnationMonitor()
                                    .incarnations()
                                    .own()
                                    .generation()
                            == 1);
        }
        assertThat(ClusterId.of(site.topology(1))).isNotEqualTo(ClusterId.of(other.topology(1)));
    }

    @Test
    void join_of_a_running_node_of_another_cluster_is_refused_under_any_id() {
        other.bootstrap().start(4);

        assertThat(site.join(1, 4, other.address(1)).cause())
                .hasMessageContainingAll(
                        "node1 at staging1:7000", "different clusters", "Check the id and the address");
        assertThat(site.join(1, 4, other.address(4)).cause()).hasMessageContaining("different clusters");
        assertBothAreIntact();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4})
    void node_of_another_cluster_that_starts_after_the_join_stays_down_until_it_is_removed(int target) {
        other.bootstrap().start(4);
        other.crash(target);
        assertSucceeded(site.join(1, 4, other.address(target)));
        other.start(target);
        site.advance(5_000);

        assertThat(site.node(1).process().coordinator().peers().reachable("node4"))
                .isFalse();
        site.leave(1, 4, true);
        assertBothAreIntact();
    }

    @Test
    void empty_member_waits_while_its_seeds_disagree() {
        other.bootstrap().crash(3);
        site.crash(3);
        site.node(3).wipe();
        site.reboot(3, "cluster.peers=node1=" + site.address(1) + ",node2=" + other.address(2));
        site.advance(40_000);

        assertThat(site.node(3).process().topology()).isEqualTo(Topology.NONE);
    }

    @Test
    void cluster_that_is_founded_at_the_address_of_a_dead_member_stays_apart_before_it_has_an_id() {
        site.crash(3);
        site.cluster.changeAddress(site.node(3), "unplugged:7000");
        other.cluster.setTickMillis(3_000);
        other.reboot(3, "http.advertised=" + site.address(3));
        List.of(1, 2)
                .forEach(number -> other.configure(
                        number, "cluster.peers=" + other.peersOf(number).replace(other.address(3), site.address(3))));
        other.bootstrap();
        other.reboot(3);
        site.reboot(3);

        assertBothAreIntact();
    }

    @Test
    void lone_node_is_added_only_under_its_own_id() {
        site.reboot(4, "cluster.join");
        site.advance(2_000);

        assertThat(site.join(1, 5, site.address(4)).cause()).hasMessageContaining("different clusters");
        assertSucceeded(site.join(1, 4, site.address(4)));
        site.start(4);
        site.application.verify();
    }

    @Test
    void standalone_node_with_keys_cannot_replace_a_crashed_member_with_the_same_id() {
        other.reboot(3, "cluster.peers", "quorum.n=1", "quorum.w=1", "quorum.r=1");
        site.advance(2_000);
        other.application.createKeys();
        site.crash(3);

        assertThat(other.rebootExpectingRefusal(3, "cluster.join=" + site.address(1)))
                .contains("already has a node3", "empty --data-dir");
    }

    @Test
    void survivor_that_the_new_founders_do_not_name_returns_once_it_is_added() {
        site.start(4);
        Optional<String> original = ClusterId.of(site.topology(1));
        site.crash(1, 2, 3, 4);
        List.of(1, 2, 3).forEach(number -> site.node(number).wipe());
        site.start(1, 2, 3);
        site.reboot(4);
        site.advance(5_000);
        assertThat(site.members()).containsExactly(1, 2, 3);

        assertSucceeded(site.join(1, 4, site.address(4)));
        site.start(4);

        assertThat(ClusterId.of(site.topology(1))).isEqualTo(original);
        assertThat(site.node(1).process().storage().keyCount()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void machine_that_is_moved_from_another_cluster_without_being_emptied_is_refused(boolean isJoinUndone) {
        other.bootstrap().start(4);
        other.remove(4);
        other.crash(4);
        site.join(1, 4, other.address(4));
        if (isJoinUndone) {
            site.leave(1, 4, true);
        }

        assertThat(other.rebootExpectingRefusal(4, "cluster.join=" + site.address(1)))
                .contains("different cluster", "empty --data-dir");
        site.leave(1, 4, true);
        assertBothAreIntact();
    }

    @Test
    void member_of_another_cluster_stays_there_although_it_is_added_and_told_to_join() {
        other.bootstrap().start(4);
        other.crash(4);
        site.join(1, 4, other.address(4));
        other.reboot(4, "cluster.join=" + site.address(1));
        site.advance(5_000);

        site.leave(1, 4, true);
        assertBothAreIntact();
    }

    /** Versions before 0.7.0 send no cluster id header, but their topologies carry the id. */
    @Test
    void caller_without_a_cluster_id_header_is_identified_by_its_topology() {
        other.cluster.network().setInterceptor((from, call, send) -> {
            call.headers().remove(ClusterId.HEADER);
            return false;
        });
        other.bootstrap().crash(2);
        other.reboot(1, "cluster.peers=node2=" + site.address(2));
        site.advance(5_000);

        other.reboot(1);
        other.reboot(2);
        assertBothAreIntact();
    }

    @Test
    void join_is_refused_at_a_cluster_with_another_name_and_at_a_second_address_of_a_member() {
        other.reboot(4, "cluster.join", "cluster.name=staging");
        site.advance(1_000);
        assertThat(site.join(1, 4, other.address(4)).cause()).hasMessageContaining("Cluster name mismatch");

        site.cluster.changeAddress(site.node(2), "alias:7000");
        assertThat(site.join(1, 4, "alias:7000").cause()).hasMessageContaining("already used by node2");
    }

    @Test
    void member_starts_although_its_join_address_leads_to_a_cluster_with_another_name() {
        other.reboot(4, "cluster.join", "cluster.name=staging");
        site.advance(1_000);

        site.reboot(3, "cluster.join=" + other.address(4));

        site.start(3);
        site.application.verify();
    }

    @Test
    void caller_that_cannot_be_probed_gets_not_ready_with_its_address() {
        PeerIdentity caller = new PeerIdentity("node4", other.address(4), null, null, null, null);

        assertThat(site.request(1, new CoordinatorMessages.CheckCluster(caller, true))
                        .cause())
                .hasMessageContainingAll("node1 cannot tell which cluster node4 belongs to", "at staging4:7000")
                .isInstanceOfSatisfying(KvorumException.class, refusal -> assertThat(refusal.code())
                        .isEqualTo(FailureCode.NOT_READY));
    }
}
