package io.kvorum.cli.transfer;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** The keys of a file, one after the other. */
public interface Items extends Closeable {
    /**
     * Reads on.
     *
     * @return null at the end
     * @throws IOException when the file cannot be read; what it holds never throws
     */
    Item next() throws IOException;

    /** What the file has said so far that Kvorum cannot store, a sentence for each kind. */
    default List<String> warnings() {
        return List.of();
    }

    @Override
    default void close() throws IOException {}
}
