package io.kvorum.cli.format;

import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.Lines;
import io.kvorum.cli.entry.RawJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Reads one key per line, as in an export. An invalid line does not affect the next. */
final class JsonLinesItems implements Items {
    /** How much of an overlong line is searched for its key. */
    private static final int SEARCHED_BYTES = 1 << 20;

    private final Lines lines;

    JsonLinesItems(Lines lines) {
        this.lines = lines;
    }

    @Override
    public Item next() throws IOException {
        while (true) {
            byte[] line = lines.next();
            if (line == null) {
                return null;
            }
            if (lines.tooLong(line)) {
                String start = new String(line, 0, SEARCHED_BYTES, StandardCharsets.UTF_8);
                return new Item.Refused(
                        lines.number(), RawJson.textOfMember(start, "key"), "the line is too long to import");
            }
            if (!new String(line, StandardCharsets.UTF_8).isBlank()) {
                return EntryForm.read(lines.number(), line);
            }
        }
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
