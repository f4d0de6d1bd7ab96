package io.kvorum.storage.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.kvorum.port.Disk.DiskFile;
import io.kvorum.storage.StoragePorts;
import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.ManualBackground;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.ManualScheduler;
import io.kvorum.testing.SeededEntropy;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class SetAsideFilesTest {
    private static final Record RECORD = Versions.first("k", "node9@5f0c2a9be1d34c77", 1_000, "two\nlines");

    private final FaultyDisk disk = new FaultyDisk();
    private final ManualClock clock = new ManualClock();
    private final ManualBackground background = new ManualBackground();
    private final SetAsideFiles files = new SetAsideFiles(
            new StoragePorts(disk, background, clock, new ManualScheduler(clock), new SeededEntropy(1)),
            new SmallFiles(disk, background, failure -> {}),
            notice -> {});
    private final String name = "set-aside-" + clock.wallMillis() + ".ndjson";

    private void setAside(Record... records) {
        files.setAside(List.of(records), failure -> assertThat(failure).isNull());
        background.runOne();
    }

    private void write(String file, String content) throws IOException {
        try (DiskFile open = disk.open(file)) {
            open.truncate(0);
            open.write(0, ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
        }
    }

    @Test
    void the_count_follows_a_file_that_grows_is_deleted_and_begins_again() throws IOException {
        SetAsideCount count = new SetAsideCount(disk);
        setAside(RECORD);
        assertThat(count.update()).containsExactly(entry(name, 1L));
        setAside(RECORD, RECORD);
        assertThat(count.update()).containsExactly(entry(name, 3L));

        disk.delete(name);
        assertThat(count.update()).isEmpty();

        setAside(RECORD);
        assertThat(disk.files().get(name)).startsWith(RECORD.line()).hasSize(RECORD.line().length + 1);
    }

    @Test
    void only_complete_lines_of_set_aside_files_count() throws IOException {
        write("set-aside-1.ndjson", "a\nb\ntorn");
        write("set-aside-2.ndjson", "torn");
        write("set-aside-3.ndjson.done", "a\n");
        write("wal-1.ndjson", "a\n");
        SetAsideCount count = new SetAsideCount(disk);
        assertThat(count.update()).containsExactly(entry("set-aside-1.ndjson", 2L));

        write("set-aside-1.ndjson", "a\n");
        assertThat(count.update()).containsExactly(entry("set-aside-1.ndjson", 1L));
    }

    @Test
    void large_files_are_counted_over_several_calls() throws IOException {
        write("set-aside-1.ndjson", "a\nb\nc\n");
        write("set-aside-2.ndjson", "d\n");
        SetAsideCount count = new SetAsideCount(disk, 4);

        assertThat(count.update().values()).containsExactly(2L);
        assertThat(count.update().values()).containsExactly(3L, 1L);
    }
}
