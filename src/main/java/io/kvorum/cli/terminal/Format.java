package io.kvorum.cli.terminal;

import java.util.Locale;
import picocli.CommandLine.Option;

/** A command's output format. */
public enum Format {
    TEXT,
    JSON;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The {@code -o} option of the commands that offer only text and JSON. */
    public static final class Choice {
        @Option(
                names = {"-o", "--output"},
                paramLabel = "FORMAT",
                description = "Output format: text (default), or json for the full response.")
        private Format format = TEXT;

        public boolean json() {
            return format == JSON;
        }
    }
}
