package io.kvorum.cli.format;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The user's options for a CSV file.
 *
 * @param columns the headings that flags have assigned to columns
 * @param ignored the headings of columns to skip
 * @param spaces null if the flag was not given
 */
public record CsvOptions(Map<Column, String> columns, List<String> ignored, Spaces spaces) {
    static final CsvOptions NONE = new CsvOptions(Map.of(), List.of(), null);

    public CsvOptions {
        columns = Map.copyOf(columns);
        ignored = List.copyOf(ignored);
    }

    /** The field of a write that a column holds. Its heading is the field's name, unless a flag sets another. */
    public enum Column {
        KEY("key", "--key-column"),
        VALUE("value", "--value-column"),
        VALUE_BASE64("valueBase64", null),
        CONTENT_TYPE("contentType", "--type-column"),
        EXPIRES("expires", "--expires-column"),
        TTL("ttl", "--ttl-column");

        final String member;
        final String flag;

        Column(String member, String flag) {
            this.member = member;
            this.flag = flag;
        }

        /** Whether the column describes the value. Other programs' tables may use the same heading with a different meaning. */
        boolean isMetadata() {
            return this == CONTENT_TYPE || this == EXPIRES || this == TTL;
        }
    }

    /** How to treat spaces around an unquoted cell. */
    public enum Spaces {
        TRIM,
        KEEP;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    String heading(Column column) {
        return columns.getOrDefault(column, column.member).strip();
    }

    boolean ignores(String heading) {
        return ignored.stream().anyMatch(name -> name.strip().equalsIgnoreCase(heading));
    }
}
