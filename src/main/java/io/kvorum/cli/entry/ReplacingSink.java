package io.kvorum.cli.entry;

import java.io.IOException;
import java.nio.channels.FileChannel;

/**
 * Truncates the file only after the cluster has responded, so that an export that cannot start leaves the previous one intact. Syncs the
 * file at the end.
 */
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
        file.force(true);
    }

    private void cut() throws IOException {
        if (!isCut) {
            isCut = true;
            file.truncate(keptBytes).position(keptBytes);
        }
    }
}
