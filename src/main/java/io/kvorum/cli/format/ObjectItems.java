package io.kvorum.cli.format;

import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.RawJson;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** {@code {"key": value, …}}: each member of an object is a key. */
final class ObjectItems extends TreeItems {
    private final boolean takesSeveral;
    private boolean begun;

    /** @param takesSeveral whether the user chose this format. Otherwise a second object is an error, because it suggests records */
    ObjectItems(InputStream in, boolean takesSeveral) throws IOException {
        super(in);
        this.takesSeveral = takesSeveral;
    }

    @Override
    Item read() throws IOException {
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            if (token == JsonToken.FIELD_NAME) {
                return member();
            }
            if (token == JsonToken.START_OBJECT) {
                if (begun && !takesSeveral) {
                    return lost("unexpected second JSON object. Use --format records to import one key per object,"
                            + " or --format object to import one key per field");
                }
                begun = true;
            } else if (token != JsonToken.END_OBJECT) {
                return lost("expected a JSON object");
            }
        }
        return null;
    }

    private Item member() throws IOException {
        long line = line();
        String key = parser.currentName();
        parser.nextToken();
        String value = RawJson.compact(parser);
        return new Item.Entry(line, key, List.of("{\"key\":" + RawJson.string(key) + ",\"value\":" + value + "}"));
    }
}
