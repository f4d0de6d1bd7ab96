package io.kvorum.cli.entry;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** Iterates over the entries of a file. */
public interface Items extends Closeable {
    /**
     * Reads the next item. A single invalid entry is returned as a refused item.
     *
     * @return null at the end
     * @throws IOException if the file cannot be read, or is unusable as a whole
     */
    Item next() throws IOException;

    /** Warnings about data read so far that Kvorum cannot store, one sentence for each kind. */
    default List<String> warnings() {
        return List.of();
    }

    @Override
    default void close() throws IOException {}
}
