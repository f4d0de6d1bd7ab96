package io.kvorum.cli.format;

import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.Lines;
import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.entry.TextSource;
import io.kvorum.json.fast.Utf8;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Reads one key per line, as in an export. An invalid line does not affect the next. */
final class JsonLinesItems implements Items {
    /** How much of an unreadable line is searched for its key. */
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
                return refused(line, "the line is too long to import");
            }
            String text = Utf8.decodeOrNull(line);
            if (text == null) {
                return refused(line, TextSource.NOT_UTF_8);
            }
            if (!text.isBlank()) {
                return EntryForm.read(lines.number(), line);
            }
        }
    }

    private Item refused(byte[] line, String reason) {
        String start = new String(line, 0, Math.min(line.length, SEARCHED_BYTES), StandardCharsets.UTF_8);
        return new Item.Refused(lines.number(), RawJson.textOfMember(start, "key"), reason);
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
