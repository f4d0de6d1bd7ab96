package io.kvorum.version;

import static io.kvorum.json.fast.FastJson.ascii;

import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.FastJson;

/**
 * The fast path for writing the line of a record, whose format {@link RecordCodec} describes. Responses to clients
 * spell timestamps and vector clocks in the same way.
 */
public final class FastLineWriter {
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
    static final byte[] ENTRY = ascii("\":");
    static final int LOGICAL_DIGITS = 5;

    private static final int FIXED = 128;

    private FastLineWriter() {}

    private static String field(String name) {
        return '"' + name + "\":";
    }

    /** Encodes the whole line, including its checksum. */
    static byte[] encode(String key, Versioned versioned) {
        long expected = FIXED + (long) key.length();
        for (Sibling sibling : versioned.siblings()) {
            expected += FIXED
                    + (sibling.isTombstone()
                            ? 0
                            : FastJson.capacityFor(sibling.value().bytes().length));
        }
        FastJson json = new FastJson((int) Math.min(expected, Integer.MAX_VALUE / 2));
        json.put(KEY);
        json.putText(key);
        json.put(SIBLINGS);
        for (int i = 0; i < versioned.siblings().size(); i++) {
            json.putComma();
            putSibling(json, versioned.siblings().get(i));
        }
        json.put(CONTEXT);
        putClock(json, versioned.context());
        json.put('}');
        json.put(versioned.attributes().fields());
        return json.sealed();
    }

    private static void putSibling(FastJson json, Sibling sibling) {
        json.put(DOT);
        json.putText(sibling.dot().actor());
        json.put(COUNTER);
        json.put(sibling.dot().counter());
        json.put(TIMESTAMP);
        putTimestamp(json, sibling.timestamp());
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

    /**
     * Appends the member {@code value} of a record with one sibling by copying it from the line, where it is escaped already. Returns
     * false, and appends nothing, unless the record has a line in which the value is text.
     */
    public static boolean copyValue(Record record, FastJson json) {
        byte[] line = record.lineOrNull();
        if (line == null || record.versioned().siblings().size() != 1) {
            return false;
        }
        int keyEnd = ByteScan.closingQuote(line, KEY.length, line.length);
        int actorEnd = ByteScan.closingQuote(line, keyEnd + SIBLINGS.length + DOT.length, line.length);
        int timestamp = ByteScan.indexOf(line, actorEnd, line.length, (byte) ']') + TIMESTAMP.length;
        int timestampEnd = ByteScan.closingQuote(line, timestamp, line.length);
        if (!ByteScan.hasAt(line, timestampEnd, VALUE)) {
            return false;
        }
        json.put(line, timestampEnd + 1, ByteScan.closingQuote(line, timestampEnd + VALUE.length, line.length) + 1);
        return true;
    }

    /** Appends the text of {@link HybridTimestamp#toString}, without quotes. */
    public static void putTimestamp(FastJson json, HybridTimestamp timestamp) {
        json.put(timestamp.millis());
        json.put('.');
        json.putDigits(timestamp.logical(), LOGICAL_DIGITS);
    }

    /** Appends the entries of a vector clock, {@code "actor":counter}, after the opening brace of an object. */
    public static void putClock(FastJson json, VectorClock clock) {
        for (int i = 0; i < clock.size(); i++) {
            json.putName(clock.actor(i));
            json.put(clock.counter(i));
        }
    }
}
