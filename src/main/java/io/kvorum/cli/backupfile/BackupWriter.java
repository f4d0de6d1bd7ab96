package io.kvorum.cli.backupfile;

import io.kvorum.cli.entry.Sink;
import io.kvorum.json.fast.FastJson;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes a {@linkplain BackupForm backup}. Each write to its stream consists of whole lines, and the last line has one of its own, which
 * {@link io.kvorum.cli.entry.GzipBlocks} relies on.
 */
public final class BackupWriter implements Sink {
    private static final int BLOCK_BYTES = 256 << 10;

    private final OutputStream out;
    private final BackupDigest digest;
    private final FastJson block = new FastJson(2 * BLOCK_BYTES);
    private long keys;
    private long bytes;
    private boolean incomplete;

    public BackupWriter(OutputStream out, BackupHeader header) {
        this.out = out;
        this.digest = header.digest().begin();
        add(BackupForm.line(header.json()));
    }

    public long keys() {
        return keys;
    }

    /** The total length of the lines so far. */
    public long bytes() {
        return bytes;
    }

    @Override
    public void entry(String json) throws IOException {
        entry(BackupForm.line(json));
    }

    /** Adds a key's line, which must include its checksum. */
    public void entry(byte[] line) throws IOException {
        add(line);
        keys++;
        if (block.length() >= BLOCK_BYTES) {
            flush();
        }
    }

    @Override
    public void markIncomplete() {
        incomplete = true;
    }

    public boolean isIncomplete() {
        return incomplete;
    }

    /** Writes the last line, without which the backup is invalid. */
    @Override
    public void end() throws IOException {
        flush();
        add(BackupForm.line(BackupForm.end(keys, incomplete, digest.member()) + "}"));
        flush();
    }

    /** Writes the buffered lines. */
    public void flush() throws IOException {
        if (block.length() > 0) {
            digest.update(block.bytes(), block.length());
            out.write(block.bytes(), 0, block.length());
            block.clear();
        }
        out.flush();
    }

    private void add(byte[] line) {
        block.put(line);
        block.put('\n');
        bytes += line.length + 1;
    }
}
