package io.kvorum.sim.mistakes;

import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.Topology;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Value;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a node that has always run alone enters a cluster only empty, whichever way it takes. */
@Tag("medium")
class LoneNodeSchedulesTest {
    private static final String KEY = "tried";
    private static final String RULE = "Only an empty node can join a cluster";
    private static final String WARNING = "\"kvorum import\" replaces the cluster's values";
    private static final String[] ON_THE_NETWORK = {"http.host=0.0.0.0", "access.refuseOpen=false"};

    private final Site site = Site.running(3, 3, ConflictPolicy.LWW);

    private void startAlone(int number, String... more) {
        site.reboot(
                number,
                Stream.concat(Stream.of("cluster.peers", "quorum.n", "quorum.w", "quorum.r"), Stream.of(more))
                        .toArray(String[]::new));
    }

    private void tryAlone(int number, boolean onlyDeletes) {
        startAlone(number);
        site.advance(1_000);
        long deadline = site.cluster.time().nowNanos() + TimeUnit.MILLISECONDS.toNanos(SimSettings.TIMEOUT_MILLIS);
        assertSucceeded(site.request(
                number,
                new CoordinatorMessages.Write(
                        onlyDeletes
                                ? WriteRequest.delete(KEY, RequestOptions.NONE, deadline)
                                : WriteRequest.put(KEY, Value.text("test"), RequestOptions.NONE, deadline))));
    }

    private void assertKeyStaysOn(int number) {
        site.advance(5_000);
        assertThat(site.node(1).storedRecord(KEY)).isNull();
        assertThat(site.node(2).storedRecord(KEY)).isNull();
        site.cluster.network().setInterceptor((from, call, send) -> true);
        startAlone(number);
        site.await(10, "the start", site.node(number)::isUp);
        assertThat(site.node(number).storedRecord(KEY)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster.join=production1:7000", "cluster.peers=node1=production1:7000"})
    void node_with_records_and_seeds_does_not_start(String seeds) {
        tryAlone(4, false);

        assertThat(site.rebootExpectingRefusal(4, seeds)).contains(RULE, "empty --data-dir", WARNING);

        assertThat(site.members()).containsExactly(1, 2, 3);
        assertKeyStaysOn(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void operator_cannot_add_a_running_node_with_values_or_tombstones(boolean onlyDeletes) {
        tryAlone(4, onlyDeletes);

        assertThat(site.join(1, 4, site.address(4)).cause()).hasMessageContainingAll(RULE, WARNING);

        assertThat(site.members()).containsExactly(1, 2, 3);
        assertThat(site.node(4).isUp()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster.join=production1:7000", "cluster.peers=node1=production1:7000", "cluster.peers"})
    void node_with_records_that_was_added_while_it_was_down_stops(String seeds) {
        tryAlone(4, false);
        site.crash(4);
        assertSucceeded(site.join(1, 4, site.address(4)));

        assertThat(site.rebootExpectingRefusal(4, seeds)).contains(RULE, WARNING);

        assertKeyStaysOn(4);
    }

    @Test
    void removed_member_that_has_run_alone_on_a_new_disk_is_no_former_member() {
        site.start(4);
        site.remove(4);
        site.crash(4);
        site.node(4).wipe();
        tryAlone(4, false);

        assertThat(site.rebootExpectingRefusal(4)).contains(RULE);
    }

    @Test
    void member_without_seeds_that_lost_its_disk_waits_for_the_members_and_rejoins() {
        site.crash(3);
        site.advance(20_000);
        site.node(3).wipe();

        startAlone(3, ON_THE_NETWORK);

        site.await(10, "the start", () -> !site.topology(3).equals(Topology.NONE));
        assertThat(site.topology(3).memberIds()).containsExactly("node1", "node2", "node3");
        site.verify();
    }

    @Test
    void member_that_has_run_alone_after_losing_its_disk_is_not_told_to_import() {
        site.crash(3);
        site.node(3).wipe();
        site.cluster.network().setInterceptor((from, call, send) -> true);
        tryAlone(3, false);
        site.crash(3);
        site.cluster.network().setInterceptor((from, call, send) -> false);

        assertThat(site.rebootExpectingRefusal(3))
                .contains("already has a node3")
                .doesNotContain("import");
    }

    @Test
    void removed_member_that_is_started_alone_on_an_empty_disk_stays_alone() {
        site.crash(3);
        site.advance(5_000);
        assertSucceeded(site.leave(1, 3, true));
        site.node(3).wipe();

        startAlone(3, ON_THE_NETWORK);
        site.advance(10_000);

        assertThat(site.topology(1).isNode("node3")).isFalse();
    }

    @Test
    void only_the_first_start_of_a_node_on_the_network_waits_and_only_for_three_seconds() {
        startAlone(4, ON_THE_NETWORK);
        startAlone(5);

        site.advance(1_000);
        assertThat(site.node(5).isUp()).as("on loopback").isTrue();
        site.advance(1_500);
        assertThat(site.node(4).isUp()).isFalse();
        site.advance(1_000);
        assertThat(site.node(4).isUp()).isTrue();

        startAlone(4, ON_THE_NETWORK);
        site.advance(1_000);
        assertThat(site.node(4).isUp()).as("after a restart").isTrue();
    }
}
