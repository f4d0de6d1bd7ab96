package io.kvorum.sim.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.ClusterId;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.testing.LoggedLines;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Level;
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
                .forEach(each -> each.bootstrap().verify());
        other.crash(1, 2, 3);
    }

    private void mountForeignDisk() {
        site.crash(3);
        site.node(3).replaceFiles(other.node(3).copyFiles());
    }

    private void assertNode3IsExcluded(String... settings) {
        Optional<String> id = ClusterId.of(site.topology(1));
        site.reboot(3, settings);
        site.probe();
        site.reboot(2, "cluster.join=" + site.address(3));
        site.probe();

        assertThat(site.node(2).isUp()).isTrue();
        assertThat(ClusterId.of(site.topology(1))).isEqualTo(id).isNotEqualTo(ClusterId.of(site.topology(3)));
        assertThat(site.hasLostData(1)).isFalse();
        site.application.incrementCounter();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void foreign_disk_is_excluded_and_still_works_in_its_own_cluster(boolean isOtherOlder) {
        foundBoth(isOtherOlder);
        mountForeignDisk();

        assertNode3IsExcluded();

        site.crash(3);
        other.node(3).replaceFiles(site.node(3).copyFiles());
        site.node(3).wipe();
        site.start(3);
        site.verify();
        other.start(1, 2, 3);
        other.verify();
        assertThat(other.members()).noneMatch(other::hasLostData);
    }

    @Test
    void foreign_disk_is_excluded_even_without_its_incarnation_file() {
        foundBoth(false);
        mountForeignDisk();
        site.damage(3, "lives.json", FileDamage.DELETED, new Random(1));

        assertNode3IsExcluded();
    }

    @ParameterizedTest
    @CsvSource({"FLIPPED,false", "DELETED,true"})
    void disk_without_its_member_list_is_refused_and_returns_to_its_own_cluster(
            FileDamage damage, boolean isOtherOlder) {
        foundBoth(isOtherOlder);
        mountForeignDisk();
        site.damage(3, "cluster.json", damage, new Random(1));

        site.reboot(3);
        site.probe();
        site.probe();
        assertThat(site.rebootExpectingRefusal(3)).contains("different cluster", "own disk");
        assertThat(site.rebootExpectingRefusal(3, "cluster.join=" + site.address(1)))
                .contains("different cluster");
        assertThat(site.hasLostData(1)).isFalse();
        site.remove(3);
        site.start(4);
        assertThat(site.rebootExpectingRefusal(3, "cluster.join=" + site.address(1)))
                .contains("different cluster");
        site.verify();

        other.node(3).replaceFiles(site.node(3).copyFiles());
        other.start(1, 2, 3);
        other.verify();
    }

    @Test
    void survivor_without_its_member_list_returns_to_nodes_that_started_over() {
        site.bootstrap().verify();
        site.crash(1, 2, 3);
        site.damage(3, "cluster.json", FileDamage.DELETED, new Random(1));
        for (int at = 1; at <= 2; at++) {
            site.node(at).wipe();
            site.reboot(at);
        }
        site.await(60, "a new cluster", () -> ClusterId.of(site.topology(1)).isPresent());

        site.start(3);

        assertThat(site.topology(3)).isEqualTo(site.topology(1));
    }

    @Test
    void both_sides_warn_once_although_the_outage_began_for_another_reason() {
        foundBoth(false);
        mountForeignDisk();
        site.probe();

        try (LoggedLines lines = LoggedLines.of("io.kvorum.peer.PeerLog")) {
            site.reboot(3);
            site.advance(20_000);

            assertThat(lines.all())
                    .filteredOn(line -> line.startsWith("WARN") && line.contains("belong to different clusters"))
                    .map(line -> line.substring(0, line.indexOf(" at ")))
                    .containsExactlyInAnyOrder(
                            "WARN Node node1", "WARN Node node2", "WARN Node node3", "WARN Node node3");
        }
    }

    @Test
    void foreign_disk_is_excluded_even_if_it_contacts_a_member_unknown_to_its_cluster() {
        foundBoth(false);
        site.start(4);
        mountForeignDisk();

        assertNode3IsExcluded("cluster.peers=" + site.peersOf(3) + ",node4=" + site.address(4));
    }

    @Test
    void member_starts_although_its_seed_has_a_foreign_disk_with_another_n() {
        List.of(1, 2, 3).forEach(number -> other.configure(number, "quorum.n=2"));
        foundBoth(false);
        mountForeignDisk();

        assertNode3IsExcluded("quorum.n");
    }

    @Test
    void disk_of_a_single_node_is_refused_and_stays_apart_without_seeds() {
        site.bootstrap().verify();
        other.reboot(3, "cluster.peers", "quorum.n=1", "quorum.w=1", "quorum.r=1");
        other.advance(2_000);
        other.application.createKeys();
        other.crash(3);
        mountForeignDisk();

        assertThat(site.rebootExpectingRefusal(3)).contains("different cluster", "own disk");
        assertThat(site.rebootExpectingRefusal(3, "cluster.join=" + site.address(1)))
                .contains("different cluster");
        site.reboot(3, "cluster.peers");
        site.advance(5_000);
        assertThat(site.topology(3).memberIds()).containsExactly("node3");

        site.crash(3);
        site.damage(3, "cluster.json", FileDamage.DELETED, new Random(1));
        assertThat(site.rebootExpectingRefusal(3)).contains("different cluster");
    }

    @ParameterizedTest
    @CsvSource({"true,false", "false,false", "true,true", "false,true"})
    void empty_node_that_once_ran_alone_is_new_once_it_has_seeds(boolean ranElsewhere, boolean joins) {
        site.bootstrap().verify();
        Optional<String> id = ClusterId.of(site.topology(1));
        site.crash(1, 2, 3);
        site.node(3).wipe();
        site.reboot(3, "cluster.peers", "http.advertised=" + (ranElsewhere ? "elsewhere:7000" : site.address(3)));
        site.advance(2_000);
        site.crash(3);
        site.reboot(1);
        site.reboot(2);
        site.advance(5_000);

        try (LoggedLines lines = LoggedLines.of("io.kvorum")) {
            site.configure(3, joins ? "cluster.join=" + site.address(1) : "cluster.peers=" + site.peersOf(3));
            site.start(3);
            site.verify();
            assertThat(lines.all()).noneMatch(line -> line.contains("may be out of date"));
        }
        assertThat(ClusterId.of(site.topology(3))).isEqualTo(id);
        assertThat(List.of(1, 2)).noneMatch(site::hasLostData);
    }

    @Test
    void empty_node_that_once_ran_alone_does_not_raise_the_level_of_a_half_upgraded_cluster() {
        int older = Level.OLDEST.number();
        site.configure(2, "cluster.maxLevel=" + older);
        site.bootstrap().verify();
        site.crash(3);
        site.node(3).wipe();
        site.reboot(3, "cluster.peers", "http.advertised=elsewhere:7000");
        site.advance(5_000);

        site.reboot(3);
        site.advance(10_000);

        assertThat(site.node(1).process().level()).isEqualTo(older);
        site.verify();
    }

    @Test
    void wiped_member_that_starts_alone_without_seeds_is_readmitted() {
        site.bootstrap().verify();
        site.crash(1, 2, 3);
        site.node(3).wipe();
        site.reboot(3, "cluster.peers");
        site.advance(2_000);

        site.start(1, 2);

        assertThat(site.topology(3).memberIds()).hasSize(3);
    }

    @Test
    void remounting_the_original_volumes_one_by_one_restores_the_original_cluster() {
        foundBoth(true);
        site.application.createKeys();
        site.crash(1, 2, 3);
        List<Map<String, byte[]>> volumes =
                Stream.of(1, 2, 3).map(at -> other.node(at).copyFiles()).toList();
        List.of(1, 2, 3).forEach(at -> other.node(at).replaceFiles(site.node(at).copyFiles()));
        other.start(1, 2, 3);

        for (int at = 1; at <= 3; at++) {
            other.crash(at);
            other.node(at).replaceFiles(volumes.get(at - 1));
            other.reboot(at);
            other.advance(5_000);
        }

        other.verify();
        assertThat(other.members()).noneMatch(other::hasLostData);
    }
}
