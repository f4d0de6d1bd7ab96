package io.kvorum.cli.backupfile;

import io.kvorum.cli.entry.Pace;
import io.kvorum.json.fast.FastJson;
import io.kvorum.json.fast.Utf8;
import io.kvorum.request.BackupPageJson;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The earlier backups whose lines a new one copies, where the cluster says that the key still has that version. All are in key order, so
 * each is read once, a window at a time, and supplies the keys after the end of the one before. Their age does not matter, and neither do
 * lines that they lack.
 */
public final class Predecessor implements Closeable {
    /** A node lists about this many keys in one step. */
    public static final int WINDOW_KEYS = 4_000;

    private static final int WINDOW_BYTES = 4 << 20;

    /** The files that have lines left. The first one is being read. */
    private final Deque<Path> files;

    private final Path complete;
    private final Pace pace;
    private final List<byte[]> lines = new ArrayList<>();
    private InputStream in;
    private BackupReader reader;
    private byte[] lastLine;
    /** Whether the current file has yet to get past {@link #lastLine}, which an earlier file supplied. */
    private boolean isBehind;

    /**
     * Consecutive lines.
     *
     * @param upTo the key of the last one; null if the backup has no more
     */
    public record Window(List<byte[]> lines, String upTo) {
        /** The versions of the lines, concatenated for a request. */
        public String versions() {
            FastJson digits = new FastJson(lines.size() * BackupPageJson.VERSION_DIGITS);
            lines.forEach(line -> BackupForm.putVersion(line, digits));
            return new String(digits.bytes(), 0, digits.length(), StandardCharsets.ISO_8859_1);
        }
    }

    /** A complete backup that turned out to be damaged. What was copied from it must be discarded, since its digest was never confirmed. */
    public static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1L;

        DamagedException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    /**
     * Creates a predecessor without opening any file yet.
     *
     * @param unfinished backups that are read up to the point where they are torn. Each line before that has its own checksum
     * @param completeOrNull a complete backup, which is read last and verified meanwhile
     */
    public Predecessor(List<Path> unfinished, Path completeOrNull, Pace pace) {
        this.files = new ArrayDeque<>(unfinished);
        this.complete = completeOrNull;
        this.pace = pace;
        if (completeOrNull != null) {
            files.add(completeOrNull);
        }
    }

    public static Predecessor none() {
        return new Predecessor(List.of(), null, Pace.UNLIMITED);
    }

    /** The next lines after a key, or from the start for null. The key must not be lower than in the previous call. */
    public Window after(String keyOrNull) throws IOException {
        do {
            fill();
        } while (keyOrNull != null && dropUpTo(keyOrNull));
        return new Window(List.copyOf(lines), files.isEmpty() ? null : BackupForm.key(lastLine));
    }

    private void fill() throws IOException {
        long bytes = lines.stream().mapToLong(line -> line.length).sum();
        while (!files.isEmpty() && lines.size() < WINDOW_KEYS && bytes < WINDOW_BYTES) {
            byte[] line = nextLineOrNull();
            if (line == null) {
                close();
                files.remove();
                isBehind = lastLine != null;
            } else {
                lastLine = line;
                lines.add(line);
                bytes += line.length;
            }
        }
    }

    /** The current file's next line after {@link #lastLine}. */
    private byte[] nextLineOrNull() throws DamagedException {
        try {
            if (reader == null) {
                in = Files.newInputStream(files.element());
                reader = new BackupReader(in).reportingTo(pace);
            }
            byte[] line = reader.nextLine();
            if (isBehind) {
                String lastKey = BackupForm.key(lastLine);
                while (line != null && Utf8.compare(BackupForm.key(line), lastKey) <= 0) {
                    line = reader.nextLine();
                }
                isBehind = false;
            }
            return line;
        } catch (IOException e) {
            if (files.element().equals(complete)) {
                throw new DamagedException(e);
            }
            return null;
        }
    }

    /** Returns whether any line was dropped. */
    private boolean dropUpTo(String key) throws IOException {
        int low = 0;
        int high = lines.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Utf8.compare(BackupForm.key(lines.get(middle)), key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        lines.subList(0, low).clear();
        return low > 0;
    }

    @Override
    public void close() throws IOException {
        reader = null;
        if (in != null) {
            in.close();
        }
    }
}
