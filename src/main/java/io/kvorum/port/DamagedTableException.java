package io.kvorum.port;

import java.io.IOException;

/** A {@link Table} is corrupt: it does not hold what was written to it. */
public final class DamagedTableException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean isIoError;

    public DamagedTableException(String message, Throwable cause) {
        this(message, cause, false);
    }

    public DamagedTableException(String message, Throwable cause, boolean isIoError) {
        super(message, cause);
        this.isIoError = isIoError;
    }

    /** Whether {@link Table#verifyFile} could not read the file at all, so that its content may be intact. */
    public boolean isIoError() {
        return isIoError;
    }
}
