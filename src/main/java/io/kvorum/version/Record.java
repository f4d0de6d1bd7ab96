package io.kvorum.version;

import java.util.Objects;

/**
 * A key with everything that a replica knows about it. A record has one encoding, its <em>line</em>, which is used in
 * the log, on the wire and in snapshots. The line is built on first use; threads that race build identical lines.
 */
@SuppressWarnings("JavaLangClash") // the term that logs and replication use; always imported by name
public final class Record {
    /**
     * The size above which a line or a value counts as large. Large records are throttled and sent in separate calls,
     * so that they do not delay small ones.
     */
    public static final int SMALL_BYTES = 64 * 1024;

    private final String key;
    private final Versioned versioned;
    /** Volatile, so that a thread that sees the array also sees its contents. */
    private volatile byte[] line;

    /**
     * For {@link RecordCodec}, which is responsible for the line matching the key and the state.
     *
     * @param line null to encode the line on first use
     */
    Record(String key, Versioned versioned, byte[] line) {
        this.key = Objects.requireNonNull(key, "key");
        this.versioned = Objects.requireNonNull(versioned, "versioned");
        this.line = line;
    }

    public static Record of(String key, Versioned versioned) {
        return new Record(key, versioned, null);
    }

    public String key() {
        return key;
    }

    public Versioned versioned() {
        return versioned;
    }

    /** The encoded line without its newline. The array is shared and must not be modified. */
    public byte[] line() {
        byte[] made = line;
        if (made == null) {
            made = RecordCodec.encode(key, versioned);
            line = made;
        }
        return made;
    }

    /** The {@link #line} if it has been built. */
    byte[] lineOrNull() {
        return line;
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Record other && key.equals(other.key) && versioned.equals(other.versioned);
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, versioned);
    }

    @Override
    public String toString() {
        return key + " = " + versioned;
    }
}
