package io.kvorum.sim.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.ClusterId;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.testing.LoggedLines;
import io.kvorum.version.ConflictPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts a node on the data directory of another cluster's node with the same id. The two clusters' data must never mix. */
@Tag("medium")
class ForeignDiskSchedulesTest {
    private final Site site = Site.create(3, 3, ConflictPolicy.LWW, 1, Tuning.NONE, null);
    private final Site other = site.neighbour();

    private void foundBoth(boolean isOtherOlder) {
        (isOtherOlder ? List.of(other, site) : List.of(site, other))
                .forEach(each -> each.found().verify());
        other.kill(1, 2, 3);
    }

    private void mountForeignDisk() {
        site.kill(3);
        site.node(3).damage(other.node(3).backup());
    }

    private void assertNode3StaysOut(String... settings) {
        Optional<String> id = ClusterId.of(site.list(1));
        site.boot(3, settings);
        site.probe();
        site.boot(2, "cluster.join=" + site.address(3));
        site.probe();

        assertThat(site.node(2).isUp()).isTrue();
        assertThat(ClusterId.of(site.list(1))).isEqualTo(id).isNotEqualTo(ClusterId.of(site.list(3)));
        assertThat(site.hasLostData(1)).isFalse();
        site.application.count();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void disk_stays_out_and_still_works_in_its_own_cluster(boolean isOtherOlder) {
        foundBoth(isOtherOlder);
        mountForeignDisk();

        assertNode3StaysOut();

        site.kill(3);
        other.node(3).damage(site.node(3).backup());
        site.node(3).wipe();
        site.start(3);
        site.verify();
        other.start(1, 2, 3);
        other.verify();
        assertThat(other.members()).noneMatch(other::hasLostData);
    }

    @Test
    void disk_stays_out_although_it_is_prepared_like_old_files() {
        foundBoth(false);
        mountForeignDisk();
        site.damage(3, "lives.json", FileDamage.DELETED, new Random(1));

        assertNode3StaysOut();
    }

    @ParameterizedTest
    @CsvSource({"FLIPPED,false", "DELETED,true"})
    void disk_without_its_member_list_is_refused_and_returns_to_its_own_cluster(
            FileDamage damage, boolean isOtherOlder) {
        foundBoth(isOtherOlder);
        mountForeignDisk();
        site.damage(3, "cluster.json", damage, new Random(1));

        site.boot(3);
        site.probe();
        site.probe();
        assertThat(site.refusedBoot(3)).contains("different cluster", "own disk");
        assertThat(site.refusedBoot(3, "cluster.join=" + site.address(1))).contains("different cluster");
        assertThat(site.hasLostData(1)).isFalse();
        site.remove(3);
        site.start(4);
        assertThat(site.refusedBoot(3, "cluster.join=" + site.address(1))).contains("different cluster");
        site.verify();

        other.node(3).damage(site.node(3).backup());
        other.start(1, 2, 3);
        other.verify();
    }

    @Test
    void survivor_without_its_member_list_returns_to_nodes_that_started_over() {
        site.found().verify();
        site.kill(1, 2, 3);
        site.damage(3, "cluster.json", FileDamage.DELETED, new Random(1));
        for (int at = 1; at <= 2; at++) {
            site.node(at).wipe();
            site.boot(at);
        }
        site.within(60, "a new cluster", () -> ClusterId.of(site.list(1)).isPresent());

        site.start(3);

        assertThat(site.list(3)).isEqualTo(site.list(1));
    }

    @Test
    void both_sides_warn_once_although_the_outage_began_for_another_reason() {
        foundBoth(false);
        mountForeignDisk();
        site.probe();

        try (LoggedLines lines = LoggedLines.of("io.kvorum.peer.PeerLog")) {
            site.boot(3);
            site.pass(20_000);

            assertThat(lines.all())
                    .filteredOn(line -> line.startsWith("WARN") && line.contains("belong to different clusters"))
                    .map(line -> line.substring(0, line.indexOf(" at ")))
                    .containsExactlyInAnyOrder(
                            "WARN Node node1", "WARN Node node2", "WARN Node node3", "WARN Node node3");
        }
    }

    @Test
    void member_that_the_other_cluster_never_had_is_not_its_survivor() {
        foundBoth(false);
        site.start(4);
        mountForeignDisk();

        assertNode3StaysOut("cluster.peers=" + site.peersOf(3) + ",node4=" + site.address(4));
    }

    @Test
    void disk_with_another_n_does_not_stop_a_member_whose_seed_it_is() {
        List.of(1, 2, 3).forEach(number -> other.configure(number, "quorum.n=2"));
        foundBoth(false);
        mountForeignDisk();

        assertNode3StaysOut("quorum.n");
    }

    @Test
    void disk_of_a_single_node_is_refused_and_stays_apart_without_seeds() {
        site.found().verify();
        other.boot(3, "cluster.peers");
        other.pass(2_000);
        other.kill(3);
        mountForeignDisk();

        assertThat(site.refusedBoot(3)).contains("different cluster", "own disk");
        assertThat(site.refusedBoot(3, "cluster.join=" + site.address(1))).contains("different cluster");
        site.boot(3, "cluster.peers");
        site.pass(5_000);
        assertThat(site.list(3).memberIds()).containsExactly("node3");

        site.kill(3);
        site.damage(3, "cluster.json", FileDamage.DELETED, new Random(1));
        assertThat(site.refusedBoot(3)).contains("different cluster");
    }

    @Test
    void member_without_seeds_that_starts_over_alone_is_taken_back() {
        site.found().verify();
        site.kill(1, 2, 3);
        site.node(3).wipe();
        site.boot(3, "cluster.peers");
        site.pass(2_000);

        site.start(1, 2);

        assertThat(site.list(3).memberIds()).hasSize(3);
    }

    @Test
    void volumes_that_return_in_turn_form_the_old_cluster_without_the_interim_one() {
        foundBoth(true);
        site.application.fill();
        site.kill(1, 2, 3);
        List<Map<String, byte[]>> volumes =
                Stream.of(1, 2, 3).map(at -> other.node(at).backup()).toList();
        List.of(1, 2, 3).forEach(at -> other.node(at).damage(site.node(at).backup()));
        other.start(1, 2, 3);

        for (int at = 1; at <= 3; at++) {
            other.kill(at);
            other.node(at).damage(volumes.get(at - 1));
            other.boot(at);
            other.pass(5_000);
        }

        other.verify();
        assertThat(other.members()).noneMatch(other::hasLostData);
    }
}
