package io.kvorum.cli.entry;

import io.kvorum.cli.entry.RawJson.NotReadable;
import io.kvorum.failure.KvorumException;
import io.kvorum.json.JsonLines;
import io.kvorum.json.fast.Utf8;
import io.kvorum.version.ExpiryText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;

/**
 * The API's JSON format for a key and its value, which is also one line of an export. Unknown fields are rejected, so that a misspelt one
 * is not silently lost.
 */
public final class EntryForm {
    /** The fields that are passed on to the write. */
    private static final Set<String> WRITTEN = Set.of("key", "value", "valueBase64", "contentType", "expires", "ttl");
    /** The fields that are dropped, because the cluster generates them anew for each write. */
    private static final Set<String> TOLD =
            Set.of("timestamp", "bytes", "clock", "context", "replicas", "dot", "checksum");

    private static final String SIBLINGS = "siblings";
    private static final String TOMBSTONE = "tombstone";

    /** The field with the exact text of a JSON value that spans several lines, which an export must flatten. */
    private static final String SPELLING = "spelling";

    private EntryForm() {}

    public static boolean isMember(String name) {
        return WRITTEN.contains(name) || TOLD.contains(name) || name.equals(SIBLINGS) || name.equals(SPELLING);
    }

    /** Flattens a list entry, or one of its siblings, to a single line. */
    public static String onOneLine(String entry) throws NotReadable {
        if (flat(entry).equals(entry)) {
            return entry;
        }
        Map<String, String> members = RawJson.members(entry);
        if (members.containsKey(SIBLINGS)) {
            StringJoiner siblings = new StringJoiner(",", "[", "]");
            for (String sibling : RawJson.elements(members.get(SIBLINGS))) {
                siblings.add(onOneLine(sibling));
            }
            members.put(SIBLINGS, siblings.toString());
        } else if (members.containsKey("value")) {
            members.put(SPELLING, RawJson.string(members.get("value")));
        }
        StringJoiner line = new StringJoiner(",", "{", "}");
        members.forEach((name, json) -> line.add(RawJson.string(name) + ":" + flat(json)));
        return line.toString();
    }

    private static String flat(String json) {
        return json.replace('\n', ' ').replace('\r', ' ');
    }

    /** Reads one entry. {@code json} must be valid UTF-8. */
    public static Item read(long line, byte[] json) {
        Item usual = FastEntry.readOrNull(line, json);
        return usual != null ? usual : read(line, new String(json, StandardCharsets.UTF_8));
    }

    /** When the newest value of a listed key was written, as text that sorts by time. */
    public static String newestTimestamp(String entry) throws IOException {
        String only = RawJson.textOfMember(entry, "timestamp");
        if (only != null) {
            return only;
        }
        try {
            return RawJson.elements(RawJson.members(entry).getOrDefault(SIBLINGS, "[]")).stream()
                    .map(sibling -> RawJson.textOfMember(sibling, "timestamp"))
                    .filter(Objects::nonNull)
                    .max(Comparator.naturalOrder())
                    .orElseThrow(() -> new NotReadable("missing field \"timestamp\""));
        } catch (NotReadable e) {
            throw new IOException("the node returned a malformed list of keys. Cause: " + e.getMessage(), e);
        }
    }

    public static Item read(long line, String json) {
        try {
            Map<String, String> members = RawJson.members(json);
            return new Item.Entry(line, key(members), puts(members));
        } catch (NotReadable e) {
            return new Item.Refused(line, RawJson.textOfMember(json, "key"), e.getMessage());
        }
    }

    /** The writes of the values that an item of a batch response shows; none if it cannot be read. */
    public static List<String> putsOfResponse(String json) {
        try {
            Map<String, String> members = RawJson.members(json);
            members.keySet().removeIf(name -> !isMember(name));
            return puts(members);
        } catch (NotReadable e) {
            return List.of();
        }
    }

    /** Normalizes writes for comparison. Listings and batch responses differ in field order, and in how they encode line breaks. */
    public static Set<Map<String, String>> comparable(List<String> puts) {
        Set<Map<String, String>> values = new HashSet<>();
        for (String put : puts) {
            try {
                byte[] line = JsonLines.inOneLine((put + "\n").getBytes(StandardCharsets.UTF_8));
                Map<String, String> members = RawJson.members(new String(line, StandardCharsets.UTF_8));
                members.remove("key");
                values.add(members);
            } catch (NotReadable e) {
                throw new IllegalArgumentException("A write must be a JSON object", e);
            }
        }
        return values;
    }

    public static String key(Map<String, String> members) throws NotReadable {
        String key = RawJson.text(members.get("key"));
        if (key == null) {
            throw new NotReadable(
                    members.containsKey("key") ? "field \"key\" must be a string" : "missing field \"key\"");
        }
        return key;
    }

    private static List<String> puts(Map<String, String> members) throws NotReadable {
        String siblings = members.remove(SIBLINGS);
        if (siblings == null) {
            return List.of(put(members.get("key"), members));
        }
        List<Map<String, String>> values = new ArrayList<>();
        for (String sibling : RawJson.elements(siblings)) {
            Map<String, String> value = RawJson.members(sibling);
            if (!"true".equals(value.remove(TOMBSTONE))) {
                values.add(value);
            }
        }
        // Oldest first, because a last-write-wins cluster keeps the value that is written last.
        values.sort(Comparator.comparing(value -> value.getOrDefault("timestamp", "")));
        List<String> puts = new ArrayList<>();
        for (Map<String, String> value : values) {
            puts.add(put(members.get("key"), value));
        }
        if (puts.isEmpty()) {
            throw new NotReadable("no value to import, because the \"siblings\" array is empty or has only deletions");
        }
        return puts;
    }

    /** Returns the put for a key. {@code members} are its other fields, each as JSON. */
    public static String put(String key, Map<String, String> members) throws NotReadable {
        if (!members.containsKey("value") && !members.containsKey("valueBase64")) {
            String hint = members.containsKey("bytes")
                    ? ". If the input came from \"kvorum list\", regenerate it with --values"
                    : "";
            throw new NotReadable("missing field \"value\" or \"valueBase64\"" + hint);
        }
        String spelling = RawJson.text(members.get(SPELLING));
        // The value may have been edited since the export.
        boolean isSpelt = spelling != null && flat(spelling).equals(members.get("value"));
        StringBuilder put = new StringBuilder("{\"key\":").append(key);
        for (Map.Entry<String, String> member : members.entrySet()) {
            String name = member.getKey();
            if (WRITTEN.contains(name)) {
                if (!name.equals("key")) {
                    String json = isSpelt && name.equals("value") ? spelling : member.getValue();
                    put.append(",\"").append(name).append("\":").append(json);
                }
            } else if (!TOLD.contains(name) && !name.equals(SPELLING)) {
                throw unknown(name);
            }
        }
        return put.append('}').toString();
    }

    public static NotReadable unknown(String member) {
        return new NotReadable("unknown field \"" + member + "\"");
    }

    /**
     * Builds the write for a value that another store exported in base64. Valid UTF-8 is stored as text, and anything else as bytes.
     *
     * @param value a JSON string; null or JSON's null for an empty value
     */
    public static String putOfBase64(String key, String value) throws NotReadable {
        String text = value == null || value.equals("null") ? "" : Utf8.decodeOrNull(decoded("value", value));
        String stored = text != null ? ",\"value\":" + RawJson.string(text) : ",\"valueBase64\":" + value;
        return "{\"key\":" + RawJson.string(key) + stored + "}";
    }

    /** Decodes a field whose value is a base64 JSON string. */
    public static byte[] decoded(String member, String json) throws NotReadable {
        String base64 = RawJson.text(json);
        if (base64 == null) {
            throw new NotReadable("field \"" + member + "\" must be a string");
        }
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new NotReadable("field \"" + member + "\" is not valid base64");
        }
    }

    /** The write's {@code value} as JSON; null if it has bytes instead. */
    static String valueOrNull(String put) {
        try {
            return RawJson.members(put).get("value");
        } catch (NotReadable e) {
            throw new IllegalArgumentException("A write must be a JSON object", e);
        }
    }

    /** Whether the write's value has expired. An unparsable expiry time is left for the node to reject. */
    static boolean hasExpired(String put, long nowMillis) {
        String expires = put.contains("\"expires\"") ? RawJson.textOfMember(put, "expires") : null;
        try {
            return expires != null && ExpiryText.moment("expires", expires).millis() <= nowMillis;
        } catch (KvorumException e) {
            return false;
        }
    }
}
