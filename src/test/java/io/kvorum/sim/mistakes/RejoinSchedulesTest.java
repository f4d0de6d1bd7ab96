package io.kvorum.sim.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.version.ConflictPolicy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A removed node rejoins with its old files, after the cluster has deleted and purged keys that they hold. Those must stay deleted. */
@Tag("medium")
class RejoinSchedulesTest {
    private Site site;

    private void startWith(int founders, int n, int... joiners) {
        site = Site.running(founders, n, ConflictPolicy.LWW);
        site.start(joiners);
        site.application.createKeys();
    }

    /** Boots node4, and kills it while it asks the members about its old keys. */
    private void crashDuringCheck() {
        List<Runnable> held = new ArrayList<>();
        site.cluster
                .network()
                .setInterceptor((from, call, send) ->
                        from.equals("node4") && call.path().endsWith("/fetch") && held.add(send));
        site.reboot(4);
        site.advance(3_000);
        site.await(30, "the check", () -> !held.isEmpty());
        site.crash(4);
        site.cluster.network().setInterceptor((from, call, send) -> false);
    }

    private void assertOnlyDeletedKeysAreGone(int... returning) {
        site.start(returning);
        site.application.verify();
        assertThat(site.cluster.coverage().times("values set aside")).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"3,3", "1,1", "2,1"})
    void deleted_keys_stay_deleted_when_a_removed_node_reboots(int founders, int n) {
        startWith(founders, n, 4);
        site.remove(4);
        site.crash(4);
        site.deleteAndPurge();

        assertOnlyDeletedKeysAreGone(4);
    }

    @Test
    void deleted_keys_stay_deleted_when_a_removed_node_rejoins_without_a_restart() {
        startWith(3, 3, 4);
        site.remove(4);
        site.deleteAndPurge();
        site.join(1, 4, site.address(4));

        assertOnlyDeletedKeysAreGone(4);
    }

    @Test
    void removed_node_is_added_again_on_an_empty_disk_as_in_the_runbook() {
        startWith(3, 3);
        site.remove(2);
        site.crash(2);
        site.deleteAndPurge();

        site.node(2).wipe();
        site.join(1, 2, site.address(2));
        site.start(2);

        site.application.verify();
    }

    @Test
    void deleted_keys_stay_deleted_when_a_sole_replica_crashes_while_checking_its_files() {
        startWith(2, 1, 4);
        site.remove(4);
        site.crash(4);
        site.deleteAndPurge();

        crashDuringCheck();

        assertOnlyDeletedKeysAreGone(4);
    }

    @Test
    void deleted_keys_stay_deleted_when_a_node_unaware_of_its_removal_crashes_while_rejoining() {
        startWith(3, 3, 4);
        site.crash(4);
        site.remove(4);
        site.deleteAndPurge();
        site.join(1, 4, site.address(4));
        crashDuringCheck();

        assertOnlyDeletedKeysAreGone(4);
    }

    @Test
    void deleted_keys_stay_deleted_when_two_removed_nodes_rejoin_through_different_seeds() {
        startWith(3, 3, 4, 5);
        site.remove(4);
        site.remove(5);
        site.crash(4, 5);
        site.deleteAndPurge();
        site.configure(5, "cluster.join=" + site.address(2));

        assertOnlyDeletedKeysAreGone(4, 5);
    }

    @Test
    void sole_copies_survive_if_their_node_was_removed_before_the_handover() {
        startWith(2, 1, 4);
        site.deleteAndPurge();
        site.cluster
                .network()
                .setInterceptor((from, call, send) ->
                        call.address().equals(site.address(4)) && call.path().endsWith("/transfer"));
        site.leave(1, 4, true);
        site.advance(3_000);
        site.reboot(4);
        site.start(4);

        site.application.verify();
    }
}
