package io.kvorum.cli.format;

import io.kvorum.cli.backupfile.BackupForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.entry.Lines;
import io.kvorum.cli.entry.TextSource;
import io.kvorum.json.fast.FastJson;
import io.kvorum.request.RequestFields;
import io.kvorum.request.ValueJson;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.ExpiryText;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.kvorum.version.Sibling;
import io.kvorum.version.Versioned;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The keys of a set-aside file, which has one record on each line as a node {@linkplain RecordCodec stores} it.
 *
 * <p>A key has several lines if the node's check was interrupted, or if files were concatenated. So the file is read in large chunks, in
 * each of which the lines of a key become one entry.
 */
public final class SetAsideItems implements Items {
    private static final int MAX_CHUNK_BYTES = 16 << 20;
    private static final int HEAD_BYTES = 64 << 10;
    private static final String BACKUP_START = "{\"" + BackupForm.MARK + "\":";

    /** Matches a stored record; in an export, siblings begin with their value instead. Any line may match, as the first may be corrupt. */
    private static final Pattern RECORD_START =
            Pattern.compile("(?md)^\\{\"key\":\"(?:[^\"\\\\]++|\\\\.)*+\",\"siblings\":\\[\\{\"dot\":\\[");

    private final Lines lines;
    private final Predicate<String> wanted;
    private final int chunkBytes;
    private final TreeMap<String, Versions> chunk = new TreeMap<>();
    private final List<String> warnings = new ArrayList<>();
    private long heldBytes;
    private boolean isChunkComplete;

    /** @param text as {@link TextSource#ownFile} returned it */
    public SetAsideItems(InputStream text, Predicate<String> wanted) {
        this(text, wanted, MAX_CHUNK_BYTES);
    }

    SetAsideItems(InputStream text, Predicate<String> wanted, int chunkBytes) {
        this.lines = new Lines(text);
        this.wanted = wanted;
        this.chunkBytes = chunkBytes;
    }

    /** Whether this is a set-aside file. Does not consume the stream. */
    public static boolean recognizes(BufferedInputStream text) throws IOException {
        // A truncated backup must fail in its own reader, which reports how far it got.
        return !TextSource.head(text, BACKUP_START.length()).equals(BACKUP_START)
                && RECORD_START.matcher(TextSource.head(text, HEAD_BYTES)).find();
    }

    @Override
    public Item next() throws IOException {
        while (!isChunkComplete) {
            byte[] line = lines.next();
            Item.Refused refused = line == null ? null : add(line);
            isChunkComplete = line == null || heldBytes >= chunkBytes;
            if (refused != null) {
                return refused;
            }
        }
        Map.Entry<String, Versions> first = chunk.pollFirstEntry();
        if (first == null) {
            return null;
        }
        if (chunk.isEmpty()) {
            heldBytes = 0;
            isChunkComplete = false;
        }
        String key = first.getKey();
        Versions versions = first.getValue();
        return new Item.Entry(
                versions.line,
                key,
                versions.current().stream().map(value -> put(key, value)).toList());
    }

    /** Returns null unless the line is corrupt. */
    private Item.Refused add(byte[] read) {
        // A file that passed through Windows or a terminal may have CRLF line endings.
        byte[] line = read.length > 0 && read[read.length - 1] == '\r' ? Arrays.copyOf(read, read.length - 1) : read;
        if (line.length == 0) {
            return null;
        }
        try {
            Record record = RecordCodec.decode(line);
            if (wanted.test(record.key()) && record.versioned().hasValue()) {
                chunk.computeIfAbsent(record.key(), key -> new Versions(lines.number()))
                        .add(record.versioned());
                heldBytes += line.length;
            }
            return null;
        } catch (MalformedRecordException e) {
            if (lines.ended()) {
                return new Item.Refused(lines.number(), "the line is corrupt or was edited: " + e.getMessage());
            }
            warnings.add("line " + lines.number() + " is incomplete and was skipped. If the node crashed while writing"
                    + " it, nothing is lost: the node checks that key again. If this is a copy, copy the file again");
            return null;
        }
    }

    private static String put(String key, Sibling value) {
        FastJson json = new FastJson(ValueJson.estimateSize(value.value()));
        json.put('{');
        json.putMember(RequestFields.KEY.name(), key);
        ValueJson.putInRequest(json, value.value(), value.value().contentType());
        if (value.expiresMillis() != Expiry.NEVER_MILLIS) {
            json.putMember(RequestFields.EXPIRES.name(), ExpiryText.moment(value.expiresMillis()));
        }
        json.put('}');
        return new String(json.toBytes(), StandardCharsets.UTF_8);
    }

    @Override
    public List<String> warnings() {
        return warnings;
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }

    /** Collects the values from all lines of one key. Merging the records would let the check's tombstone hide the set-aside value. */
    private static final class Versions {
        private final long line;
        private final List<Versioned> states = new ArrayList<>(1);

        Versions(long line) {
            this.line = line;
        }

        void add(Versioned state) {
            if (!states.contains(state)) {
                states.add(state);
            }
        }

        /** The values that no line has replaced, oldest first. */
        List<Sibling> current() {
            Map<Dot, Sibling> byDot = new HashMap<>();
            states.stream()
                    .flatMap(state -> state.values().stream())
                    .forEach(value -> byDot.merge(value.dot(), value, BinaryOperator.maxBy(Comparator.naturalOrder())));
            Sibling newest = Collections.max(byDot.values());
            return byDot.values().stream()
                    .filter(value ->
                            value.equals(newest) || states.stream().noneMatch(state -> state.hasReplaced(value.dot())))
                    .sorted()
                    .toList();
        }
    }
}
