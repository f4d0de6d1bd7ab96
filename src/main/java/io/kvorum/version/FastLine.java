package io.kvorum.version;

import io.kvorum.json.ByteScan;
import io.kvorum.json.Checksum;
import io.kvorum.json.TextReader;
import io.kvorum.json.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads what {@link FastLineWriter} writes, in a fraction of the time that a JSON parser takes, and nothing else: whatever
 * looks different by a byte is left to {@link RecordCodec}, which says what is wrong with it. So are the good lines that no node
 * makes: those with an actor that is not plain ASCII, or a counter of 19 digits. The spelling is checked while reading.
 *
 * <p>A line with one sibling, as most are, can be looked at where it lies: a store that is read back consists of millions. Only a key,
 * value or type that is not plain ASCII gets an array of its own. One instance reads one line after another; used by one thread.
 */
public final class FastLine {
    private static final int LONGEST_NUMBER = 18;
    private static final int LOGICAL_DIGITS = 5;
    private static final int FEW = 2;

    private byte[] line;
    private int from;
    private int to;
    private int at;

    /** Null until a text is not plain ASCII. */
    private TextReader texts;

    private boolean skipsValues;

    private final Span key = new Span();
    private Part[] siblings = {new Part()};
    private int siblingCount;
    /** Where the name of each actor in the context begins and ends. */
    private int[] actors = new int[2 * FEW];

    private long[] counters = new long[FEW];
    private int contextSize;
    /** Those of the key; they end where the checksum begins. */
    private int attributesFrom;

    /** Where the decoded bytes of a key, value or type are: in the line, or in an array of their own. */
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

    /** Where the parts of one sibling are. */
    private static final class Part {
        private int actorFrom;
        private int actorTo;
        private long counter;
        private long timestamp;
        private final Span value = new Span();
        private final Span type = new Span();
        /** The same place for both without any. */
        private int attributesFrom;

        private int attributesTo;
    }

    /** The line is another, or not in order. Thrown and caught here, and too common to walk the stack for. */
    private static final class NotFast extends Exception {
        private static final long serialVersionUID = 1;

        private NotFast() {
            super("the record is not in the canonical format", null, false, false);
        }
    }

    /**
     * The record, when the line is the one encoding of a record.
     *
     * @param line its checksum has been verified; kept by the record
     * @return null when it is anything else
     */
    static Record recordOrNull(byte[] line) {
        FastLine plain = new FastLine();
        try {
            plain.parse(line, 0, line.length);
            return plain.toRecord(line);
        } catch (NotFast | IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Reads a line with its checksum, without a newline.
     *
     * @param bytes not to be modified as long as the parts of this line are asked for
     * @return whether it was read and has exactly one sibling; else it may be good or bad, and none of the parts counts
     */
    public boolean read(byte[] bytes, int offset, int end) {
        // Checked first: what follows stops where the checksum stands, and need not watch for the end of the bytes.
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
     * As {@link #read}, but leaves the value undecoded, and none of the parts counts. For a line that this node has just encoded: any
     * bytes are a value, so only the checksum can tell a damaged one.
     */
    public boolean skim(byte[] bytes, int offset, int end) {
        skipsValues = true;
        try {
            return read(bytes, offset, end);
        } finally {
            skipsValues = false;
        }
    }

    /** What {@link VectorClock#ofSorted}, {@link Dot} and {@link Versioned#of} demand, in bytes: plain texts sort as they do. */
    private boolean isOneSibling() {
        Part sibling = siblings[0];
        boolean covered = false;
        for (int i = 0; i < contextSize; i++) {
            int start = actors[2 * i];
            int stop = actors[2 * i + 1];
            if (stop == start || counters[i] < 1) {
                return false;
            }
            if (i > 0 && Arrays.compare(line, actors[2 * i - 2], actors[2 * i - 1], line, start, stop) >= 0) {
                return false;
            }
            covered |= counters[i] >= sibling.counter
                    && Arrays.equals(line, start, stop, line, sibling.actorFrom, sibling.actorTo);
        }
        return covered && sibling.counter >= 1;
    }

    private void parse(byte[] bytes, int offset, int end) throws NotFast {
        line = bytes;
        from = offset;
        to = end;
        at = offset;
        require(end - offset > Checksum.SUFFIX_LENGTH);
        take(FastLineWriter.KEY);
        name(key);
        take(FastLineWriter.SIBLINGS);
        siblingCount = 0;
        if (line[at] != ']') {
            sibling();
            while (line[at] == ',') {
                at++;
                sibling();
            }
        }
        take(FastLineWriter.CONTEXT);
        contextSize = 0;
        if (line[at] != '}') {
            entry();
            while (line[at] == ',') {
                at++;
                entry();
            }
        }
        take('}');
        attributesFrom = at;
        skipAttributes();
        require(at == keyAttributesTo());
    }

    private void sibling() throws NotFast {
        if (siblingCount == siblings.length) {
            siblings = Arrays.copyOf(siblings, 2 * siblingCount);
            Arrays.setAll(siblings, i -> siblings[i] == null ? new Part() : siblings[i]);
        }
        Part part = siblings[siblingCount++];
        take(FastLineWriter.DOT);
        part.actorFrom = at;
        skipPlain();
        part.actorTo = at;
        take(FastLineWriter.COUNTER);
        part.counter = number();
        take(FastLineWriter.TIMESTAMP);
        part.timestamp = parsedTimestamp();
        part.value.bytes = null;
        part.type.bytes = null;
        if (!took(FastLineWriter.TOMBSTONE)) {
            value(part.value);
            if (took(FastLineWriter.TYPE)) {
                name(part.type);
            }
            take('"');
        }
        part.attributesFrom = at;
        skipAttributes();
        part.attributesTo = at;
        take('}');
    }

    private void value(Span value) throws NotFast {
        if (skipsValues) {
            require(took(FastLineWriter.VALUE) || took(FastLineWriter.BASE64));
            at = ByteScan.closingQuote(line, at, to);
            require(at < to);
        } else if (!took(FastLineWriter.VALUE)) {
            take(FastLineWriter.BASE64);
            decoded(value, texts().base64OrNull(line, at, to));
            require(texts.wasCanonical() && !Utf8.isValid(value.bytes));
        } else if (!tookPlain(value)) {
            decoded(value, texts().textOrNull(line, at, to));
            require(texts.wasCanonical());
        }
    }

    /** A key or a type. These are spelt as {@link FastJson#putText(String)} does, and short enough to be spelt again. */
    private void name(Span name) throws NotFast {
        if (tookPlain(name)) {
            return;
        }
        int start = at;
        decoded(name, texts().textOrNull(line, at, to));
        FastJson spelt = new FastJson(at - start);
        spelt.putText(name.text());
        require(Arrays.equals(line, start, at, spelt.bytes(), 0, spelt.length()));
    }

    private boolean tookPlain(Span text) {
        int end = ByteScan.plainEnd(line, at, to);
        boolean isPlain = end < to && line[end] == '"';
        if (isPlain) {
            text.set(line, at, end);
            at = end;
        }
        return isPlain;
    }

    private TextReader texts() {
        if (texts == null) {
            texts = new TextReader();
        }
        return texts;
    }

    private void decoded(Span span, byte[] bytesOrNull) throws NotFast {
        require(bytesOrNull != null);
        span.set(bytesOrNull, 0, bytesOrNull.length);
        at = texts.end();
    }

    private void entry() throws NotFast {
        if (contextSize == counters.length) {
            counters = Arrays.copyOf(counters, 2 * contextSize);
            actors = Arrays.copyOf(actors, 4 * contextSize);
        }
        take('"');
        actors[2 * contextSize] = at;
        skipPlain();
        actors[2 * contextSize + 1] = at;
        take(FastJson.ENTRY);
        counters[contextSize++] = number();
    }

    private long parsedTimestamp() throws NotFast {
        long millis = number();
        take('.');
        int logical = 0;
        for (int i = 0; i < LOGICAL_DIGITS; i++) {
            require(isDigit(line[at]));
            logical = 10 * logical + line[at++] - '0';
        }
        require(HybridTimestamp.isValid(millis, logical));
        return HybridTimestamp.pack(millis, logical);
    }

    /** Digits without a superfluous zero. */
    private long number() throws NotFast {
        int start = at;
        long number = 0;
        while (isDigit(line[at])) {
            number = 10 * number + line[at++] - '0';
            require(at - start <= LONGEST_NUMBER);
        }
        require(at > start && (line[start] != '0' || at == start + 1));
        return number;
    }

    private static boolean isDigit(byte b) {
        return b >= '0' && b <= '9';
    }

    /** On to what ends a text. */
    private void skipPlain() throws NotFast {
        at = ByteScan.plainEnd(line, at, to);
        require(at < to);
    }

    private void skipAttributes() throws NotFast {
        if (line[at] == ',') {
            at = Attributes.end(line, at, keyAttributesTo());
            require(at > 0);
        }
    }

    private void take(char expected) throws NotFast {
        require(line[at] == expected);
        at++;
        require(at < to);
    }

    private void take(byte[] expected) throws NotFast {
        require(took(expected));
    }

    /** After it there is always another byte of the line. */
    private boolean took(byte[] expected) {
        int end = at + expected.length;
        boolean there = end < to && ByteScan.hasAt(line, at, expected);
        at = there ? end : at;
        return there;
    }

    private static void require(boolean asExpected) throws NotFast {
        if (!asExpected) {
            throw new NotFast();
        }
    }

    /** The record of the line that was read last. */
    public Record toRecord() {
        try {
            return toRecord(Arrays.copyOfRange(line, from, to));
        } catch (NotFast e) {
            throw new IllegalStateException("A stored record passed validation but could not be decoded", e);
        }
    }

    private Record toRecord(byte[] kept) throws NotFast {
        List<Sibling> made = new ArrayList<>(siblingCount);
        for (int i = 0; i < siblingCount; i++) {
            made.add(sibling(siblings[i]));
            require(i == 0 || made.get(i - 1).compareTo(made.get(i)) > 0);
        }
        String[] names = new String[contextSize];
        for (int i = 0; i < contextSize; i++) {
            names[i] = text(actors[2 * i], actors[2 * i + 1]);
        }
        VectorClock context = VectorClock.ofSorted(names, Arrays.copyOf(counters, contextSize));
        Attributes attributes = Attributes.ofFields(line, attributesFrom, keyAttributesTo());
        return new Record(key.text(), Versioned.of(context, made, attributes), kept);
    }

    private Sibling sibling(Part part) {
        Value value = part.value.bytes == null
                ? null
                : new Value(own(part.value), part.type.bytes == null ? null : part.type.text());
        return new Sibling(
                new Dot(text(part.actorFrom, part.actorTo), part.counter),
                new HybridTimestamp(part.timestamp),
                value,
                Attributes.ofFields(line, part.attributesFrom, part.attributesTo));
    }

    private byte[] own(Span span) {
        return span.bytes == line ? Arrays.copyOfRange(line, span.from, span.to) : span.bytes;
    }

    private String text(int start, int end) {
        return new String(line, start, end - start, StandardCharsets.ISO_8859_1);
    }

    /** What the line lies in; the positions below count from its beginning. */
    public byte[] bytes() {
        return line;
    }

    /** Length of the line, without a newline. */
    public int length() {
        return to - from;
    }

    public Span key() {
        return key;
    }

    /** Where the name of the actor begins that minted the sibling's dot. */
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

    /** Whether the sibling is a tombstone: then there is neither value nor type. */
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

    /** Where the sibling's attributes begin, see {@link Attributes#fields}. */
    public int siblingAttributesFrom() {
        return siblings[0].attributesFrom;
    }

    public int siblingAttributesTo() {
        return siblings[0].attributesTo;
    }

    /** Where the key's attributes begin. */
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

    /** Where the name of the context's i-th actor begins. */
    public int actorFrom(int index) {
        return actors[2 * index];
    }

    public int actorTo(int index) {
        return actors[2 * index + 1];
    }

    /** The counter of the context's i-th actor. */
    public long counter(int index) {
        return counters[index];
    }

    /** The counter of an actor in the context, 0 when it is not there. */
    public long counterOf(byte[] actor) {
        for (int i = 0; i < contextSize; i++) {
            if (Arrays.equals(line, actors[2 * i], actors[2 * i + 1], actor, 0, actor.length)) {
                return counters[i];
            }
        }
        return 0;
    }
}
