package io.kvorum.text;

/** Kvorum ends lines with LF on every system, but Jackson, picocli, Logback and {@code %n} use the system's separator. */
public final class LineEnds {
    private LineEnds() {}

    /** Replaces the system's line separator with LF. */
    public static String normalize(String text) {
        return text.replace(System.lineSeparator(), "\n");
    }
}
