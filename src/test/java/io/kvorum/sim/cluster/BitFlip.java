package io.kvorum.sim.cluster;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A single-bit corruption of a log segment or snapshot.
 *
 * @param file the name of the file
 * @param offset the position of the corrupted byte
 * @param bit the bit within that byte, 0 to 7
 */
record BitFlip(String file, int offset, int bit) {
    private static final Pattern SEGMENT = Pattern.compile("wal-([0-9]+)\\.ndjson");
    private static final Pattern FIRST_SEGMENT = Pattern.compile("\"firstSegment\":([0-9]+)");
    private static final byte[] COMMIT = "{\"commit\":".getBytes(StandardCharsets.US_ASCII);
    private static final String SNAPSHOT = "snapshot.json";

    /** Returns a copy of the content with the bit flipped. */
    byte[] applyTo(byte[] content) {
        byte[] flipped = content.clone();
        flipped[offset] ^= (byte) (1 << bit);
        return flipped;
    }

    /**
     * Whether recovery must report this corruption. That is so if it reads the damaged bytes, and the rest of the disk proves that they
     * were durable. Damage to the log's last batch is indistinguishable from a torn write.
     *
     * @param files the disk's files before the flip
     */
    boolean isDetectable(Map<String, byte[]> files) {
        if (file.equals(SNAPSHOT)) {
            return true;
        }
        long segment = segment(file);
        if (segment < firstReplayedSegment(files)) {
            return false;
        }
        boolean isLast = files.keySet().stream().noneMatch(other -> segment(other) > segment);
        return !isLast || isBeforeTheLastBatch(files.get(file));
    }

    private static long segment(String name) {
        Matcher matcher = SEGMENT.matcher(name);
        return matcher.matches() ? Long.parseLong(matcher.group(1)) : 0;
    }

    /** Returns the first segment that recovery replays. The snapshot covers the earlier ones. */
    private static long firstReplayedSegment(Map<String, byte[]> files) {
        byte[] snapshot = files.getOrDefault(SNAPSHOT, new byte[0]);
        Matcher matcher = FIRST_SEGMENT.matcher(new String(snapshot, StandardCharsets.UTF_8));
        return matcher.find() ? Long.parseLong(matcher.group(1)) : 1;
    }

    private boolean isBeforeTheLastBatch(byte[] content) {
        int lastBatch = 0;
        int commits = 0;
        int line = 0;
        int batch = 0;
        for (int i = 0; i < content.length; i++) {
            if (content[i] != '\n') {
                continue;
            }
            boolean isCommit = i - line >= COMMIT.length
                    && Arrays.equals(content, line, line + COMMIT.length, COMMIT, 0, COMMIT.length);
            line = i + 1;
            if (isCommit) {
                commits++;
                lastBatch = batch;
            }
            if (isCommit || batch == 0) {
                batch = line;
            }
        }
        return commits > 0 && offset < lastBatch;
    }
}
