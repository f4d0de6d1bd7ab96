package io.kvorum.storage.metadata;

import io.kvorum.port.Disk;
import java.io.IOException;

/**
 * The mark of a salvage that left records out, {@code lost.json}. The directory looks sound afterwards, so the mark is there
 * before, and stays until the node remembers elsewhere that it lacks what the others have. Only its existence counts.
 */
public final class LossMark {
    static final String FILE = "lost.json";

    private LossMark() {}

    /**
     * Writes the mark.
     *
     * @param salvagedMillis when, by the wall clock: as in the names of the damaged files that are kept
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
