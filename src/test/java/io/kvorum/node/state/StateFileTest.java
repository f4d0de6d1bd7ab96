package io.kvorum.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.storage.StorageRig;
import io.kvorum.storage.metadata.Durable;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.testing.FaultyDisk;
import java.lang.reflect.Field;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateFileTest {
    /** Storage cannot refer to this package, so {@code FileCopies} repeats the names. */
    @Test
    void the_scrub_restores_every_state_file_that_a_start_has_found() throws Exception {
        byte[] content = new SealedJson().put("epoch", 1).seal();
        FaultyDisk disk = new FaultyDisk();
        SecuredMark.write(disk);
        Durable.replace(disk, StateFile.levels(null).name(), content);
        for (Field field : StateFile.class.getDeclaredFields()) {
            if (field.getType().equals(StateFile.class)) {
                Durable.replace(disk, ((StateFile<?>) field.get(null)).name(), content);
            }
        }
        List<String> names = List.copyOf(disk.list());
        StorageRig rig = StorageRig.start(disk);
        rig.engine.scrub().start();
        // The first save makes the scrub read the other files.
        rig.engine.metadata().replaceFile("first.json", content, saved -> {});
        rig.runUntilIdle();
        for (String name : names) {
            disk.delete(name);
        }

        rig.close();

        assertThat(disk.list()).contains(StateFile.TOPOLOGY.name()).containsAll(names);
    }
}
