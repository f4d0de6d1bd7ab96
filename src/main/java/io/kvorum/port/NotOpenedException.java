package io.kvorum.port;

import java.io.IOException;

/**
 * A file could not be opened or created, for lack of descriptors or permission, or because its directory was replaced. This has its own
 * type because nothing has changed, and the cause may be transient.
 */
public sealed class NotOpenedException extends IOException permits DirectoryReplacedException {
    private static final long serialVersionUID = 1L;

    public NotOpenedException(String message, Throwable cause) {
        super(message, cause);
    }
}
