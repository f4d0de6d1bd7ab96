package io.kvorum.storage;

import java.util.Objects;

/**
 * The failure to open a data directory. The message is for the operator, and names the file, the position and the
 * remedies.
 */
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;

    public StorageException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = Objects.requireNonNull(kind, "kind");
    }

    public StorageException(Kind kind, String message) {
        this(kind, message, null);
    }

    public Kind kind() {
        return kind;
    }

    /** The reasons why a data directory cannot be used. */
    public enum Kind {
        /** Data that was safely on disk is damaged or missing. */
        CORRUPT,
        /** Another process, or another node in this process, is using the directory. */
        LOCKED,
        /** The directory belongs to another node. */
        WRONG_NODE,
        /** The directory belongs to another cluster. */
        WRONG_CLUSTER,
        /** The directory's keys were placed on the ring with different settings. */
        WRONG_PLACEMENT,
        /** The directory holds siblings, but nothing says whether to keep them. */
        UNKNOWN_CONFLICTS,
        /** A newer version wrote the directory. */
        UNKNOWN_FORMAT,
        /** The operating system refused an operation. */
        IO,
        /** The directory's records do not fit in this node's memory. */
        OUT_OF_MEMORY
    }
}
