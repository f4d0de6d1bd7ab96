package io.kvorum.storage.recovery;

import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageException.Kind;
import java.io.IOException;

/** An incremental reader of a data file. */
interface Reading {
    /** Reads about this many bytes, and returns true at the end of the file. */
    boolean step(long budgetBytes) throws IOException;

    /**
     * Reads the next piece of a file.
     *
     * @throws StorageException of kind IO if the disk cannot read it
     */
    static boolean on(String file, Reading reading, long budgetBytes) {
        try {
            return reading.step(budgetBytes);
        } catch (IOException e) {
            // Salvage cannot help here, because skipping unreadable sectors would mean asking the disk for each of
            // them.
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
