package io.kvorum.cli.transfer;

import java.io.IOException;
import java.nio.channels.FileChannel;

/** Cuts a file only once the cluster has answered, so that an export which cannot begin leaves the one before as it is. */
public final class ReplacingSink implements Sink {
    private final FileChannel file;
    private final long keptBytes;
    private final Sink lines;
    private boolean isCut;

    /** @param lines writes to the file */
    public ReplacingSink(FileChannel file, long keptBytes, Sink lines) {
        this.file = file;
        this.keptBytes = keptBytes;
        this.lines = lines;
    }

    @Override
    public void entry(String json) throws IOException {
        cut();
        lines.entry(json);
    }

    @Override
    public void end() throws IOException {
        cut();
        lines.end();
    }

    private void cut() throws IOException {
        if (!isCut) {
            isCut = true;
            file.truncate(keptBytes).position(keptBytes);
        }
    }
}
