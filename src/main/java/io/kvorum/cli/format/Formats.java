package io.kvorum.cli.format;

import io.kvorum.cli.backupfile.BackupForm;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.Lines;
import io.kvorum.cli.entry.TextSource;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Detects a file's format from its first bytes, because file names are unreliable and a pipe has none. */
public final class Formats {
    private static final int HEAD_BYTES = 64 << 10;
    /** How far to search for the end of the first JSON object. */
    private static final int LONGEST_HEAD_BYTES = 16 << 20;

    private static final int GROWTH = 16;

    private Formats() {}

    /**
     * Opens the input of an import.
     *
     * @throws IOException if the format is unknown or ambiguous; the message says what was expected or which flag to use
     */
    public static Items open(InputStream in, ImportOptions options) throws IOException {
        BufferedInputStream source = TextSource.utf8(TextSource.uncompressed(in), options.encoding());
        String start = TextSource.head(source, HEAD_BYTES).stripLeading();
        if (start.isEmpty()) {
            return new JsonLinesItems(new Lines(source));
        }
        if (start.lastIndexOf('\0', 1) >= 0) {
            throw new IOException("the file begins with a zero byte, as UTF-16 without a byte order mark does. Save it"
                    + " as UTF-8, or specify its encoding, for example --encoding utf-16le");
        }
        FileFormat named = options.format();
        boolean beginsLikeJson = start.startsWith("{") || start.startsWith("[");
        if (named == FileFormat.CSV || (named == null && !beginsLikeJson)) {
            return table(source, options.csv());
        }
        if (!beginsLikeJson) {
            throw new IOException("--format " + named + " requires JSON, but the file does not begin with { or [");
        }
        return json(source, options);
    }

    private static Items table(BufferedInputStream source, CsvOptions options) throws IOException {
        CsvItems table = CsvItems.openOrNull(source, TextSource.head(source, HEAD_BYTES), options);
        if (table == null) {
            throw new IOException("expected JSON, or " + CsvItems.expected(options)
                    + ". If the columns have other names, use --key-column and --value-column");
        }
        return table;
    }

    private static Items json(BufferedInputStream source, ImportOptions options) throws IOException {
        if (!options.csv().equals(CsvOptions.NONE)) {
            throw new IOException("the file looks like JSON, but CSV flags were given. Omit them, or add --format csv");
        }
        JsonHead head = jsonHead(source);
        if (head.has(BackupForm.MARK)) {
            throw new IOException("the file is a backup. Use \"kvorum restore\" instead");
        }
        if (options.format() == null && SetAsideItems.recognizes(source)) {
            throw new IOException(
                    "this is a set-aside file. Use \"kvorum restore\" instead, which replaces no newer value");
        }
        FileFormat format = options.format() == null ? head.format() : options.format();
        return switch (format) {
            case RECORDS -> head.isLine() ? new JsonLinesItems(new Lines(source)) : new RecordItems(source);
            case OBJECT -> new ObjectItems(source, options.format() != null);
            case CONSUL -> new ConsulItems(source);
            case LIST -> {
                checkPage(head, "keys", options);
                yield new PageItems(source, "keys", options.partial());
            }
            case ETCD -> {
                checkPage(head, EtcdItems.ARRAY, options);
                yield EtcdItems.open(source, options);
            }
            case CSV -> table(source, options.csv());
        };
    }

    private static JsonHead jsonHead(BufferedInputStream source) throws IOException {
        for (int bytes = HEAD_BYTES; ; bytes *= GROWTH) {
            String text = TextSource.head(source, bytes);
            JsonHead head = new JsonHead(text.stripLeading());
            if (head.isConclusive()
                    || text.getBytes(StandardCharsets.UTF_8).length < bytes
                    || bytes >= LONGEST_HEAD_BYTES) {
                return head;
            }
        }
    }

    /** Rejects a bad listing before anything is written. The reader would find the problem only after the keys. */
    private static void checkPage(JsonHead head, String array, ImportOptions options) throws IOException {
        if (head.saysMore() && !options.partial()) {
            throw PageItems.incomplete();
        }
        boolean isEmptyEtcd = array.equals(EtcdItems.ARRAY) && head.hasOnly("header");
        if (!head.has(array) && !isEmptyEtcd) {
            throw new IOException("expected the keys in a top-level \"" + array + "\" field");
        }
    }
}
