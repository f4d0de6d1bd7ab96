package io.kvorum.version;

import io.kvorum.json.fast.ByteScan;
import io.kvorum.json.fast.Checksum;
import io.kvorum.json.fast.FastJson;
import io.kvorum.json.fast.FastReader;
import io.kvorum.json.fast.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The fast path for reading the line of a record. It accepts only what {@link FastLineWriter} writes, and checks the
 * spelling while it reads. A line that differs by even a byte is left to {@link RecordCodec}, which says what is wrong
 * with it. So are valid lines that no node writes: those with an actor that is not simple ASCII (printable, without
 * escapes), or a counter of 19 digits.
 *
 * <p>Most lines have one sibling, and can be examined in place, which matters because recovery reads millions of them.
 * Only a key, value or content type that is not simple ASCII gets an array of its own. An instance reads one line after
 * another, and is used by one thread.
 */
public final class FastLine extends FastReader {
    private static final int FEW = 2;

    private int from;

    private boolean skipsValues;

    private final Span key = new Span();
    private Part[] siblings = {new Part()};
    private int siblingCount;
    /** The start and end index of each actor's name in the context. */
    private int[] actors = new int[2 * FEW];

    private long[] counters = new long[FEW];
    private int contextSize;
    /** The start of the key's attributes, which end where the checksum begins. */
    private int attributesFrom;

    /** The location of the decoded bytes of a key, value or content type: in the line, or in an array of their own. */
    public static final class Span {
        /** Null when the line has no such part. */
        private byte[] bytes;

        private int from;
        private int to;

        private Span() {}

        private void set(byte[] among, int start, int end) {
            bytes = among;
            from = start;
            to = end;
        }

        public byte[] bytes() {
            return bytes;
        }

        public int from() {
            return from;
        }

        public int to() {
            return to;
        }

        private String text() {
            return new String(bytes, from, to - from, StandardCharsets.UTF_8);
        }
    }

    /** The locations of one sibling's parts. */
    private static final class Part {
        private int actorFrom;
        private int actorTo;
        private long counter;
        private long timestamp;
        private final Span value = new Span();
        private final Span type = new Span();
        /** Equal to {@code attributesTo} if the sibling has no attributes. */
        private int attributesFrom;

        private int attributesTo;
    }

    /**
     * Decodes a line that is the canonical encoding of a record.
     *
     * @param line a line whose checksum has been verified. The record keeps the array
     * @return null for any other line
     */
    static Record recordOrNull(byte[] line) {
        FastLine reader = new FastLine();
        try {
            reader.parse(line, 0, line.length);
            return reader.toRecord(line);
        } catch (NotFast | IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Reads a line with its checksum, without a newline.
     *
     * @param bytes must not be modified while the parts of this line are in use
     * @return whether the line was read and has exactly one sibling. If not, the line may be valid or invalid, and the
     *     accessors must not be used
     */
    public boolean read(byte[] bytes, int offset, int end) {
        if (!Checksum.matches(bytes, offset, end - offset)) {
            return false;
        }
        try {
            parse(bytes, offset, end);
            return siblingCount == 1 && isOneSibling();
        } catch (NotFast e) {
            return false;
        }
    }

    /**
     * Like {@link #read}, but does not decode the value, and the accessors must not be used. It is meant for a line
     * that this node has just encoded: any bytes are a valid value, so only the checksum can reveal a damaged one.
     */
    public boolean skim(byte[] bytes, int offset, int end) {
        skipsValues = true;
        try {
            return read(bytes, offset, end);
        } finally {
            skipsValues = false;
        }
    }

    /**
     * Checks the rules of {@link VectorClock#ofSorted}, {@link Dot} and {@link Versioned#of} on the bytes. ASCII bytes
     * sort like their strings.
     */
    private boolean isOneSibling() {
        Part sibling = siblings[0];
        boolean covered = false;
        for (int i = 0; i < contextSize; i++) {
            int start = actors[2 * i];
            int stop = actors[2 * i + 1];
            if (stop == start || counters[i] < 1) {
                return false;
            }
            if (i > 0 && Arrays.compare(json, actors[2 * i - 2], actors[2 * i - 1], json, start, stop) >= 0) {
                return false;
            }
            covered |= counters[i] >= sibling.counter
                    && Arrays.equals(json, start, stop, json, sibling.actorFrom, sibling.actorTo);
        }
        return covered && sibling.counter >= 1;
    }

    private void parse(byte[] bytes, int offset, int end) {
        begin(bytes, offset, end);
        from = offset;
        require(end - offset > Checksum.SUFFIX_LENGTH);
        require(took(FastLineWriter.KEY));
        name(key);
        require(took(FastLineWriter.SIBLINGS));
        siblingCount = 0;
        if (!isNext(']')) {
            do {
                sibling();
            } while (took(','));
        }
        require(took(FastLineWriter.CONTEXT));
        contextSize = 0;
        if (!isNext('}')) {
            do {
                entry();
            } while (took(','));
        }
        require(took('}'));
        attributesFrom = at;
        skipAttributes();
        require(at == keyAttributesTo());
    }

    private void sibling() {
        if (siblingCount == siblings.length) {
            siblings = Arrays.copyOf(siblings, 2 * siblingCount);
            Arrays.setAll(siblings, i -> siblings[i] == null ? new Part() : siblings[i]);
        }
        Part part = siblings[siblingCount++];
        require(took(FastLineWriter.DOT));
        part.actorFrom = at;
        skipAscii();
        part.actorTo = at;
        require(took(FastLineWriter.COUNTER));
        part.counter = number();
        require(took(FastLineWriter.TIMESTAMP));
        part.timestamp = parsedTimestamp();
        part.value.bytes = null;
        part.type.bytes = null;
        if (!took(FastLineWriter.TOMBSTONE)) {
            value(part.value);
            if (took(FastLineWriter.TYPE)) {
                name(part.type);
            }
            require(took('"'));
        }
        part.attributesFrom = at;
        skipAttributes();
        part.attributesTo = at;
        require(took('}'));
    }

    private void value(Span value) {
        if (skipsValues) {
            require(took(FastLineWriter.VALUE) || took(FastLineWriter.BASE64));
            at = ByteScan.closingQuote(json, at, to);
        } else if (took(FastLineWriter.VALUE)) {
            require(readText(value) || wasCanonical());
        } else {
            require(took(FastLineWriter.BASE64));
            byte[] decoded = base64();
            value.set(decoded, 0, decoded.length);
            require(wasCanonical() && !Utf8.isValid(decoded));
        }
    }

    /** Reads a key or a content type. Both are short, so their spelling is checked by encoding them again. */
    private void name(Span name) {
        int start = at;
        if (!readText(name)) {
            FastJson spelled = new FastJson(at - start);
            spelled.putText(name.text());
            require(Arrays.equals(json, start, at, spelled.bytes(), 0, spelled.length()));
        }
    }

    /** Reads a string up to its closing quote, and returns whether it is simple ASCII, which needs no decoding. */
    private boolean readText(Span text) {
        int start = at;
        if (skipAscii()) {
            text.set(json, start, at);
            return true;
        }
        byte[] decoded = required(decodedOrNull(start));
        text.set(decoded, 0, decoded.length);
        return false;
    }

    private void entry() {
        if (contextSize == counters.length) {
            counters = Arrays.copyOf(counters, 2 * contextSize);
            actors = Arrays.copyOf(actors, 4 * contextSize);
        }
        require(took('"'));
        actors[2 * contextSize] = at;
        skipAscii();
        actors[2 * contextSize + 1] = at;
        require(took(FastLineWriter.ENTRY));
        counters[contextSize++] = number();
    }

    private long parsedTimestamp() {
        long millis = number();
        require(took('.'));
        int logical = 0;
        for (int i = 0; i < FastLineWriter.LOGICAL_DIGITS; i++) {
            require(at < to && json[at] >= '0' && json[at] <= '9');
            logical = 10 * logical + json[at++] - '0';
        }
        require(HybridTimestamp.isValid(millis, logical));
        return HybridTimestamp.pack(millis, logical);
    }

    private void skipAttributes() {
        if (isNext(',')) {
            at = Attributes.findEnd(json, at, keyAttributesTo());
            require(at > 0);
        }
    }

    /** The record of the line that was read last. */
    public Record toRecord() {
        try {
            return toRecord(Arrays.copyOfRange(json, from, to));
        } catch (NotFast e) {
            throw new IllegalStateException("A stored record passed validation but could not be decoded", e);
        }
    }

    private Record toRecord(byte[] kept) {
        List<Sibling> made = new ArrayList<>(siblingCount);
        for (int i = 0; i < siblingCount; i++) {
            made.add(sibling(siblings[i]));
            require(i == 0 || made.get(i - 1).compareTo(made.get(i)) > 0);
        }
        String[] names = new String[contextSize];
        for (int i = 0; i < contextSize; i++) {
            names[i] = asciiText(actors[2 * i], actors[2 * i + 1]);
        }
        VectorClock context = VectorClock.ofSorted(names, Arrays.copyOf(counters, contextSize));
        Attributes attributes = Attributes.ofFields(json, attributesFrom, keyAttributesTo());
        return new Record(key.text(), Versioned.of(context, made, attributes), kept);
    }

    private Sibling sibling(Part part) {
        Value value = part.value.bytes == null
                ? null
                : new Value(own(part.value), part.type.bytes == null ? null : part.type.text());
        return new Sibling(
                new Dot(asciiText(part.actorFrom, part.actorTo), part.counter),
                new HybridTimestamp(part.timestamp),
                value,
                Attributes.ofFields(json, part.attributesFrom, part.attributesTo));
    }

    private byte[] own(Span span) {
        return span.bytes == json ? Arrays.copyOfRange(json, span.from, span.to) : span.bytes;
    }

    /** The array that holds the line. The positions that this class returns are indexes into it. */
    public byte[] bytes() {
        return json;
    }

    /** Length of the line, without a newline. */
    public int length() {
        return to - from;
    }

    public Span key() {
        return key;
    }

    /** The start of the name of the actor that minted the sibling's dot. */
    public int actorFrom() {
        return siblings[0].actorFrom;
    }

    public int actorTo() {
        return siblings[0].actorTo;
    }

    /** The counter of the sibling's dot. */
    public long counter() {
        return siblings[0].counter;
    }

    /** The sibling's timestamp, see {@link HybridTimestamp#packed}. */
    public long timestamp() {
        return siblings[0].timestamp;
    }

    /** Whether the sibling is a tombstone, which has neither a value nor a content type. */
    public boolean isTombstone() {
        return siblings[0].value.bytes == null;
    }

    public Span value() {
        return siblings[0].value;
    }

    /** Whether the value came with a content type. */
    public boolean hasType() {
        return siblings[0].type.bytes != null;
    }

    public Span type() {
        return siblings[0].type;
    }

    /** The start of the sibling's attributes; see {@link Attributes#fields}. */
    public int siblingAttributesFrom() {
        return siblings[0].attributesFrom;
    }

    public int siblingAttributesTo() {
        return siblings[0].attributesTo;
    }

    public int keyAttributesFrom() {
        return attributesFrom;
    }

    public int keyAttributesTo() {
        return to - Checksum.SUFFIX_LENGTH;
    }

    /** Number of actors in the context. */
    public int contextSize() {
        return contextSize;
    }

    /** The start of the name of the context's actor at this index. */
    public int actorFrom(int index) {
        return actors[2 * index];
    }

    public int actorTo(int index) {
        return actors[2 * index + 1];
    }

    /** The counter of the context's actor at this index. */
    public long counter(int index) {
        return counters[index];
    }

    /** The counter of an actor in the context, or 0 if the context lacks the actor. */
    public long counterOf(byte[] actor) {
        for (int i = 0; i < contextSize; i++) {
            if (Arrays.equals(json, actors[2 * i], actors[2 * i + 1], actor, 0, actor.length)) {
                return counters[i];
            }
        }
        return 0;
    }
}
