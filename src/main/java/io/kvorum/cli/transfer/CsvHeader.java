package io.kvorum.cli.transfer;

import io.kvorum.cli.transfer.CsvOptions.Column;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The row that names the columns of a table, and which of them hold what. */
final class CsvHeader {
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
     * The place of each column that is read.
     *
     * @throws IOException when the header can be read in two ways, or lacks a column that a flag names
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
            if (column.isMetadata() && !isNamed && !hasOnlyOwnHeadings()) {
                String meaning =
                        column == Column.EXPIRES ? "expiry times" : column == Column.TTL ? "TTLs" : "content types";
                throw new IOException("cannot tell whether the column \"" + heading + "\" contains " + meaning
                        + " for the keys. Use \"" + column.flag + " " + heading + "\" if it does, or"
                        + " \"--ignore-column " + heading + "\" to skip it");
            }
            if (places.size() > 1) {
                throw new IOException("the header has " + places.size() + " columns named \"" + heading
                        + "\". Rename the columns so that each name is unique");
            }
            columns.put(column, places.get(0));
        }
        return columns;
    }

    /**
     * The columns that are neither read nor left out by a flag, as a message names them.
     *
     * @param filled the places where some row has a value. A separator at the end of each line makes no column
     */
    List<String> unread(Map<Column, Integer> read, BitSet filled) {
        return IntStream.range(0, headings.size())
                .filter(place -> !read.containsValue(place) && !options.ignores(headings.get(place)))
                .filter(place -> filled.get(place) || !headings.get(place).isEmpty())
                .mapToObj(place ->
                        headings.get(place).isEmpty() ? "number " + (place + 1) : RawJson.string(headings.get(place)))
                .toList();
    }

    /** Letter case counts only where a flag has to choose between headings that differ in nothing else. */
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

    /** A table whose headings are all spelt as the members of a write was made for Kvorum. */
    private boolean hasOnlyOwnHeadings() {
        return headings.stream()
                .allMatch(heading -> heading.isEmpty()
                        || Arrays.stream(Column.values()).anyMatch(column -> column.member.equals(heading)));
    }
}
