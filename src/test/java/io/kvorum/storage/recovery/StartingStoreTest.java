package io.kvorum.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.storage.EngineType;
import io.kvorum.storage.Journal;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageRig;
import io.kvorum.storage.StorageSettings;
import io.kvorum.storage.metadata.DamageMark;
import io.kvorum.storage.wal.SkipLog;
import io.kvorum.testing.FaultyDisk;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class StartingStoreTest {
    @Test
    void an_io_error_in_a_marked_table_is_no_damage_that_a_node_could_heal() throws IOException {
        StorageSettings settings = StorageRig.settings().with(EngineType.DISK);
        StorageRig rig =
                StorageRig.start(new FaultyDisk(), settings, new Journal()).assertOpened();
        rig.close();
        DamageMark.write(rig.disk, 1);
        StartingStore store = new StartingStore(rig.ports, settings, new SkipLog(false), "a", record -> {});
        store.fromCheckpoint(1, 0);

        rig.tables.latest().failVerification();

        assertThatThrownBy(store::step)
                .isInstanceOfSatisfying(StorageException.class, refusal -> assertThat(refusal.kind())
                        .isEqualTo(StorageException.Kind.IO));
    }
}
