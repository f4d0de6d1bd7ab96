package io.kvorum.cli.entry;

import static io.kvorum.json.fast.FastJson.ascii;

import io.kvorum.json.fast.FastDocument;
import io.kvorum.json.fast.FastReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The fast path for reading a line of a backup or export: one value, with the members in the order in which a node lists
 * them. Anything else, valid or not, is left to {@link EntryForm}.
 */
final class FastEntry extends FastReader {
    private static final byte[] KEY = ascii("{\"key\":");
    private static final byte[] TIMESTAMP = ascii(",\"timestamp\":");
    private static final byte[] BYTES = ascii(",\"bytes\":");
    private static final byte[] VALUE = ascii(",\"value\":");
    private static final byte[] BASE64 = ascii(",\"valueBase64\":");
    private static final byte[] CONTENT_TYPE = ascii(",\"contentType\":");
    private static final byte[] EXPIRES = ascii(",\"expires\":");
    private static final byte[] VERSION = ascii(",\"clock\":");
    private static final byte[] CHECKSUM = ascii(",\"checksum\":");

    private FastEntry(byte[] json) {
        begin(json, 0, json.length);
    }

    static Item.Entry readOrNull(long line, byte[] json) {
        try {
            return new FastEntry(json).entry(line);
        } catch (NotFast unusual) {
            return null;
        }
    }

    private Item.Entry entry(long line) {
        require(took(KEY));
        String key = string();
        int keyEnd = at;
        skipMember(TIMESTAMP);
        skipMember(BYTES);
        int valueFrom = at;
        require(skipMember(VALUE) || skipMember(BASE64));
        skipMember(CONTENT_TYPE);
        skipMember(EXPIRES);
        int valueLength = at - valueFrom;
        skipMember(VERSION);
        skipMember(CHECKSUM);
        require(took('}') && at == to);

        byte[] put = new byte[keyEnd + valueLength + 1];
        System.arraycopy(json, 0, put, 0, keyEnd);
        System.arraycopy(json, valueFrom, put, keyEnd, valueLength);
        put[put.length - 1] = '}';
        return new Item.Entry(line, key, List.of(new String(put, StandardCharsets.UTF_8)));
    }

    /** Skips the member if it comes next, and returns whether it did. */
    private boolean skipMember(byte[] name) {
        if (!took(name)) {
            return false;
        }
        at = FastDocument.end(json, at);
        require(at != FastDocument.NOT_FAST);
        return true;
    }
}
