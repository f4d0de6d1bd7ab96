package io.kvorum.sim.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.node.storage.ScanLimits;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.version.ConflictPolicy;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** When simulated nodes with the disk engine heal themselves, and when they must not. */
class HealingSchedulesTest {
    private final Site site = Site.create(
            3,
            3,
            ConflictPolicy.LWW,
            1,
            new Tuning(BusyThresholds.DEFAULT, 0, Tuning.AMPLE_MEMORY, 100, ScanLimits.DEFAULT),
            null);

    private void bootstrap(int... healing) {
        Arrays.stream(healing).forEach(number -> site.node(number).enableHealing(() -> {}));
        site.bootstrap().verify();
    }

    private void restartDamaged(int number) {
        site.crash(number);
        site.damage(number, "snapshot.json", FileDamage.EMPTIED, new Random(1));
        site.node(number).start();
    }

    private void damageRows(int number) {
        assertThat(site.node(number).damageRows(row -> row[row.length - 1] == '0' + number))
                .isTrue();
    }

    private void awaitRefusal(int number, int seconds, int healings) {
        site.await(seconds, "the refusal", () -> site.node(number).refusals() > 0);
        assertThat(site.node(number).healings()).isEqualTo(healings);
    }

    @Test
    void a_start_waits_for_a_member_and_heals_but_not_twice_in_a_day() {
        bootstrap(1, 2, 3);
        site.crash(2);
        site.application.createKeys();
        restartDamaged(3);
        site.advance(10_000);
        assertThat(site.node(3).process().healingStatus().damaged()).isTrue();
        assertThat(site.node(3).healings()).isZero();

        site.node(2).start();
        site.verify();
        assertThat(site.node(3).refusals()).isZero();

        restartDamaged(3);
        awaitRefusal(3, 5, 1);
    }

    @Test
    void a_start_beside_a_member_that_reports_nothing_fails_within_a_minute() {
        bootstrap(1, 3);
        restartDamaged(3);
        site.advance(30_000);
        assertThat(site.node(3).process().healingStatus().obstacle()).contains("node2 has not reported whether");
        awaitRefusal(3, 30, 0);
    }

    @Test
    void two_running_nodes_that_are_damaged_at_once_both_serve_on() {
        bootstrap(1, 2, 3);
        site.crash(3);
        damageRows(1);
        damageRows(2);
        site.advance(5_000);
        site.node(3).start();
        site.advance(20_000);
        site.probe();

        assertThat(site.node(1).healings() + site.node(2).healings()).isZero();
        assertThat(site.node(1).process().healingStatus().obstacle()).isEqualTo("node2 has damaged files too");
        assertThat(site.node(2).process().healingStatus().obstacle()).isEqualTo("node1 has damaged files too");
    }

    @Test
    void a_damaged_disk_of_another_cluster_is_left_alone() {
        bootstrap(1, 2, 3);
        site.neighbour().bootstrap();
        site.neighbour().crash(1, 2, 3);
        site.crash(3);
        site.node(3).replaceFiles(site.neighbour().node(3).copyFiles());
        restartDamaged(3);
        awaitRefusal(3, 5, 0);
    }

    @Test
    void a_start_that_only_lacks_a_member_is_restarted_until_that_is_back() {
        bootstrap(1, 2, 3);
        site.crash(2);
        restartDamaged(3);
        site.advance(110_000);
        assertThat(site.node(3).startFailure()).hasMessageContaining("because node2 is not serving. Start it again");

        site.node(2).start();
        site.verify();

        assertThat(site.node(3).refusals()).isZero();
        assertThat(site.node(3).healings()).isOne();
    }

    @Test
    void two_damaged_starts_see_each_other_and_ask_for_the_operator() {
        bootstrap(1, 2, 3);
        site.crash(3);
        restartDamaged(2);
        site.advance(10_000);
        restartDamaged(3);
        site.advance(5_000);
        assertThat(site.node(2).process().healingStatus().obstacle()).isEqualTo("node3 has damaged files too");

        awaitRefusal(2, 60, 0);
        awaitRefusal(3, 120, 0);
    }

    /** Advances time in steps that are shorter than a write to the disk, so that no state goes unseen. */
    private void awaitServing(int number) {
        for (int step = 0;
                !site.node(number).isUp() || site.node(number).process().isRecovering();
                step++) {
            assertThat(step).as("steps until the node serves").isLessThan(3_000_000);
            site.cluster.time().advance(20_000);
        }
    }

    @Test
    void a_healed_node_votes_before_it_serves_even_if_its_slow_disk_makes_that_take_long() {
        bootstrap(1, 2, 3);
        site.node(3).throttleDisk(120_000_000);
        restartDamaged(3);

        awaitServing(3);

        assertThat(site.node(3).canVote()).isTrue();
    }

    @Test
    void a_healed_node_that_is_restarted_without_its_vote_still_waits_for_it() {
        bootstrap(1, 2, 3);
        restartDamaged(3);
        while (site.node(3).healings() == 0
                || site.node(3).disk().files().containsKey("lost.json")
                || site.node(3).isDamaged()) {
            site.cluster.time().advance(20_000);
        }
        assertThat(site.node(3).canVote()).isFalse();
        site.node(3).kill();
        site.node(3).start();

        awaitServing(3);

        assertThat(site.node(3).canVote()).isTrue();
    }

    @Test
    void nodes_whose_votes_need_the_operator_serve_without_them() {
        bootstrap(1, 2, 3);
        site.crash(2, 3);
        for (int number = 2; number <= 3; number++) {
            site.node(number).wipe();
            site.node(number).start();
        }

        awaitServing(2);
        awaitServing(3);

        assertThat(site.node(3).process().voting().detail()).contains("kvorum cluster confirm");
    }
}
