package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The keeper of {@code purged.json}, which holds the {@link PurgeHorizon} so that purged values cannot come back. The
 * file exists from level 6 on. Used on the store's thread.
 */
public final class PurgeFiles {
    static final String FILE = "purged.json";

    private static final String SINCE = "sinceMillis";
    private static final String TOMBSTONES = "tombstonesMillis";
    private static final String RESERVED = "reservedMillis";

    private final SmallFiles files;
    private final PromiseFloor floor;

    /**
     * The horizon that belongs in the file. It includes only inherited promise floors, because this node's own floor
     * has its own file.
     */
    private PurgeHorizon own;

    /** The horizon that is known to be on disk, or null if the file may be missing. */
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
     * @param fallback the result if the file is missing or corrupt
     */
    public static PurgeHorizon recover(Disk disk, PurgeHorizon fallback, Consumer<String> notices) throws IOException {
        try {
            if (disk.exists(FILE)) {
                return decode(SealedJson.parse(Identity.content(disk, FILE)));
            }
            if (fallback.tombstonesMillis() > 0) {
                notices.accept(
                        FILE + " is missing, so the node uses the copy in " + SyncMark.FILE + ". No action is needed");
            }
        } catch (MalformedRecordException e) {
            notices.accept(FILE + " is corrupt (" + e.getMessage() + ")."
                    + " The next tombstone purge will rewrite the file, so no action is needed");
        }
        return fallback;
    }

    static PurgeHorizon decode(SealedJson json) throws MalformedRecordException {
        return new PurgeHorizon(
                json.number(SINCE), json.number(TOMBSTONES), json.has(RESERVED) ? json.number(RESERVED) : 0);
    }

    static SealedJson encode(PurgeHorizon horizon) {
        SealedJson json =
                new SealedJson().put(SINCE, horizon.sinceMillis()).put(TOMBSTONES, horizon.tombstonesMillis());
        return horizon.reservedMillis() > 0 ? json.put(RESERVED, horizon.reservedMillis()) : json;
    }

    /** The horizon that belongs in the file. */
    public PurgeHorizon own() {
        return own;
    }

    public PurgeHorizon horizon() {
        return own.join(new PurgeHorizon(own.sinceMillis(), 0, floor.millis()));
    }

    /** Records that tombstones up to this time may be purged. {@code done} behaves as in {@link SmallFiles#replace}. */
    public void raise(long millis, Consumer<Throwable> done) {
        inherit(new PurgeHorizon(own.sinceMillis(), millis, 0));
        save(done);
    }

    /** Joins another node's horizon into this node's. The result is durable only after {@link #save}. */
    public void inherit(PurgeHorizon other) {
        own = own.join(other);
    }

    /** Writes the file unless it is up to date. {@code done} behaves as in {@link SmallFiles#replace}. */
    public void save(Consumer<Throwable> done) {
        PurgeHorizon written = own;
        if (written.equals(durable)) {
            done.accept(null);
            return;
        }
        files.replace(FILE, encode(written).seal(), failure -> {
            durable = failure == null ? written : durable;
            done.accept(failure);
        });
    }
}
