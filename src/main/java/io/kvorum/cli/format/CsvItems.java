package io.kvorum.cli.format;

import de.siegmar.fastcsv.reader.CloseableIterator;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import de.siegmar.fastcsv.reader.FieldModifier;
import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.entry.RawJson.NotReadable;
import io.kvorum.cli.format.CsvOptions.Column;
import io.kvorum.cli.format.CsvOptions.Spaces;
import io.kvorum.text.ListFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads a CSV file, whether saved by a spreadsheet or typed by hand. The first row that names the columns is the header, and determines the
 * separator. Rows above it are skipped.
 */
final class CsvItems implements Items {
    private static final char[] SEPARATORS = {',', ';', '\t', '|'};
    private static final int LONGEST_PREAMBLE = 20;
    private static final int MAX_CHARS = 64 << 20;
    private static final Pattern TOTAL = Pattern.compile("(?i)((grand |sub)?totals?|sum):?");

    private final CsvReader<CsvRecord> reader;
    private final CloseableIterator<CsvRecord> rows;
    private final Layout layout;
    /** Which cells of the current row were quoted. */
    private final BitSet quoted = new BitSet();
    /** Which columns have had a value in any row. */
    private final BitSet filled = new BitSet();

    private long line;
    private boolean broken;
    /** Null before the first row. */
    private Item last;

    /**
     * How to read the rows, according to the header and the flags.
     *
     * @param line the header's line number
     * @param spaces null if neither decides, in which case a cell with ambiguous spaces is rejected
     */
    private record Layout(
            char separator, long line, int cells, CsvHeader header, Map<Column, Integer> columns, Spaces spaces) {}

    private CsvItems(InputStream in, Layout layout) {
        this.layout = layout;
        FieldModifier noteQuotes = new FieldModifier() {
            @Override
            public String modify(long rowLine, int place, boolean isQuoted, String cell) {
                quoted.set(place, isQuoted);
                return cell;
            }
        };
        this.reader = reader(layout.separator)
                .build(
                        CsvRecordHandler.of(handler -> handler.fieldModifier(noteQuotes)),
                        new InputStreamReader(in, StandardCharsets.UTF_8));
        this.rows = reader.iterator();
    }

    private static CsvReader.CsvReaderBuilder reader(char separator) {
        return CsvReader.builder()
                .fieldSeparator(separator)
                .trimWhitespacesAroundQuotes(true)
                .allowUnclosedQuote(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .maxBufferSize(MAX_CHARS);
    }

    /**
     * Opens the input if it is a CSV file.
     *
     * @param head the start of the input
     * @return null if none of the first rows names both the key and value columns
     * @throws IOException if the header is ambiguous
     */
    static CsvItems openOrNull(InputStream in, String head, CsvOptions options) throws IOException {
        for (char separator : SEPARATORS) {
            Layout layout = layout(head, separator, options);
            if (layout != null) {
                return new CsvItems(in, layout);
            }
        }
        return null;
    }

    private static Layout layout(String head, char separator, CsvOptions options) throws IOException {
        int rows = 0;
        try (CsvReader<CsvRecord> reader =
                reader(separator).allowUnclosedQuote(true).ofCsvRecord(new StringReader(head))) {
            for (CsvRecord row : reader) {
                List<String> cells = row.getFields();
                CsvHeader header =
                        new CsvHeader(cells.stream().map(String::strip).toList(), options);
                if (header.namesKeyAndValue()) {
                    Spaces spaces = options.spaces() == null && isSpaced(cells) ? Spaces.TRIM : options.spaces();
                    return new Layout(
                            separator, row.getStartingLineNumber(), cells.size(), header, header.columns(), spaces);
                }
                if (++rows == LONGEST_PREAMBLE) {
                    return null;
                }
            }
            return null;
        } catch (CsvParseException noTable) {
            return null;
        }
    }

    /** Whether a space follows each separator in the header, which suggests that the rows were typed that way too. */
    private static boolean isSpaced(List<String> header) {
        return header.stream().skip(1).allMatch(cell -> cell.isEmpty() || cell.startsWith(" "));
    }

    @Override
    public Item next() throws IOException {
        while (!broken) {
            try {
                if (!rows.hasNext()) {
                    return null;
                }
                CsvRecord row = rows.next();
                line = row.getStartingLineNumber();
                boolean empty = row.getFields().stream().allMatch(String::isBlank);
                if (line > layout.line && !empty) {
                    last = item(row);
                    return last;
                }
            } catch (CsvParseException e) {
                broken = true;
                return new Item.Refused(line + 1, "unclosed or misplaced quote. The rest of the file was not read");
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        return null;
    }

    private Item item(CsvRecord row) {
        for (int place = filled.nextClearBit(0); place < row.getFieldCount(); place = filled.nextClearBit(place + 1)) {
            filled.set(place, !row.getField(place).isBlank());
        }
        String key = cell(row, Column.KEY);
        try {
            checkLength(row);
            checkSpaces(Column.KEY, !key.equals(key.strip()));
            return new Item.Entry(line, key, List.of(EntryForm.put(RawJson.string(key), members(row))));
        } catch (NotReadable e) {
            return new Item.Refused(line, key, e.getMessage());
        }
    }

    /** Empty when the table or the row has no such cell. */
    private String cell(CsvRecord row, Column column) {
        Integer place = layout.columns.get(column);
        if (place == null || place >= row.getFieldCount()) {
            return "";
        }
        String cell = row.getField(place);
        return layout.spaces == Spaces.TRIM && !quoted.get(place) ? cell.strip() : cell;
    }

    private void checkLength(CsvRecord row) throws NotReadable {
        if (!row.getFields().stream().skip(layout.cells).allMatch(String::isBlank)) {
            throw new NotReadable("the row has " + row.getFieldCount() + " cells but the header has " + layout.cells
                    + ". Quote any value that contains a " + name(layout.separator));
        }
        Column value = layout.columns.containsKey(Column.VALUE) ? Column.VALUE : Column.VALUE_BASE64;
        if (layout.columns.get(value) >= row.getFieldCount()) {
            throw new NotReadable("the row ends before the value column");
        }
    }

    private void checkSpaces(Column column, boolean hasSpaces) throws NotReadable {
        if (hasSpaces && layout.spaces == null && !quoted.get(layout.columns.get(column))) {
            throw new NotReadable("the " + column.member
                    + " has unquoted leading or trailing spaces. Use \"--spaces trim\" to drop them, or \"--spaces"
                    + " keep\" to store them");
        }
    }

    private static String name(char separator) {
        return switch (separator) {
            case ',' -> "comma";
            case ';' -> "semicolon";
            case '\t' -> "tab";
            default -> "vertical bar";
        };
    }

    /** The write's fields other than the key, each as JSON. */
    private Map<String, String> members(CsvRecord row) throws NotReadable {
        Map<String, String> members = new LinkedHashMap<>();
        String value = cell(row, Column.VALUE);
        String base64 = cell(row, Column.VALUE_BASE64).strip();
        if (base64.isEmpty()) {
            checkSpaces(Column.VALUE, !value.equals(value.stripLeading()));
            members.put(Column.VALUE.member, RawJson.string(value));
        } else if (value.isBlank()) {
            members.put(Column.VALUE_BASE64.member, RawJson.string(base64));
        } else {
            throw new NotReadable("the row has both value and valueBase64. Use --ignore-column to skip one of them");
        }
        for (Column column : layout.columns.keySet()) {
            String cell = column.isMetadata() ? cell(row, column).strip() : "";
            if (!cell.isEmpty()) {
                members.put(column.member, RawJson.string(cell));
            }
        }
        return members;
    }

    @Override
    public List<String> warnings() {
        List<String> unread = layout.header.unread(layout.columns, filled);
        List<String> warnings = new ArrayList<>(layout.header.assumptions(layout.columns));
        if (!unread.isEmpty()) {
            warnings.add("ignored the " + (unread.size() == 1 ? "column " : "columns ") + ListFormat.format(unread)
                    + ". Use --expires-column, --ttl-column or --type-column to import a column, or --ignore-column to"
                    + " silence this warning");
        }
        if (last instanceof Item.Entry entry && TOTAL.matcher(entry.key()).matches()) {
            warnings.add("read the last row (line " + entry.line() + ") as the key \"" + entry.key()
                    + "\". If it is a spreadsheet's total, delete that key");
        }
        return warnings;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }

    /** Describes the expected CSV file, for an error message. */
    static String expected(CsvOptions options) {
        return "a CSV file with the columns \"" + options.heading(Column.KEY) + "\" and \""
                + options.heading(Column.VALUE) + "\"";
    }
}
