package io.kvorum.storage.recovery;

import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageException.Kind;
import java.io.IOException;

/** Reads a data file piece by piece. */
interface Reading {
    /** Reads about so many bytes; true when the file is at its end. */
    boolean step(long budgetBytes) throws IOException;

    /**
     * Reads the next piece.
     *
     * @throws StorageException IO when the disk does not give it back
     */
    static boolean on(String file, Reading reading, long budgetBytes) {
        try {
            return reading.step(budgetBytes);
        } catch (IOException e) {
            // Salvage cannot help: whoever skips sectors that give no answer has to ask the disk for each of them.
            throw new StorageException(
                    Kind.IO,
                    "A disk error occurred while reading " + file + " (" + e.getMessage()
                            + "). If the other replicas are healthy, move the data directory aside and restart to"
                            + " rebuild from them. Otherwise, copy the directory to a healthy disk with ddrescue"
                            + " and start once from the copy with --salvage",
                    e);
        }
    }
}
