package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import io.kvorum.port.Disk.DiskFile;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * What the other files held a few seconds ago, stored in {@code synced.json}. Without it, a log that has lost its end
 * looks like one that a power failure interrupted, and a deleted file like one that was never written.
 *
 * <p>Every field is a lower bound. A mark that is missing, torn, or stale because an older version has ignored it,
 * therefore never reports a loss.
 *
 * @param commit a commit whose fsync had returned
 * @param floorMillis a {@link PromiseFloor} that was on disk, or 0
 * @param purged a copy of what {@link PurgeFiles} keeps
 */
public record SyncMark(long commit, long floorMillis, PurgeHorizon purged) {
    public static final String FILE = "synced.json";
    public static final SyncMark NONE = new SyncMark(0, 0, PurgeHorizon.NONE);

    private static final String COMMIT = "commit";
    private static final String FLOOR = "floorMillis";

    /** Returns {@link #NONE} if the file is missing or damaged. */
    public static SyncMark read(Disk disk, Consumer<String> notices) throws IOException {
        if (!disk.exists(FILE)) {
            return NONE;
        }
        try {
            SealedJson json = SealedJson.parse(Identity.content(disk, FILE));
            return new SyncMark(json.number(COMMIT), json.number(FLOOR), PurgeFiles.decode(json));
        } catch (MalformedRecordException e) {
            notices.accept(FILE + " is unreadable (" + e.getMessage() + ") and will be rewritten. No action is needed");
            return NONE;
        }
    }

    /** Whether the node has neither written nor purged anything. */
    boolean isBlank() {
        return commit == 0 && floorMillis == 0 && purged.tombstonesMillis() == 0 && purged.reservedMillis() == 0;
    }

    public SyncMark withCommit(long other) {
        return new SyncMark(other, floorMillis, purged);
    }

    /** Overwrites the file in place, which takes one fsync and no free space. */
    public void write(Disk disk) throws IOException {
        byte[] line = PurgeFiles.encode(purged)
                .put(FLOOR, floorMillis)
                .put(COMMIT, commit)
                .seal();
        boolean isNew = !disk.exists(FILE);
        try (DiskFile file = disk.open(FILE)) {
            file.write(0, ByteBuffer.wrap(line));
            if (file.size() > line.length) {
                file.truncate(line.length);
            }
            Durable.sync(file, FILE);
        }
        if (isNew) {
            Durable.syncDirectory(disk);
        }
    }
}
