package io.kvorum.cli.format;

import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.RawJson;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads a listing, such as the output of {@code kvorum list --values -o json}. This is an object with an array of keys, and perhaps a
 * member that marks it as incomplete.
 */
class PageItems extends TreeItems {
    private final String array;
    private final boolean partial;
    private boolean isInArray;

    /**
     * @param array the member that holds the keys
     * @param partial whether to accept an incomplete listing
     */
    PageItems(InputStream in, String array, boolean partial) throws IOException {
        super(in);
        this.array = array;
        this.partial = partial;
    }

    /** Whether this member says that keys were left out: Kvorum has {@code next} and {@code incomplete} for it, and etcd has {@code more}. */
    static boolean saysMore(String name, JsonToken value) {
        return (name.equals("next") && value == JsonToken.VALUE_STRING)
                || ((name.equals("more") || name.equals("incomplete")) && value == JsonToken.VALUE_TRUE);
    }

    static IOException incomplete() {
        return new IOException(
                "the file contains an incomplete listing, possibly cut off by --limit. Export again without a limit,"
                        + " or use --partial to import it anyway");
    }

    @Override
    Item read() throws IOException {
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            if (token == JsonToken.END_ARRAY) {
                isInArray = false;
            } else if (isInArray) {
                return entry(line(), RawJson.compact(parser));
            } else if (token == JsonToken.FIELD_NAME) {
                enterMember();
            } else if (token != JsonToken.START_OBJECT && token != JsonToken.END_OBJECT) {
                return lost("expected a JSON object with the field \"" + array + "\"");
            }
        }
        return null;
    }

    private void enterMember() throws IOException {
        String name = parser.currentName();
        JsonToken value = parser.nextToken();
        if (saysMore(name, value) && !partial) {
            throw incomplete();
        }
        isInArray = name.equals(array) && value == JsonToken.START_ARRAY;
        if (!isInArray) {
            parser.skipChildren();
        }
    }

    /** Parses one element of the array. */
    Item entry(long line, String json) {
        return EntryForm.read(line, json);
    }
}
