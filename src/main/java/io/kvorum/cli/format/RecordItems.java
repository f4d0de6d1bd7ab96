package io.kvorum.cli.format;

import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.RawJson;
import java.io.IOException;
import java.io.InputStream;

/** Reads one object per key, as in an export, but the objects may span several lines or be in an array. */
class RecordItems extends TreeItems {
    RecordItems(InputStream in) throws IOException {
        super(in);
    }

    @Override
    final Item read() throws IOException {
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            long line = line();
            if (token == JsonToken.START_OBJECT) {
                return entry(line, RawJson.compact(parser));
            }
            boolean isInnerArray = token == JsonToken.START_ARRAY
                    && !parser.getParsingContext().getParent().inRoot();
            if (token.isScalarValue() || isInnerArray) {
                parser.skipChildren();
                return new Item.Refused(line, "expected a JSON object");
            }
        }
        return null;
    }

    /** Parses one of the objects. */
    Item entry(long line, String json) {
        return EntryForm.read(line, json);
    }
}
