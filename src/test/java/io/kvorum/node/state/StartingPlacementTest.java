package io.kvorum.node.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.ring.Placement;
import io.kvorum.storage.StorageException;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualClock;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartingPlacementTest {
    private static final Placement THREE = new Placement(3, 150);

    private static void keep(FaultyDisk disk, Placement configured, boolean mayChange) throws IOException {
        StartingFiles.keepPlacement(new StateDirectory(disk, new ManualClock(), false), configured, mayChange);
    }

    private static FaultyDisk spreadBy(Placement placement) throws IOException {
        FaultyDisk disk = new FaultyDisk();
        keep(disk, placement, false);
        return disk.afterPowerLoss(() -> false);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 150, --n 3",
        "5, 150, --n 3",
        "3, 151, --set cluster.vnodes=150",
        "1, 151, --n 3 --set cluster.vnodes=150"
    })
    void keys_that_others_hold_too_are_not_looked_for_by_something_else(int n, int vnodes, String flags)
            throws IOException {
        FaultyDisk disk = spreadBy(THREE);
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> keep(disk, new Placement(n, vnodes), false))
                    .isInstanceOfSatisfying(StorageException.class, refusal -> assertThat(refusal.kind())
                            .isEqualTo(StorageException.Kind.WRONG_PLACEMENT))
                    .hasMessage("This data directory belongs to a cluster with different settings. To use it, start"
                            + " with " + flags + ". To run a standalone node, use another --data-dir");
        }
        keep(disk, THREE, false);
    }

    @Test
    void a_node_that_holds_all_keys_alone_may_go_by_anything_and_is_held_to_it_once_others_hold_some()
            throws IOException {
        FaultyDisk disk = spreadBy(new Placement(1, 150));
        keep(disk, THREE, true);

        keep(disk, THREE, false);
        assertThatThrownBy(() -> keep(disk, new Placement(1, 150), false)).isInstanceOf(StorageException.class);
    }

    @Test
    void without_a_readable_file_the_configuration_counts_and_is_remembered() throws IOException {
        byte[] sound = spreadBy(THREE).files().get(StateFile.PLACEMENT.name());
        for (int length = 0; length < sound.length; length++) {
            FaultyDisk disk = FaultyDisk.withFiles(Map.of(StateFile.PLACEMENT.name(), Arrays.copyOf(sound, length)));
            keep(disk, new Placement(2, 10), false);
            assertThat(new String(disk.files().get(StateFile.PLACEMENT.name()), UTF_8))
                    .startsWith("{\"n\":2,\"vnodes\":10,");
        }
    }

    @Test
    void a_full_disk_leaves_nothing_that_a_later_start_would_be_held_to() throws IOException {
        FaultyDisk disk = spreadBy(new Placement(1, 150));
        disk.fillUpAt(0, 0);
        keep(disk, THREE, true);
        assertThat(disk.files()).isEmpty();
    }
}
