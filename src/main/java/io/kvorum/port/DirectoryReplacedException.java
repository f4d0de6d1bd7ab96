package io.kvorum.port;

/** Nothing was written, because the directory {@link Disk#isReplaced}. */
public final class DirectoryReplacedException extends NotOpenedException {
    public static final String MESSAGE = "The data directory was replaced, moved or deleted while the node was running";

    private static final long serialVersionUID = 1L;

    public DirectoryReplacedException() {
        super(MESSAGE, null);
    }
}
