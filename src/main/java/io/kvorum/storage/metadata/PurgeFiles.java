package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import io.kvorum.storage.StoragePorts;
import io.kvorum.storage.engine.StorageEngine;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * The files that keep purged values from coming back. {@code purged.json} holds the {@link PurgeHorizon}, from level 6 on. {@code
 * set-aside-<millis>.ndjson} receives the records of old files that the node does not serve. Used on the owner's loop.
 */
public final class PurgeFiles {
    static final String FILE = "purged.json";

    private static final String SINCE = "sinceMillis";
    private static final String TOMBSTONES = "tombstonesMillis";

    private final StoragePorts ports;
    private final SmallFiles files;
    private final PromiseFloor floor;
    private final Consumer<String> notices;
    private final long sinceMillis;
    private long tombstonesMillis;
    private long durableMillis;

    /** Null until this process sets something aside. */
    private String asideFile;

    /** Used on the background. */
    private long asideBytes;

    public PurgeFiles(
            StoragePorts ports,
            SmallFiles files,
            PromiseFloor floor,
            PurgeHorizon recovered,
            Consumer<String> notices) {
        this.ports = ports;
        this.files = files;
        this.floor = floor;
        this.notices = notices;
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

    /** Saves these records for the operator; {@code done} is as of {@link StorageEngine#replaceFile}. */
    public void setAside(List<Record> records, Consumer<Throwable> done) {
        if (asideFile == null) {
            asideFile = "set-aside-" + ports.clock().wallMillis() + ".ndjson";
            notices.accept("This node's data is out of date: some of its values appear to have been deleted on the"
                    + " other replicas, so they are being moved to " + asideFile
                    + ". If you still need any of them, write them to the cluster again. Then delete the file");
        }
        String name = asideFile;
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (Record record : records) {
            lines.writeBytes(record.line());
            lines.write('\n');
        }
        files.change(name, () -> append(name, lines.toByteArray()), done);
    }

    private void append(String name, byte[] lines) throws IOException {
        try (Disk.DiskFile file = ports.disk().open(name)) {
            // An earlier attempt may have left half a line on a full disk.
            file.truncate(asideBytes);
            file.write(asideBytes, ByteBuffer.wrap(lines));
            Durable.sync(file, name);
        }
        Durable.syncDirectory(ports.disk());
        asideBytes += lines.length;
    }
}
