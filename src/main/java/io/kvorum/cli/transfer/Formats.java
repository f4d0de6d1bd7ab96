package io.kvorum.cli.transfer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.cli.transfer.CsvItems.Names;
import io.kvorum.cli.transfer.TreeItems.Shape;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds out by its beginning what a file holds: names of files say little, and a pipe has none. */
public final class Formats {
    private static final int HEAD_BYTES = 64 * 1024;
    private static final Set<String> ETCD = Set.of("header", "kvs", "more", "count");
    private static final Set<String> VALUES = Set.of("value", "valueBase64", "siblings");

    private Formats() {}

    /**
     * Opens what somebody wants to import.
     *
     * @param encoding null to find out
     * @param keyColumn of a table; null for {@code key}
     * @param valueColumn of a table; null for {@code value}
     * @throws IOException saying what was expected when it is in none of the forms
     */
    public static Items open(InputStream in, Charset encoding, String keyColumn, String valueColumn)
            throws IOException {
        BufferedInputStream source = TextSource.utf8(in, encoding);
        source.mark(HEAD_BYTES);
        String head = new String(source.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1);
        source.reset();
        String start = head.stripLeading();
        if (start.startsWith("{") || start.startsWith("[")) {
            return json(source, start);
        }
        if (start.isEmpty()) {
            return new LineItems(new Lines(source));
        }
        Names names = new Names(
                keyColumn == null ? Names.USUAL.key() : keyColumn,
                valueColumn == null ? Names.USUAL.value() : valueColumn);
        CsvItems table = CsvItems.openOrNull(source, head, names);
        if (table == null) {
            throw new IOException("it is neither JSON nor " + CsvItems.expected(names)
                    + "; --key-column and --value-column name others");
        }
        return table;
    }

    private static Items json(BufferedInputStream source, String start) throws IOException {
        Beginning beginning = Beginning.of(start);
        if (beginning.names.contains(BackupForm.MARK)) {
            throw new IOException("it is a backup: kvorum restore takes it");
        }
        if (beginning.names.contains("header")
                && ETCD.containsAll(beginning.names)
                && (beginning.names.contains("kvs") || start.contains("\"cluster_id\""))) {
            return new TreeItems(source, Shape.ETCD);
        }
        if (!beginning.array && !beginning.more && !beginning.isRecord()) {
            return new TreeItems(source, Shape.MAP);
        }
        return beginning.oneLine ? new LineItems(new Lines(source)) : new TreeItems(source, Shape.RECORDS);
    }

    /**
     * What the first object of a JSON text looks like, as far as it can be seen.
     *
     * @param names its members
     * @param complete whether that is all of them
     * @param oneLine whether it stands on one line, or is broken there
     * @param more whether something follows it
     */
    private record Beginning(boolean array, Set<String> names, boolean complete, boolean oneLine, boolean more) {
        private static final int MOST_UNKNOWN = 16;

        /** At the beginning of a line. */
        private static final Pattern SECOND_OBJECT = Pattern.compile("\n\\{");

        /** A dictionary may have the words "key" and "value". In doubt it is a record, whose unknown members are refused and not lost. */
        boolean isRecord() {
            long unknown =
                    names.stream().filter(name -> !EntryForm.isMember(name)).count();
            return names.contains("key")
                    && (names.stream().anyMatch(VALUES::contains)
                            ? unknown <= MOST_UNKNOWN
                            : !complete && unknown == 0);
        }

        static Beginning of(String start) throws IOException {
            Set<String> names = new HashSet<>();
            try (JsonParser parser = RawJson.FACTORY.createParser(start)) {
                if (parser.nextToken() == JsonToken.START_ARRAY) {
                    return new Beginning(true, names, false, false, false);
                }
                try {
                    while (parser.nextToken() != JsonToken.END_OBJECT) {
                        names.add(parser.currentName());
                        parser.nextToken();
                        parser.skipChildren();
                    }
                    boolean oneLine = parser.currentLocation().getLineNr() == 1;
                    return new Beginning(false, names, true, oneLine, parser.nextToken() != null);
                } catch (JsonProcessingException brokenOrCut) {
                    boolean oneLine = parser.currentLocation().getLineNr() == 1;
                    boolean more = oneLine && SECOND_OBJECT.matcher(start).find();
                    return new Beginning(false, names, false, oneLine, more);
                }
            }
        }
    }
}
