package io.kvorum.storage;

import io.kvorum.port.DiskFullException;
import java.io.IOException;

/** Tells clients why a store has failed. Paths and other details stay in the node's log. */
public final class FatalCause {
    private FatalCause() {}

    /** Returns a sentence without its full stop. */
    public static String describe(Throwable failure) {
        String description = "The node's storage failed with an internal error";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError) {
                return "The node's JVM ran out of memory (" + cause.getMessage() + ")";
            } else if (cause instanceof DiskFullException) {
                return "The node's disk ran out of space";
            } else if (cause instanceof IOException) {
                description = "The node's disk failed";
            }
        }
        return description;
    }
}
