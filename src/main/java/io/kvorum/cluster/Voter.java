package io.kvorum.cluster;

import io.kvorum.port.Entropy;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * A node with one data directory. A node that lost data takes another mark, and is another voter from then on.
 *
 * @param mark sixteen random hex digits
 */
public record Voter(String id, String mark) {
    private static final Pattern MARK = Pattern.compile("[0-9a-f]{16}");

    /** @throws IllegalArgumentException when the id or the mark is not of its form */
    public Voter {
        Member.requireId(id);
        requireMark(mark);
    }

    static String freshMark(Entropy entropy) {
        return HexFormat.of().toHexDigits(entropy.nextLong());
    }

    static void requireMark(String mark) {
        if (!MARK.matcher(mark).matches()) {
            throw new IllegalArgumentException("expected 16 hex digits in a voter id");
        }
    }

    /**
     * Reads what {@link #toString} wrote.
     *
     * @throws IllegalArgumentException when the text is anything else
     */
    public static Voter parse(String text) {
        int at = text.indexOf('@');
        if (at < 0) {
            throw new IllegalArgumentException("expected a voter id such as node1@5f0c2a9be1d34c77");
        }
        return new Voter(text.substring(0, at), text.substring(at + 1));
    }

    @Override
    public String toString() {
        return id + "@" + mark;
    }
}
