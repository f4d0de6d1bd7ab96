package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import java.io.IOException;

/**
 * The marker of a recovery that lost records, {@code lost.json}. The repaired directory looks intact, so the marker is
 * written first. It stays until another file records that this node lacks data that the other replicas have. Only the
 * file's existence matters.
 */
public final class LossMark {
    static final String FILE = "lost.json";

    private LossMark() {}

    /**
     * Writes the marker.
     *
     * @param salvagedMillis the wall clock time of the recovery, as in the names of the damaged files that are kept
     */
    public static void write(Disk disk, long salvagedMillis) throws IOException {
        byte[] line = new SealedJson().put("salvagedMillis", salvagedMillis).seal();
        Durable.replace(disk, FILE, line);
    }

    public static boolean exists(Disk disk) throws IOException {
        return disk.exists(FILE);
    }

    static void remove(Disk disk) throws IOException {
        if (exists(disk)) {
            disk.delete(FILE);
            Durable.syncDirectory(disk);
        }
    }
}
