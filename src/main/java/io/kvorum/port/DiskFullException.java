package io.kvorum.port;

import java.io.IOException;

/** The disk is full, or the user's disk quota is exceeded. This has its own type because, unlike other I/O errors, it is transient. */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    public DiskFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
