package io.kvorum.cli.transfer;

import io.kvorum.json.fast.FastJson;
import io.kvorum.json.fast.Utf8;
import io.kvorum.request.BackupPageJson;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * An earlier backup whose lines a new one copies, where the cluster says that the key still has that version. Both are in key order, so it
 * is read once, a window at a time. Its age does not matter, and neither do lines that it lacks.
 */
public final class Predecessor implements Closeable {
    /** A node lists about this many keys in one step. */
    static final int WINDOW_KEYS = 4_000;

    private static final int WINDOW_BYTES = 4 << 20;

    private final Path file;
    private final boolean isUnfinished;
    private final List<byte[]> lines = new ArrayList<>();
    private InputStream in;
    private BackupReader reader;
    private boolean hasEnded;

    /**
     * Consecutive lines.
     *
     * @param upTo the key of the last one; null if the backup has no more
     */
    record Window(List<byte[]> lines, String upTo) {
        /** The versions of the lines, as a request has them. */
        String versions() {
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

    private Predecessor(Path fileOrNull, boolean isUnfinished) {
        this.file = fileOrNull;
        this.isUnfinished = isUnfinished;
        this.hasEnded = fileOrNull == null;
    }

    public static Predecessor none() {
        return new Predecessor(null, false);
    }

    /** A backup that is verified while it is read. */
    public static Predecessor complete(Path file) {
        return new Predecessor(file, false);
    }

    /** A backup that ends wherever it is torn. Each line before that has its checksum. */
    public static Predecessor unfinished(Path file) {
        return new Predecessor(file, true);
    }

    /** The first lines after a key, or after none. The key must not be lower than in the call before. */
    Window after(String keyOrNull) throws DamagedException {
        try {
            do {
                fill();
            } while (keyOrNull != null && dropUpTo(keyOrNull));
            return new Window(List.copyOf(lines), hasEnded ? null : BackupForm.key(lines.get(lines.size() - 1)));
        } catch (IOException e) {
            if (!isUnfinished) {
                throw new DamagedException(e);
            }
            hasEnded = true;
            return new Window(List.copyOf(lines), null);
        }
    }

    private void fill() throws IOException {
        if (reader == null && !hasEnded) {
            in = Files.newInputStream(file);
            reader = new BackupReader(in);
        }
        long bytes = lines.stream().mapToLong(line -> line.length).sum();
        while (!hasEnded && lines.size() < WINDOW_KEYS && bytes < WINDOW_BYTES) {
            byte[] line = reader.nextLine();
            hasEnded = line == null;
            if (line != null) {
                lines.add(line);
                bytes += line.length;
            }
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
        if (in != null) {
            in.close();
        }
    }
}
