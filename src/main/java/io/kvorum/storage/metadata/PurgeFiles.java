package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.util.function.Consumer;

/** The file that keeps purged values from coming back: {@code purged.json} holds the {@link PurgeHorizon}, from level 6 on. Used on the owner's loop. */
public final class PurgeFiles {
    static final String FILE = "purged.json";

    private static final String SINCE = "sinceMillis";
    private static final String TOMBSTONES = "tombstonesMillis";
    private static final String RESERVED = "reservedMillis";

    private final SmallFiles files;
    private final PromiseFloor floor;

    /** What belongs into the file. Of the promise floors that is only the inherited one, since this node's own has its own file. */
    private PurgeHorizon own;

    /** Null while the file may be missing. */
    private PurgeHorizon durable;

    public PurgeFiles(SmallFiles files, PromiseFloor floor, PurgeHorizon recovered) {
        this.files = files;
        this.floor = floor;
        this.own = recovered;
        this.durable = recovered.tombstonesMillis() > 0 ? recovered : null;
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
                return new PurgeHorizon(
                        json.number(SINCE), json.number(TOMBSTONES), json.has(RESERVED) ? json.number(RESERVED) : 0);
            }
        } catch (MalformedRecordException e) {
            notices.accept(FILE + " is corrupt (" + e.getMessage() + ")."
                    + " The next tombstone purge will rewrite the file, so no action is needed");
        }
        return new PurgeHorizon(sinceMillis, 0, 0);
    }

    public PurgeHorizon horizon() {
        return own.join(new PurgeHorizon(own.sinceMillis(), 0, floor.millis()));
    }

    /** Notes that tombstones up to this time may be purged; {@code done} is as of {@link SmallFiles#replace}. */
    public void raise(long millis, Consumer<Throwable> done) {
        inherit(new PurgeHorizon(own.sinceMillis(), millis, 0));
        save(done);
    }

    /** Adopts a horizon as far as it reaches further. Only {@link #save} makes that last. */
    public void inherit(PurgeHorizon other) {
        own = own.join(other);
    }

    /** Writes the file unless it is up to date; {@code done} is as of {@link SmallFiles#replace}. */
    public void save(Consumer<Throwable> done) {
        PurgeHorizon written = own;
        if (written.equals(durable)) {
            done.accept(null);
            return;
        }
        SealedJson json =
                new SealedJson().put(SINCE, written.sinceMillis()).put(TOMBSTONES, written.tombstonesMillis());
        if (written.reservedMillis() > 0) {
            json.put(RESERVED, written.reservedMillis());
        }
        files.replace(FILE, json.seal(), failure -> {
            durable = failure == null ? written : durable;
            done.accept(failure);
        });
    }
}
