package io.kvorum.sim.mistakes;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;

/** The ways in which a failing disk or an operator can damage a file. */
enum FileDamage {
    /** The file is truncated at a random offset. */
    CUT,
    /** The file is truncated to zero bytes. */
    EMPTIED,
    /** A random bit is flipped. */
    FLIPPED,
    /** A bit near the end is flipped. In a log, this looks like a torn write. */
    FLIPPED_AT_THE_END,
    DELETED;

    private static final int END_BYTES = 200;

    /** Returns the damaged content, or null if the file is deleted. The damage always hits data, not just a log's trailing padding. */
    byte[] apply(byte[] content, Random random) {
        int used = Math.max(
                1,
                new String(content, StandardCharsets.ISO_8859_1).stripTrailing().length());
        return switch (this) {
            case CUT -> Arrays.copyOf(content, random.nextInt(used));
            case EMPTIED -> new byte[0];
            case FLIPPED -> flip(content, random.nextInt(used), random);
            case FLIPPED_AT_THE_END -> flip(content, random.nextInt(Math.max(0, used - END_BYTES), used), random);
            case DELETED -> null;
        };
    }

    private static byte[] flip(byte[] content, int offset, Random random) {
        byte[] flipped = Arrays.copyOf(content, Math.max(1, content.length));
        flipped[offset] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        return flipped;
    }
}
