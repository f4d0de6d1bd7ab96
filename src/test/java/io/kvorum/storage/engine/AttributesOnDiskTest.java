package io.kvorum.storage.engine;

import static io.kvorum.testing.Futures.assertSucceeded;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.storage.StorageRig;
import io.kvorum.storage.snapshot.SnapshotWriter;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.Versions;
import io.kvorum.version.Attributes;
import io.kvorum.version.Record;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Attributes that this build does not know stay with their records, whatever becomes of the files. */
class AttributesOnDiskTest {
    private static final Attributes UNKNOWN = Attributes.of(Map.of("unheardOf", "7"));

    private static final List<Record> RECORDS = List.of(
            attributed("value", "v"),
            attributed("deleted", null),
            // No text of it is plain, so that it is read and written in the longer way.
            attributed("ключ", "\"\n"),
            Record.of("alone", Versioned.of(VectorClock.empty(), List.of(), UNKNOWN)));

    private final StorageRig rig = StorageRig.start(new FaultyDisk());

    private static Record attributed(String key, String text) {
        return Versions.withUnknownAttributes(Versions.first(key, "node2@a", 1, text), "7");
    }

    private void mergeAll() {
        assertSucceeded(rig.raiseLevel());
        RECORDS.forEach(rig::merge);
        rig.runUntilIdle();
        assertHeld(rig);
    }

    private static void assertHeld(StorageRig store) {
        for (Record record : RECORDS) {
            assertThat(store.storedRecord(record.key())).as(record.key()).isEqualTo(record);
            assertThat(store.engine.find(record.key()).line()).isEqualTo(record.line());
        }
    }

    @Test
    void they_are_read_back_from_the_log() {
        mergeAll();
        assertHeld(rig.restart(rig.disk.afterKill()).assertOpened());
    }

    @Test
    void they_are_read_back_from_a_snapshot() {
        mergeAll();
        rig.snapshot();
        Map<String, byte[]> files = new TreeMap<>(rig.disk.files());
        assertThat(new String(files.get(SnapshotWriter.FILE), UTF_8)).contains("unheardOf");
        assertHeld(rig.restart(rig.disk.afterKill()).assertOpened());
    }

    @Test
    void they_survive_a_salvage_of_the_line_that_they_stand_in() {
        mergeAll();
        rig.put("last", "hit");
        Map<String, byte[]> files = new TreeMap<>(rig.disk.files());
        String segment = files.keySet().stream()
                .filter(name -> name.startsWith("wal-"))
                .reduce((first, last) -> last)
                .orElseThrow();
        String log = new String(files.get(segment), UTF_8);
        // Without this newline two lines are one that cannot be read as it stands.
        int newline = log.substring(0, log.indexOf("\"alone\"")).getBytes(UTF_8).length - "{\"key\":".length() - 1;
        files.get(segment)[newline] = ' ';

        StorageRig salvaged = StorageRig.start(FaultyDisk.withFiles(files), StorageRig.salvaging(), rig.journal)
                .assertOpened();

        assertHeld(salvaged);
        assertThat(salvaged.notices).isNotEmpty();
    }

    @Test
    void a_write_leaves_those_of_the_key_and_replaces_those_of_the_value() {
        mergeAll();
        rig.put("value", "w");
        Versioned after = rig.storedRecord("value").versioned();
        assertThat(after.attributes()).isEqualTo(UNKNOWN);
        assertThat(after.siblings()).singleElement().satisfies(sibling -> assertThat(sibling.attributes())
                .isEqualTo(Attributes.NONE));
    }
}
