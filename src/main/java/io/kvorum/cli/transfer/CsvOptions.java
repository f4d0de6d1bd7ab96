package io.kvorum.cli.transfer;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What the user has said of a table.
 *
 * @param columns the headings of those columns that flags have named
 * @param ignored headings of columns that are not to be read
 * @param spaces null when no flag has said it
 */
public record CsvOptions(Map<Column, String> columns, List<String> ignored, Spaces spaces) {
    static final CsvOptions NONE = new CsvOptions(Map.of(), List.of(), null);

    public CsvOptions {
        columns = Map.copyOf(columns);
        ignored = List.copyOf(ignored);
    }

    /** What a column can hold: each is a member of a write, and has that member's name unless a flag gives it another. */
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

        /** Whether it says something about the value. Tables of other programs have such headings with meanings of their own. */
        boolean isMetadata() {
            return this == CONTENT_TYPE || this == EXPIRES || this == TTL;
        }
    }

    /** What becomes of spaces around a cell that is not in quotes. */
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
