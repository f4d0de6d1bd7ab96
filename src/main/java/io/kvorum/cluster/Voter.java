package io.kvorum.cluster;

import io.kvorum.port.Entropy;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The identity under which a node takes part in Paxos: its id, plus a mark of its data directory. A node that has lost
 * data, and thus perhaps promises, takes a new mark and is a different voter from then on.
 *
 * @param mark sixteen random hex digits
 */
public record Voter(String id, String mark) {
    private static final Pattern MARK = Pattern.compile("[0-9a-f]{16}");

    /** @throws IllegalArgumentException if the id or the mark is malformed */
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
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text has any other form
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
