package io.kvorum.cli.transfer;

import java.io.IOException;

/** Where keys go that come out of a cluster. */
public interface Sink {
    /**
     * Takes a key with its value.
     *
     * @param json an object on one line, as the API shows it in a list
     */
    void entry(String json) throws IOException;

    /** All keys are there. */
    void end() throws IOException;

    /** Some keys had too few replicas. Only a form that can say so may take such keys. */
    default void markIncomplete() throws IOException {
        throw new IOException("too few replicas responded, so the export could be missing keys");
    }
}
