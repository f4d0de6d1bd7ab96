package io.kvorum.cli.entry;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Writes an export, with one key per line. */
public final class LineSink implements Sink {
    private final OutputStream out;

    public LineSink(OutputStream out) {
        this.out = out;
    }

    @Override
    public void entry(String json) throws IOException {
        out.write((json + "\n").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void end() throws IOException {
        out.flush();
    }
}
