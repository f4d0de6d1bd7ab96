package io.kvorum.config;

import java.util.Objects;

/**
 * One error in the configuration.
 *
 * @param path the setting's dotted path, such as {@code cluster.peers[1].address}; empty if the whole source is unusable
 * @param source where the value was set: a file with line and column, an environment variable, a flag or the default
 * @param found the offending value
 * @param expected what would be valid, optionally followed by a semicolon and a hint or reason
 */
public record ConfigError(String path, String source, String found, String expected) {
    static final String MISSING = "nothing";
    static final String UNKNOWN_KEY = "an unknown key";
    static final String UNKNOWN_SETTING = "an unknown setting";
    static final String UNKNOWN_VARIABLE = "unknown variable";
    static final String DUPLICATE_KEY = "a duplicate key";
    static final String TOO_MANY = "too many errors";
    static final String JSON_SYNTAX = "valid JSON";
    static final String READABLE_FILE = "a readable JSON file";
    static final String DEFAULT_SOURCE = "default";
    static final String CODE_SOURCE = "code";

    /** Starts a {@code found} that describes only part of the value, for which the usual "must be" wording would mislead. */
    static final String HAS = "has ";

    /** The {@code found} of a value that could mean two things. */
    static String ambiguous(String shown) {
        return HAS + "an ambiguous value (" + shown + ")";
    }

    public ConfigError {
        Objects.requireNonNull(path, "path");
        Objects.requireNonNull(source, "source");
        Objects.requireNonNull(found, "found");
        Objects.requireNonNull(expected, "expected");
    }

    /** Formats the error on one line with the source first, like a compiler error, so that editors can link to it. */
    @Override
    public String toString() {
        if (found.equals(TOO_MANY) || source.equals(DEFAULT_SOURCE)) {
            return problem();
        }
        // The problem names the setting already.
        String where = source.equals("flag --set " + path) ? "flag --set" : label(source);
        return where + ": " + problem();
    }

    /** A source as a message names it. */
    static String label(String source) {
        return source.equals(CODE_SOURCE) ? "programmatic configuration" : source;
    }

    /** What is wrong with which setting, without the source. */
    public String problem() {
        String got = source.equals(DEFAULT_SOURCE) ? found + " (the default)" : found;
        if (expected.equals(JSON_SYNTAX) || expected.equals(READABLE_FILE)) {
            // The reason says what is wrong, and that need not be the syntax.
            return got;
        }
        int end = expected.indexOf("; ");
        String wanted = end < 0 ? expected : expected.substring(0, end);
        String hint = expected.substring(wanted.length());
        if (found.startsWith(HAS)) {
            return path + " " + got + "; expected " + expected;
        }
        return switch (found) {
            case MISSING ->
                path + " is " + (end < 0 ? "missing" : expected.substring(end + 2)) + "; expected " + wanted;
            case UNKNOWN_KEY, UNKNOWN_SETTING -> "unknown setting " + path + " (expected " + wanted + ")" + hint;
            case UNKNOWN_VARIABLE -> "unknown setting" + hint;
            case DUPLICATE_KEY -> path + " is set more than once";
            case TOO_MANY -> found + hint;
            default ->
                path.isEmpty() ? found + "; expected " + expected : path + " must be " + wanted + ", got " + got + hint;
        };
    }
}
