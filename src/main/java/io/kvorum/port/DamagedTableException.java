package io.kvorum.port;

import java.io.IOException;

/** A {@link Table} is corrupt: it does not hold what was written to it. */
public final class DamagedTableException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedTableException(String message, Throwable cause) {
        super(message, cause);
    }
}
