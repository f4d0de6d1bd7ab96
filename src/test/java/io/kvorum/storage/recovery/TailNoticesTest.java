package io.kvorum.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.storage.StorageRig;
import io.kvorum.storage.metadata.SyncMark;
import io.kvorum.testing.FaultyDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests what recovery tells the operator when it truncates the log. */
class TailNoticesTest {
    private static final String SEGMENT = "wal-1.ndjson";
    private static final String TRUNCATED = "Truncated " + SEGMENT + " at byte ";
    private static final String NO_LOSS = "No acknowledged writes were lost";

    @Test
    void a_torn_write_is_reported_as_harmless() throws IOException {
        assertThat(noticesAfterTearingSecondCommit(1))
                .anyMatch(notice -> notice.startsWith(TRUNCATED) && notice.contains(NO_LOSS));
    }

    @Test
    void a_log_that_lost_a_synced_commit_reports_the_truncation_without_denying_the_loss() throws IOException {
        assertThat(noticesAfterTearingSecondCommit(2))
                .anyMatch(notice -> notice.contains("ends too early"))
                .anyMatch(notice -> notice.startsWith(TRUNCATED))
                .noneMatch(notice -> notice.contains(NO_LOSS));
    }

    private static List<String> noticesAfterTearingSecondCommit(long syncedCommit) throws IOException {
        FaultyDisk disk = new FaultyDisk();
        StorageRig rig = StorageRig.start(disk);
        rig.put("a", "1");
        int firstCommitEnd = StorageRig.withoutPreallocation(disk).get(SEGMENT).length;
        rig.put("b", "2");
        SyncMark.NONE.withCommit(syncedCommit).write(disk);

        Map<String, byte[]> files = disk.files();
        byte[] torn = Arrays.copyOf(files.get(SEGMENT), firstCommitEnd + 10);
        return rig.restartWith(files, SEGMENT, torn).assertOpened().notices;
    }
}
