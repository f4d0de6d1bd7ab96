package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import io.kvorum.storage.engine.StorageEngine;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.util.function.Consumer;

/** The file that keeps purged values from coming back: {@code purged.json} holds the {@link PurgeHorizon}, from level 6 on. Used on the owner's loop. */
public final class PurgeFiles {
    static final String FILE = "purged.json";

    private static final String SINCE = "sinceMillis";
    private static final String TOMBSTONES = "tombstonesMillis";

    private final SmallFiles files;
    private final PromiseFloor floor;
    private final long sinceMillis;
    private long tombstonesMillis;
    private long durableMillis;

    public PurgeFiles(SmallFiles files, PromiseFloor floor, PurgeHorizon recovered) {
        this.files = files;
        this.floor = floor;
        this.sinceMillis = recovered.sinceMillis();
        this.tombstonesMillis = recovered.tombstonesMillis();
        this.durableMillis = tombstonesMillis;
    }

    /**
     * Reads the purge horizon at startup.
     *
     * @param sinceMillis for a directory without the file
     */
    public static PurgeHorizon recover(Disk disk, long sinceMillis, Consumer<String> notices) throws IOException {
        try {
            if (disk.exists(FILE)) {
                SealedJson json = SealedJson.parse(Identity.content(disk, FILE));
                return new PurgeHorizon(json.number(SINCE), json.number(TOMBSTONES), 0);
            }
        } catch (MalformedRecordException e) {
            notices.accept(FILE + " is corrupt (" + e.getMessage() + ")."
                    + " The next tombstone purge will rewrite the file, so no action is needed");
        }
        return new PurgeHorizon(sinceMillis, 0, 0);
    }

    public PurgeHorizon horizon() {
        return new PurgeHorizon(sinceMillis, tombstonesMillis, floor.millis());
    }

    /** Notes that tombstones up to this time may be purged; {@code done} is as of {@link StorageEngine#replaceFile}. */
    public void raise(long millis, Consumer<Throwable> done) {
        if (millis <= durableMillis) {
            done.accept(null);
        } else {
            tombstonesMillis = Math.max(tombstonesMillis, millis);
            save(done);
        }
    }

    public void save(Consumer<Throwable> done) {
        long written = tombstonesMillis;
        files.replace(
                FILE,
                new SealedJson()
                        .put(SINCE, sinceMillis)
                        .put(TOMBSTONES, written)
                        .seal(),
                failure -> {
                    durableMillis = failure == null ? Math.max(durableMillis, written) : durableMillis;
                    done.accept(failure);
                });
    }
}
