package io.kvorum.cli.terminal;

import java.io.IOException;

/** The reader closed the output pipe, as {@code | head} does. The command then ends successfully. */
public final class ReaderGoneException extends IOException {
    private static final long serialVersionUID = 1L;

    public ReaderGoneException(IOException cause) {
        super("the pipe was closed", cause);
    }
}
