package io.kvorum.sim.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.version.ConflictPolicy;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts nodes with a missing or wrong {@code conflicts} setting in a cluster that keeps siblings. */
@Tag("medium")
class ConflictsSchedulesTest {
    private final Site site = Site.running(3, 3, ConflictPolicy.SIBLINGS);

    @Test
    void newcomer_adopts_the_policy_and_all_keep_it_through_a_loss_of_power() {
        site.configure(4, "conflicts");
        site.start(4);
        site.application.verify();

        site.crash(1, 2, 3, 4);
        List.of(1, 2, 3).forEach(number -> site.configure(number, "conflicts"));
        site.start(1, 2, 3, 4);
        site.application.verify();
    }

    @ParameterizedTest
    @ValueSource(strings = {"siblings.json", "cluster.json"})
    void member_keeps_the_policy_without_one_of_its_files(String file) {
        site.crash(3);
        site.damage(3, file, FileDamage.DELETED, new Random(1));

        site.reboot(3, "conflicts");

        site.verify();
        assertThat(site.node(3).process().conflicts()).isEqualTo(ConflictPolicy.SIBLINGS);
        assertThat(site.node(3).copyFiles()).containsKey(file);
    }

    @Test
    void founders_adopt_the_policy_that_one_of_them_names() {
        Site other = site.neighbour();
        other.configure(1, "conflicts");
        other.configure(3, "conflicts");

        other.bootstrap().application.verify();
    }

    @Test
    void newcomer_with_the_other_policy_is_refused_also_if_it_was_added_while_stopped() {
        assertThat(site.rebootExpectingRefusal(4, "conflicts=lww"))
                .contains("node4 has conflicts=lww", "--set conflicts=siblings");
        assertThat(site.topology(1).lastKnown("node4")).isEmpty();

        site.join(1, 4, site.address(4));
        assertThat(site.rebootExpectingRefusal(4, "conflicts=lww")).contains("--set conflicts=siblings");
    }

    @Test
    void lone_node_with_the_other_policy_gets_no_keys_until_it_asks_to_join() {
        site.reboot(4, "cluster.join", "conflicts");
        site.advance(2_000);
        assertThat(site.join(1, 4, site.address(4)).cause()).hasMessageContaining("--set conflicts=siblings");

        site.crash(4);
        site.join(1, 4, site.address(4));
        site.node(4).start();
        site.advance(5_000);
        assertThat(site.topology(4).memberIds()).containsExactly("node4");

        site.reboot(4, "conflicts");
        site.start(4);
        site.application.verify();
    }

    @Test
    void wiped_nodes_without_the_setting_preserve_the_siblings_of_a_survivor() {
        site.advance(1_000);
        site.crash(1, 2, 3);
        for (int number : List.of(2, 3)) {
            site.node(number).wipe();
            site.reboot(number, "conflicts");
        }
        site.advance(10_000);
        site.reboot(1, "conflicts");
        site.advance(20_000);

        site.reboot(2);
        site.reboot(3);
        site.awaitStable(30);
        site.application.verify();
    }

    @Test
    void members_change_the_policy_by_a_rolling_restart_and_then_keep_the_new_one() {
        for (int number : List.of(1, 2, 3)) {
            site.reboot(number, "conflicts=lww");
            site.start(number);
        }
        site.reboot(1, "conflicts");
        site.start(1);

        assertThat(site.node(1).process().conflicts()).isEqualTo(ConflictPolicy.LWW);
    }
}
