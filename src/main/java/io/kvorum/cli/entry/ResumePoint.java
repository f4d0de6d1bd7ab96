package io.kvorum.cli.entry;

import io.kvorum.json.fast.ByteScan;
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
 * @param length the length of the lines before the first that is incomplete
 * @param firstKey the key of the first line, or null if that line is incomplete
 * @param lastKey the last key in those lines, or null if there is none
 */
public record ResumePoint(long length, String firstKey, String lastKey) {
    public static final ResumePoint BEGINNING = new ResumePoint(0, null, null);

    private static final String LINE_BEGINS = "{\"key\":";

    /** The smallest unit that a power failure leaves filled with zeros. */
    private static final int SECTOR_BYTES = 512;

    /**
     * Finds the resume point by checking every line. A power failure can leave zeros anywhere in a file that was not synced.
     *
     * @throws IOException if the file is not an export, or cannot be read
     */
    public static ResumePoint find(Path export) throws IOException {
        ResumePoint point = BEGINNING;
        try (Lines lines = new Lines(Files.newInputStream(export))) {
            for (byte[] line = lines.next(); line != null; line = lines.next()) {
                boolean isTorn = !lines.ended() || ByteScan.indexOf(line, 0, line.length, (byte) 0) < line.length;
                if (isTorn && (point.length > 0 || mayBeginExport(line))) {
                    break;
                }
                String text = isTorn ? null : Utf8.decodeOrNull(line);
                long length = point.length + line.length + 1;
                if (text != null && text.isBlank() && point.length > 0) {
                    point = new ResumePoint(length, point.firstKey, point.lastKey);
                    continue;
                }
                if (text == null || !(EntryForm.read(0, text) instanceof Item.Entry entry)) {
                    throw new IOException("line " + lines.number()
                            + " was not written by \"kvorum export\", so the export cannot be resumed");
                }
                point = new ResumePoint(length, point.length == 0 ? entry.key() : point.firstKey, entry.key());
            }
        }
        return point;
    }

    private static boolean mayBeginExport(byte[] line) {
        String head = new String(line, 0, Math.min(line.length, SECTOR_BYTES), StandardCharsets.ISO_8859_1);
        return head.startsWith(LINE_BEGINS)
                || LINE_BEGINS.startsWith(head)
                || head.chars().allMatch(c -> c == 0);
    }

    public static byte[] read(FileChannel file, long from, int length) throws IOException {
        return Channels.newInputStream(file.position(from)).readNBytes(length);
    }
}
