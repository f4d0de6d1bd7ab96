package io.kvorum.cli.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.format.CsvOptions.Column;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads files as {@code import} does, and writes nothing. */
public final class Imports {
    public static final ImportOptions NO_FLAGS = csv(CsvOptions.NONE);

    private Imports() {}

    static ImportOptions csv(CsvOptions options) {
        return new ImportOptions(null, null, options, false, false, null);
    }

    static ImportOptions columns(Map<Column, String> named, String... ignored) {
        return csv(new CsvOptions(named, List.of(ignored), null));
    }

    public static Items open(String file, ImportOptions options) throws IOException {
        return Formats.open(new ByteArrayInputStream(file.getBytes(UTF_8)), options);
    }

    static List<String> read(String file, ImportOptions options) throws IOException {
        return read(file.getBytes(UTF_8), options);
    }

    /** The writes, {@code line: reason} for what was not taken, and the warnings. */
    static List<String> read(byte[] file, ImportOptions options) throws IOException {
        List<String> found = new ArrayList<>();
        try (Items items = Formats.open(new ByteArrayInputStream(file), options)) {
            for (Item item = items.next(); item != null; item = items.next()) {
                if (item instanceof Item.Entry entry) {
                    found.addAll(entry.puts());
                } else if (item instanceof Item.Refused refused) {
                    found.add(refused.line() + ": " + refused.description());
                }
            }
            found.addAll(items.warnings());
        }
        return found;
    }
}
