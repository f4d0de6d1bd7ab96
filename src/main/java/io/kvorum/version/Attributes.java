package io.kvorum.version;

import io.kvorum.json.fast.ByteScan;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Named texts that a record carries, beside one of its siblings or beside its key; {@link Attribute} lists those that this build
 * knows. They are one sealed piece, the bytes that stand in the record's line, sorted by name:
 *
 * <pre>,"expires":"1763846033123","round":"7"</pre>
 *
 * <p>All forms of a record take it over as it is, so that a node keeps and passes on what it does not know. So that these bytes are
 * the only ones which say this, a name has 1 to {@value #LONGEST_NAME} letters and digits of ASCII and begins with a small letter, and a text
 * has characters that need no escape in JSON: those from space to {@code ~} but for quotes and backslashes. Whatever else an
 * attribute may have to say, it says in base64 or the like.
 *
 * <p>Immutable.
 */
public final class Attributes {
    /** No attributes. */
    public static final Attributes NONE = new Attributes(new byte[0]);

    private static final Attribute[] KNOWN = Attribute.values();

    private static final int LONGEST_NAME = 32;
    private static final int LONGEST_NUMBER = 18;
    private static final byte[] END_CHANGES = Attribute.END_CHANGES.fieldBytes();
    private static final byte[] EXPIRES = Attribute.EXPIRES.fieldBytes();
    private static final byte[] JSON = Attribute.JSON.fieldBytes();
    private static final Attributes DOCUMENT = of(Map.of(Attribute.JSON.field(), "true"));
    private static final byte[] NEEDED_UNTIL = Attribute.NEEDED_UNTIL.fieldBytes();

    private static final byte[] PROMISED = Attribute.PROMISED.fieldBytes();
    private static final byte[] ROUND = Attribute.ROUND.fieldBytes();

    private final byte[] fields;

    /** Read when it is first needed; two threads that ask at once find the same. */
    private HybridTimestamp promised;

    private Attributes(byte[] fields) {
        this.fields = fields;
    }

    /**
     * Attributes of these names and texts.
     *
     * @throws IllegalArgumentException when a name or a text is not legal
     */
    public static Attributes of(Map<String, String> texts) {
        if (texts.isEmpty()) {
            return NONE;
        }
        StringBuilder fields = new StringBuilder();
        new TreeMap<>(texts).forEach((name, text) -> {
            requireName(name);
            requireText(name, text);
            fields.append(",\"").append(name).append("\":\"").append(text).append('"');
        });
        return new Attributes(fields.toString().getBytes(StandardCharsets.US_ASCII));
    }

    private static void requireName(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        if (RecordFields.isTaken(bytes, 0, bytes.length)) {
            throw new IllegalArgumentException("the attribute name \"" + name + "\" is reserved");
        }
        if (!isName(bytes, 0, bytes.length)) {
            throw new IllegalArgumentException("an attribute name must be 1 to " + LONGEST_NAME
                    + " alphanumeric characters starting with a lowercase letter, got \"" + name + "\"");
        }
    }

    private static void requireText(String name, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (ByteScan.plainEnd(bytes, 0, bytes.length) < bytes.length) {
            throw new IllegalArgumentException("the value of the attribute \"" + name
                    + "\" must be printable ASCII without quotes or backslashes");
        }
    }

    private static boolean isName(byte[] bytes, int from, int to) {
        if (from == to || to - from > LONGEST_NAME || bytes[from] < 'a' || bytes[from] > 'z') {
            return false;
        }
        for (int i = from; i < to; i++) {
            if (!isLetterOrDigit(bytes[i])) {
                return false;
            }
        }
        return !RecordFields.isTaken(bytes, from, to);
    }

    private static boolean isLetterOrDigit(byte b) {
        return (b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z') || (b >= '0' && b <= '9');
    }

    /**
     * Reads what {@link #toString} gave.
     *
     * @throws IllegalArgumentException when the text is anything else
     */
    public static Attributes parse(String text) {
        byte[] fields = text.getBytes(StandardCharsets.UTF_8);
        // What looks for the end may look a little further.
        if (end(Arrays.copyOf(fields, fields.length + 3), 0, fields.length) != fields.length) {
            throw new IllegalArgumentException("cannot parse the record attributes " + text);
        }
        return ofFields(fields, 0, fields.length);
    }

    /** What stands beside this value because of what it is. */
    public static Attributes of(Value value) {
        return value.isJson() ? DOCUMENT : NONE;
    }

    /** These, and what stands beside this value. */
    Attributes and(Value value) {
        if (isEmpty()) {
            return of(value);
        }
        return value.isJson() ? with(Attribute.JSON, "true") : this;
    }

    /** Whether the value beside them is a JSON document. */
    boolean sayJson() {
        return textOf(JSON, fields, 0, fields.length) >= 0;
    }

    /** Whether a round wrote the sibling beside them. */
    boolean sayRound() {
        return textOf(ROUND, fields, 0, fields.length) >= 0;
    }

    /** Whether a key has a promise that has these beside it, which {@link #fields} gave and which lie among other bytes. */
    public static boolean sayPromised(byte[] bytes, int from, int to) {
        return textOf(PROMISED, bytes, from, to) >= 0;
    }

    /** False if a sibling has no receipts that are {@linkplain Receipts#areWorthStripping worth stripping}; true if it may. */
    public static boolean mayHaveReceiptsToStrip(byte[] bytes, int from, int to) {
        int text = textOf(Attribute.RECEIPTS.fieldBytes(), bytes, from, to);
        return text >= 0 && !ReceiptsCodec.isOneBareReceipt(bytes, text, ByteScan.plainEnd(bytes, text, to));
    }

    /** The promise of the key beside them; {@link HybridTimestamp#ZERO} without one, or when its text is no timestamp. */
    HybridTimestamp promised() {
        HybridTimestamp known = promised;
        if (known == null) {
            known = timestamp(Attribute.PROMISED);
            promised = known;
        }
        return known;
    }

    boolean has(Attribute attribute) {
        return textOf(attribute.fieldBytes(), fields, 0, fields.length) >= 0;
    }

    /** Null without the attribute. */
    String text(Attribute attribute) {
        int text = textOf(attribute.fieldBytes(), fields, 0, fields.length);
        return text < 0
                ? null
                : new String(
                        fields, text, ByteScan.plainEnd(fields, text, fields.length) - text, StandardCharsets.US_ASCII);
    }

    /** {@link HybridTimestamp#ZERO} without the attribute, or when its text is not a timestamp. */
    HybridTimestamp timestamp(Attribute attribute) {
        String text = text(attribute);
        try {
            return text == null ? HybridTimestamp.ZERO : HybridTimestamp.parse(text);
        } catch (IllegalArgumentException noTimestamp) {
            return HybridTimestamp.ZERO;
        }
    }

    /** What {@link #fields} gave, among other bytes. */
    public static Attributes ofFields(byte[] bytes, int from, int to) {
        return from == to ? NONE : new Attributes(Arrays.copyOfRange(bytes, from, to));
    }

    /**
     * Where attributes end that begin here, if any do.
     *
     * @param to not the end of the bytes: a line has its checksum behind it
     * @return -1 when they are not spelt as attributes always are
     */
    static int end(byte[] line, int from, int to) {
        int at = from;
        int lastName = 0;
        int lastNameEnd = 0;
        while (at < to && line[at] == ',') {
            int name = at + 2;
            int nameEnd = ByteScan.plainEnd(line, name, to);
            int text = nameEnd + 3;
            int textEnd = ByteScan.plainEnd(line, text, to);
            boolean legal = textEnd < to
                    && line[at + 1] == '"'
                    && line[nameEnd] == '"'
                    && line[nameEnd + 1] == ':'
                    && line[nameEnd + 2] == '"'
                    && line[textEnd] == '"'
                    && isName(line, name, nameEnd)
                    && Arrays.compare(line, lastName, lastNameEnd, line, name, nameEnd) < 0;
            if (!legal) {
                return -1;
            }
            lastName = name;
            lastNameEnd = nameEnd;
            at = textEnd + 1;
        }
        return at;
    }

    /** What stands in the record's line, each field behind a comma; empty without any. Shared, never to be modified. */
    public byte[] fields() {
        return fields;
    }

    public boolean isEmpty() {
        return fields.length == 0;
    }

    /** The texts by name. */
    public SortedMap<String, String> texts() {
        SortedMap<String, String> texts = new TreeMap<>();
        // No text has a quote: what stands between them is a comma, a name, a colon, a text, and so on.
        String[] pieces = toString().split("\"", -1);
        for (int i = 1; i < pieces.length; i += 4) {
            texts.put(pieces[i], pieces[i + 2]);
        }
        return texts;
    }

    /** These and this one, instead of what was said there before. */
    public Attributes with(Attribute attribute, String text) {
        requireText(attribute.field(), text);
        return replacing(attribute, ",\"" + attribute.field() + "\":\"" + text + '"');
    }

    /** These without this one. */
    public Attributes without(Attribute attribute) {
        return textOf(attribute.fieldBytes(), fields, 0, fields.length) < 0 ? this : replacing(attribute, "");
    }

    /** These with this field in the place where the attribute stands, or would stand. */
    private Attributes replacing(Attribute attribute, String field) {
        byte[] name = attribute.fieldBytes();
        int from = 0;
        int to = 0;
        while (to < fields.length) {
            int nameEnd = ByteScan.plainEnd(fields, to + 2, fields.length);
            int order = Arrays.compare(fields, to + 2, nameEnd, name, 0, name.length);
            if (order > 0) {
                break;
            }
            to = ByteScan.plainEnd(fields, nameEnd + 3, fields.length) + 1;
            from = order < 0 ? to : from;
        }
        byte[] changed = Arrays.copyOf(fields, from + field.length() + fields.length - to);
        System.arraycopy(field.getBytes(StandardCharsets.US_ASCII), 0, changed, from, field.length());
        System.arraycopy(fields, to, changed, from + field.length(), fields.length - to);
        return changed.length == 0 ? NONE : new Attributes(changed);
    }

    private boolean isOnly(Attribute attribute) {
        byte[] name = attribute.fieldBytes();
        int text = textOf(name, fields, 0, fields.length);
        return text == name.length + ",\"\":\"".length()
                && ByteScan.plainEnd(fields, text, fields.length) == fields.length - 1;
    }

    /**
     * When a value ends that has these beside it, without an object for any of them.
     *
     * @param bytes hold what {@link #fields} gave, from one place to another
     * @return milliseconds since 1970, {@link Expiry#NEVER_MILLIS} without an end
     */
    public static long expiresMillis(byte[] bytes, int from, int to) {
        return millis(EXPIRES, bytes, from, to, Expiry.NEVER_MILLIS);
    }

    /** The same for {@link Attribute#NEEDED_UNTIL}, which stands beside a key; 0 without it. */
    static long neededUntilMillis(byte[] bytes, int from, int to) {
        return millis(NEEDED_UNTIL, bytes, from, to, 0);
    }

    /** See {@link Attribute#PLAIN_UNTIL}; 0 without it. */
    long plainUntilMillis() {
        return millis(Attribute.PLAIN_UNTIL.fieldBytes(), fields, 0, fields.length, 0);
    }

    private static long millis(byte[] name, byte[] bytes, int from, int to, long without) {
        int text = textOf(name, bytes, from, to);
        return text < 0 ? without : number(bytes, text, ByteScan.plainEnd(bytes, text, to));
    }

    /** Where the text begins that has this name, -1 when there is none. */
    private static int textOf(byte[] name, byte[] bytes, int from, int to) {
        int at = from;
        while (at < to) {
            int nameEnd = ByteScan.plainEnd(bytes, at + 2, to);
            if (Arrays.equals(bytes, at + 2, nameEnd, name, 0, name.length)) {
                return nameEnd + 3;
            }
            at = ByteScan.plainEnd(bytes, nameEnd + 3, to) + 1;
        }
        return -1;
    }

    /** What is no number of milliseconds says nothing: a value that stays harms less than one that is lost. */
    private static long number(byte[] bytes, int from, int to) {
        long number = 0;
        for (int i = from; i < to; i++) {
            if (bytes[i] < '0' || bytes[i] > '9' || i - from >= LONGEST_NUMBER) {
                return Expiry.NEVER_MILLIS;
            }
            number = 10 * number + bytes[i] - '0';
        }
        return from < to ? number : Expiry.NEVER_MILLIS;
    }

    /** How often the end of a value has changed that has these beside it. */
    long endChanges() {
        int text = isEmpty() ? -1 : textOf(END_CHANGES, fields, 0, fields.length);
        return text < 0 ? 0 : number(fields, text, ByteScan.plainEnd(fields, text, fields.length));
    }

    /** These once the end of the value has changed once more, under the same timestamp or not. */
    public Attributes afterChange(boolean sameTimestamp) {
        return sameTimestamp
                ? with(Attribute.END_CHANGES, Long.toString(endChanges() + 1))
                : without(Attribute.END_CHANGES);
    }

    /** The level that a cluster must have reached before these are written. */
    public Level level() {
        if (isEmpty()) {
            return Level.RELEASED;
        }
        // Asked of every record that comes from another node.
        Level level = Level.ATTRIBUTES;
        for (int i = KNOWN.length - 1; i >= 0; i--) {
            if (KNOWN[i].since().compareTo(level) > 0 && textOf(KNOWN[i].fieldBytes(), fields, 0, fields.length) >= 0) {
                level = KNOWN[i].since();
            }
        }
        return level;
    }

    /**
     * The attributes of a key of which two replicas know something: of each the greater text. A longer text is greater, and of equally
     * long ones that which comes later in byte order, so that numbers and timestamps grow. This is a join, whatever the names mean.
     */
    Attributes join(Attributes other) {
        if (other.isEmpty() || equals(other)) {
            return this;
        }
        if (isEmpty()) {
            return other;
        }
        if (isOnly(Attribute.PROMISED) && other.isOnly(Attribute.PROMISED) && fields.length == other.fields.length) {
            // Each round comes here, at every replica that it did not ask for a promise.
            return Arrays.compare(fields, other.fields) >= 0 ? this : other;
        }
        SortedMap<String, String> joined = texts();
        other.texts().forEach((name, text) -> joined.merge(name, text, Attributes::greater));
        return of(joined);
    }

    private static String greater(String a, String b) {
        int order = a.length() != b.length() ? Integer.compare(a.length(), b.length()) : a.compareTo(b);
        return order >= 0 ? a : b;
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Attributes other && Arrays.equals(fields, other.fields);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(fields);
    }

    /** As they stand in the record's line. */
    @Override
    public String toString() {
        return new String(fields, StandardCharsets.US_ASCII);
    }
}
