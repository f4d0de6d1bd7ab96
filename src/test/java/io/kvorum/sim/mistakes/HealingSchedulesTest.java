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
        assertThat(site.node(3).process().healingStatus().obstacle()).contains("node2 runs an older version");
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
}
