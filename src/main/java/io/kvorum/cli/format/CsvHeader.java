package io.kvorum.cli.format;

import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.format.CsvOptions.Column;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The header row of a CSV file, which determines what each column holds. */
final class CsvHeader {
    /** Finds the words for an expiry in headings such as {@code expires_at}, {@code validUntil} and {@code ttl_ms}. */
    private static final Pattern EXPIRY = Pattern.compile("(?i:expir|lifetime|time.?to.?live|max.?age|deadline"
            + "|valid.?(?:to|till?|thru|through|for)(?![a-z])|not.?after|(?:end|delete|purge)s?.?(?:at|after)$)"
            + "|(?:(?<![A-Za-z])|(?<=[a-z])(?=[A-Z]))(?i:p?ttl|exp|until|lease|timeout)(?![a-z])");

    private final List<String> headings;
    private final CsvOptions options;

    /** @param headings without the spaces around them */
    CsvHeader(List<String> headings, CsvOptions options) {
        this.headings = headings;
        this.options = options;
    }

    /** Whether this row is the header at all, and not a title above it. */
    boolean namesKeyAndValue() {
        return !places(Column.KEY).isEmpty()
                && !(places(Column.VALUE).isEmpty()
                        && places(Column.VALUE_BASE64).isEmpty());
    }

    /**
     * The index of each column to read.
     *
     * @throws IOException if the header is ambiguous, or lacks a column that a flag names
     */
    Map<Column, Integer> columns() throws IOException {
        Map<Column, Integer> columns = new EnumMap<>(Column.class);
        for (Column column : Column.values()) {
            List<Integer> places = places(column);
            boolean isNamed = options.columns().containsKey(column);
            if (places.isEmpty()) {
                if (isNamed) {
                    throw new IOException(
                            "the header has no column \"" + options.heading(column) + "\" for " + column.flag);
                }
                continue;
            }
            String heading = headings.get(places.get(0));
            if (column.isMetadata() && !isNamed && !isKeyValueTable()) {
                throw new IOException("cannot tell whether the column \"" + heading + "\" contains " + meaning(column)
                        + " for the keys. Use \"" + column.flag + " " + heading + "\" if it does, or"
                        + " \"--ignore-column " + heading + "\" to skip it");
            }
            if (places.size() > 1) {
                throw new IOException("the header has " + places.size() + " columns named \"" + heading
                        + "\". Rename the columns so that each name is unique");
            }
            columns.put(column, places.get(0));
        }
        if (!columns.containsKey(Column.EXPIRES) && !columns.containsKey(Column.TTL)) {
            requireNoUnreadExpiry(columns);
        }
        return columns;
    }

    /** Without its expiry, a session or token of another store would be valid forever. */
    private void requireNoUnreadExpiry(Map<Column, Integer> read) throws IOException {
        for (int place = 0; place < headings.size(); place++) {
            String heading = headings.get(place);
            if (isUnread(place, read) && EXPIRY.matcher(heading).find()) {
                String argument = heading.matches("[\\w.-]+") ? heading : "'" + heading + "'";
                throw new IOException("the column \"" + heading + "\" may say when the keys expire. Use \""
                        + Column.EXPIRES.flag + " " + argument + "\" if it holds times, \"" + Column.TTL.flag + " "
                        + argument + "\" if it holds TTLs, or \"--ignore-column " + argument + "\" to skip it");
            }
        }
    }

    private boolean isUnread(int place, Map<Column, Integer> read) {
        return !read.containsValue(place) && !options.ignores(headings.get(place));
    }

    /**
     * Names the columns that are neither read nor ignored by a flag, for a warning.
     *
     * @param filled the indexes at which some row has a value, so that a trailing separator does not count as a column
     */
    List<String> unread(Map<Column, Integer> read, BitSet filled) {
        return IntStream.range(0, headings.size())
                .filter(place -> isUnread(place, read))
                .filter(place -> filled.get(place) || !headings.get(place).isEmpty())
                .mapToObj(place ->
                        headings.get(place).isEmpty() ? "number " + (place + 1) : RawJson.string(headings.get(place)))
                .toList();
    }

    /** Finds a column by heading. Case matters only if a flag must choose between headings that differ in nothing else. */
    private List<Integer> places(Column column) {
        String wanted = options.heading(column);
        if (options.columns().containsKey(column)) {
            return places(headings.contains(wanted) ? wanted::equals : wanted::equalsIgnoreCase);
        }
        boolean isTaken = options.columns().values().stream().anyMatch(wanted::equalsIgnoreCase);
        return isTaken || options.ignores(wanted) ? List.of() : places(wanted::equalsIgnoreCase);
    }

    private List<Integer> places(Predicate<String> matches) {
        return IntStream.range(0, headings.size())
                .filter(place -> matches.test(headings.get(place)))
                .boxed()
                .toList();
    }

    /** Warns of each column that is read for its heading alone, although other headings suggest another program's table. */
    List<String> assumptions(Map<Column, Integer> read) {
        if (headings.stream().allMatch(heading -> heading.isEmpty() || isOwn(heading) || options.ignores(heading))) {
            return List.of();
        }
        return read.keySet().stream()
                .filter(column -> column.isMetadata() && !options.columns().containsKey(column))
                .map(column -> assumption(column, headings.get(read.get(column))))
                .toList();
    }

    private static String assumption(Column column, String heading) {
        return "read the column \"" + heading + "\" as " + meaning(column) + " for the keys. If that is wrong, import"
                + " again with \"--ignore-column " + heading + "\"";
    }

    private static String meaning(Column column) {
        return column == Column.EXPIRES ? "expiry times" : column == Column.TTL ? "TTLs" : "content types";
    }

    /** In a table of hosts and addresses, for example, a TTL does not say when to delete the row. */
    private boolean isKeyValueTable() {
        return isOwn(options.heading(Column.KEY)) && isOwn(options.heading(Column.VALUE));
    }

    /** Whether the heading is the name of a write's field. */
    private static boolean isOwn(String heading) {
        return Arrays.stream(Column.values()).anyMatch(column -> column.member.equalsIgnoreCase(heading));
    }
}
