package io.kvorum.cli.terminal;

import java.io.IOException;

/** Nobody reads the rest of the output, as with {@code | head}: the command ends, and nothing went wrong. */
public final class ReaderGoneException extends IOException {
    private static final long serialVersionUID = 1L;

    public ReaderGoneException(IOException cause) {
        super("the pipe was closed", cause);
    }
}
