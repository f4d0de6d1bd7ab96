package io.kvorum.version;

import java.nio.charset.StandardCharsets;

/** Writes the line of a record, see {@link RecordCodec}, in a fraction of the time that a JSON generator takes. */
final class FastLineWriter {
    static final byte[] KEY = ascii(RecordFields.BEGINNING + '"');
    static final byte[] SIBLINGS = ascii("\"," + field(RecordFields.SIBLINGS) + '[');
    static final byte[] DOT = ascii('{' + field(RecordFields.DOT) + "[\"");
    static final byte[] COUNTER = ascii("\",");
    static final byte[] TIMESTAMP = ascii("]," + field(RecordFields.TIMESTAMP) + '"');
    static final byte[] TOMBSTONE = ascii("\"," + field(RecordFields.TOMBSTONE) + "true");
    static final byte[] VALUE = ascii("\"," + field(RecordFields.VALUE) + '"');
    static final byte[] BASE64 = ascii("\"," + field(RecordFields.BASE64) + '"');
    static final byte[] TYPE = ascii("\"," + field(RecordFields.TYPE) + '"');
    static final byte[] CONTEXT = ascii("]," + field(RecordFields.CONTEXT) + '{');

    private static final int FIXED = 128;

    private final FastJson json;

    private FastLineWriter(int expectedLength) {
        json = new FastJson(expectedLength);
    }

    private static String field(String name) {
        return '"' + name + "\":";
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** The whole line, checksum included. */
    static byte[] encode(String key, Versioned versioned) {
        long expected = FIXED + (long) key.length();
        for (Sibling sibling : versioned.siblings()) {
            expected += FIXED
                    + (sibling.isTombstone() ? 0 : FastJson.room(sibling.value().bytes().length));
        }
        FastLineWriter writer = new FastLineWriter((int) Math.min(expected, Integer.MAX_VALUE / 2));
        writer.write(key, versioned);
        return writer.json.sealed();
    }

    private void write(String key, Versioned versioned) {
        json.put(KEY);
        json.putText(key);
        json.put(SIBLINGS);
        for (int i = 0; i < versioned.siblings().size(); i++) {
            if (i > 0) {
                json.put(',');
            }
            write(versioned.siblings().get(i));
        }
        json.put(CONTEXT);
        json.putClock(versioned.context());
        json.put('}');
        json.put(versioned.attributes().fields());
    }

    private void write(Sibling sibling) {
        json.put(DOT);
        json.putText(sibling.dot().actor());
        json.put(COUNTER);
        json.put(sibling.dot().counter());
        json.put(TIMESTAMP);
        json.put(sibling.timestamp());
        if (sibling.isTombstone()) {
            json.put(TOMBSTONE);
        } else {
            byte[] value = sibling.value().bytes();
            json.putTextOrBase64(value, 0, value.length, VALUE, BASE64);
            String type = sibling.value().contentType();
            if (type != null) {
                json.put(TYPE);
                json.putText(type);
            }
            json.put('"');
        }
        json.put(sibling.attributes().fields());
        json.put('}');
    }
}
