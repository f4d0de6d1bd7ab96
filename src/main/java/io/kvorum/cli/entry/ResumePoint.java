package io.kvorum.cli.entry;

import io.kvorum.json.fast.Utf8;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The point at which an interrupted export stopped.
 *
 * @param length the length of the complete lines, which at most one partial line follows
 * @param firstKey the key of the first line, or null if that line is incomplete
 * @param lastKey the key of the last complete line, or null if there is none
 */
public record ResumePoint(long length, String firstKey, String lastKey) {
    public static final ResumePoint BEGINNING = new ResumePoint(0, null, null);

    private static final String LINE_BEGINS = "{\"key\":";
    private static final int BLOCK = 64 * 1024;

    /**
     * Finds the resume point by searching backwards from the end of the file.
     *
     * @throws IOException if the file is not an export, or cannot be read
     */
    public static ResumePoint find(Path export) throws IOException {
        try (FileChannel file = FileChannel.open(export)) {
            long end = afterLineEnd(file, file.size());
            byte[] head = read(file, 0, (int) Math.min(file.size(), LINE_BEGINS.length()));
            if (end == 0 && LINE_BEGINS.startsWith(new String(head, StandardCharsets.ISO_8859_1))) {
                return BEGINNING;
            }
            long begin = afterLineEnd(file, Math.max(0, end - 1));
            byte[] line = read(file, begin, Math.toIntExact(Math.max(0, end - 1 - begin)));
            try (Lines lines = new Lines(Files.newInputStream(export))) {
                return new ResumePoint(end, key(lines.next(), "first"), key(line, "last"));
            }
        }
    }

    public static byte[] read(FileChannel file, long from, int length) throws IOException {
        return Channels.newInputStream(file.position(from)).readNBytes(length);
    }

    private static String key(byte[] line, String which) throws IOException {
        String text = Utf8.decodeOrNull(line);
        if (text != null && EntryForm.read(0, text) instanceof Item.Entry entry) {
            return entry.key();
        }
        throw new IOException(
                "the file's " + which + " line was not written by \"kvorum export\", so the export cannot be resumed");
    }

    /** The offset just past the last newline that precedes {@code before}, or 0 if there is none. */
    private static long afterLineEnd(FileChannel file, long before) throws IOException {
        long to = before;
        while (to > 0) {
            int length = (int) Math.min(BLOCK, to);
            byte[] block = read(file, to - length, length);
            for (int i = block.length - 1; i >= 0; i--) {
                if (block[i] == '\n') {
                    return to - length + i + 1;
                }
            }
            to -= length;
        }
        return 0;
    }
}
