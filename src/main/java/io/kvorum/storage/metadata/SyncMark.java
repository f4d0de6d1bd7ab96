package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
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
 * @param promisedMillis a {@link PromiseHorizon}, or 0. It counts only if the horizon's own files are lost
 */
public record SyncMark(long commit, long floorMillis, PurgeHorizon purged, long promisedMillis) {
    public static final String FILE = "synced.json";
    public static final SyncMark NONE = new SyncMark(0, 0, PurgeHorizon.NONE, 0);

    private static final String COMMIT = "commit";
    private static final String FLOOR = "floorMillis";
    private static final String PROMISED = "promisedMillis";

    /** Returns {@link #NONE} if the file is missing or damaged. */
    public static SyncMark read(Disk disk, Consumer<String> notices) throws IOException {
        if (!disk.exists(FILE)) {
            return NONE;
        }
        try {
            SealedJson json = SealedJson.parse(Identity.content(disk, FILE));
            long promised = json.has(PROMISED) ? json.number(PROMISED) : 0;
            return new SyncMark(json.number(COMMIT), json.number(FLOOR), PurgeFiles.decode(json), promised);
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
        return new SyncMark(other, floorMillis, purged, promisedMillis);
    }

    /** Overwrites the file in place, which takes one fsync and no free space. */
    public void write(Disk disk) throws IOException {
        SealedJson json = PurgeFiles.encode(purged).put(FLOOR, floorMillis).put(COMMIT, commit);
        byte[] line = (promisedMillis == 0 ? json : json.put(PROMISED, promisedMillis)).seal();
        boolean isNew = !disk.exists(FILE);
        Durable.overwrite(disk, FILE, line);
        if (isNew) {
            Durable.syncDirectory(disk);
        }
    }
}
