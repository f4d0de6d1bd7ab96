package io.kvorum.cli.entry;

import java.io.IOException;

/** Receives the keys that are read from a cluster. */
public interface Sink {
    /**
     * Takes a key with its value.
     *
     * @param json an object on one line, as the API shows it in a list
     */
    void entry(String json) throws IOException;

    /** Called after the last key. */
    void end() throws IOException;

    /** Reports that some keys had too few replicas. Fails unless the output format can record that. */
    default void markIncomplete() throws IOException {
        throw new IOException("too few replicas responded, so the export could be missing keys");
    }
}
