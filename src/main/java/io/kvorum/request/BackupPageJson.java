package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonFields;
import io.kvorum.json.JsonShape;
import io.kvorum.json.JsonShape.Kind;
import io.kvorum.json.fast.FastJson;
import io.kvorum.version.FastLineWriter;
import java.util.HexFormat;
import java.util.Map;

/**
 * The request and the response of {@code POST /backup/page}. The request is {@code {"known":"…","upTo":"…"}}, where {@code known}
 * holds the {@linkplain KnownVersions versions} one after another. The response has these lines:
 *
 * <pre>
 * {"key",…,"version"}                  a key as a list with values shows it
 * {"known":[index,count]}              keys that have the versions from this index on
 * {"keys",["next"],["incomplete"]}     the last line, with the number of keys of both kinds
 * </pre>
 */
public final class BackupPageJson {
    public static final String PATH = "/backup/page";

    /** A version is written in hexadecimal. */
    public static final int VERSION_DIGITS = 16;

    /** Enough for all versions, and for the longest key with every character escaped. */
    public static final int MAX_REQUEST_BYTES = KnownVersions.MAX * VERSION_DIGITS + 8 * 1024;

    /** What precedes the digits of the version, which is a key's last member. */
    public static final String VERSION = ",\"version\":\"";

    /** How a line of known keys begins. */
    public static final String KNOWN = "{\"known\":[";

    /** How the last line begins. */
    public static final String END = "{\"keys\":";

    private static final byte[] VERSION_BYTES = FastJson.ascii(VERSION);
    private static final byte[] KNOWN_BYTES = FastJson.ascii(KNOWN);
    private static final int ENVELOPE = 64;

    private static final JsonShape REQUEST = JsonShape.ofRequest(
            "The body", "{\"known\": \"…\", \"upTo\": \"…\"}", Map.of("known", Kind.TEXT, "upTo", Kind.TEXT));

    private BackupPageJson() {}

    /**
     * Reads the body of a request.
     *
     * @throws KvorumException INVALID_REQUEST if the body is malformed
     */
    public static KnownVersions request(byte[] body) {
        JsonFields fields = REQUEST.read(body);
        return new KnownVersions(
                fields.has("known") ? versions(fields.text("known")) : new long[0],
                fields.has("upTo") ? RequestRules.keyPart("upTo", fields.text("upTo")) : null);
    }

    private static long[] versions(String digits) {
        long[] versions = new long[digits.length() / VERSION_DIGITS];
        if (versions.length > KnownVersions.MAX || digits.length() % VERSION_DIGITS != 0) {
            throw malformedVersions();
        }
        try {
            for (int i = 0; i < versions.length; i++) {
                versions[i] = HexFormat.fromHexDigitsToLong(digits, i * VERSION_DIGITS, (i + 1) * VERSION_DIGITS);
            }
        } catch (IllegalArgumentException e) {
            throw malformedVersions();
        }
        return versions;
    }

    private static KvorumException malformedVersions() {
        return new KvorumException(
                FailureCode.INVALID_REQUEST,
                "\"known\" must consist of at most " + KnownVersions.MAX + " versions of " + VERSION_DIGITS
                        + " hexadecimal digits each, without separators");
    }

    public static byte[] response(ListAnswer page, KnownVersions known) {
        int room = ENVELOPE;
        for (ListEntry entry : page.entries()) {
            room += entry.versioned() == null ? 0 : ENVELOPE + ListJson.room(entry);
        }
        FastJson json = new FastJson(room);
        int first = 0;
        int count = 0;
        for (ListEntry entry : page.entries()) {
            int index = known.indexOf(entry.version());
            if (index != first + count) {
                putKnown(json, first, count);
                first = Math.max(0, index);
                count = 0;
            }
            if (index < 0) {
                putEntry(json, entry);
            } else {
                count++;
            }
        }
        putKnown(json, first, count);
        return end(json, page, page.next() != null ? page.next() : known.upTo());
    }

    private static void putKnown(FastJson json, int first, int count) {
        if (count > 0) {
            json.put(KNOWN_BYTES);
            json.put((long) first);
            json.put(',');
            json.put((long) count);
            json.put(']');
            json.put('}');
            json.put('\n');
        }
    }

    private static void putEntry(FastJson json, ListEntry entry) {
        ListJson.putOpen(json, entry, (into, value) -> {
            if (!value.isJson() && FastLineWriter.copyValue(entry.source(), into)) {
                ValueJson.putType(into, value.contentType());
            } else {
                ValueJson.putOnOneLine(into, value);
            }
        });
        json.put(VERSION_BYTES);
        json.put(FastJson.ascii(HexFormat.of().toHexDigits(entry.version())));
        json.put('"');
        json.put('}');
        json.put('\n');
    }

    private static byte[] end(FastJson json, ListAnswer page, String nextOrNull) {
        json.put(FastJson.ascii(END + page.entries().size()));
        if (nextOrNull != null) {
            json.putMember("next", nextOrNull);
        }
        if (page.incomplete()) {
            json.putMember("incomplete", true);
        }
        return AnswerJson.endLine(json);
    }
}
