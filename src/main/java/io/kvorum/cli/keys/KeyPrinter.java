package io.kvorum.cli.keys;

import com.fasterxml.jackson.databind.util.RawValue;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.cli.terminal.TextTable;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.SiblingView;
import io.kvorum.json.fast.Utf8;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Value;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Formats a key listing page by page, so that a long one need not fit in memory. */
public interface KeyPrinter {
    /** The lines for the next entries, without a trailing newline. */
    List<String> lines(List<KeyEntry> entries);

    /**
     * The lines that end the list.
     *
     * @param next the last key when there are more; else null
     * @param incomplete whether some keys had too few replicas
     */
    default List<String> end(String next, boolean incomplete) {
        return List.of();
    }

    /** Prints one key per line. */
    static KeyPrinter keys() {
        return entries ->
                entries.stream().map(entry -> KeySpelling.of(entry.key())).toList();
    }

    /** Prints one key per line, followed by a tab and its value. A prefix is printed alone. */
    static KeyPrinter values() {
        return entries -> entries.stream()
                .map(entry -> KeySpelling.of(entry.key()) + (entry.isPrefix() ? "" : "\t" + shown(entry)))
                .toList();
    }

    /** Formats an entry's values on one line. Line ends and tabs are escaped as in JSON, and binary values show only their size. */
    static String shown(KeyEntry entry) {
        return entry.siblings().stream()
                .filter(sibling -> !sibling.tombstone())
                .map(SiblingView::value)
                .map(KeyPrinter::shown)
                .collect(Collectors.joining(" | "));
    }

    private static String shown(Value value) {
        return Utf8.isValid(value.bytes())
                ? value.asText().replace("\n", "\\n").replace("\r", "\\u000d").replace("\t", "\\t")
                : "(" + value.bytes().length + " bytes)";
    }

    /** Aligned columns, which may grow from page to page. */
    final class Columns implements KeyPrinter {
        private final boolean values;

        /** Whether to tell text from JSON, which takes entries with values. */
        private final boolean types;

        private final TextTable table;

        Columns(boolean values, boolean types) {
            this.values = values;
            this.types = types;
            // The value comes last, because it may contain spaces.
            this.table = values
                    ? new TextTable("KEY", "BYTES", "TYPE", "CHANGED", "EXPIRES", "VALUE")
                    : new TextTable("KEY", "BYTES", "TYPE", "CHANGED", "EXPIRES");
        }

        @Override
        public List<String> lines(List<KeyEntry> entries) {
            for (KeyEntry entry : entries) {
                String key = KeySpelling.of(entry.key());
                Long bytes = entry.isPrefix() ? null : Long.valueOf(entry.bytes());
                if (values) {
                    table.row(
                            key,
                            bytes,
                            type(entry),
                            changed(entry),
                            entry.expires(),
                            entry.isPrefix() ? null : shown(entry));
                } else {
                    table.row(key, bytes, type(entry), changed(entry), entry.expires());
                }
            }
            return table.takeLines();
        }

        private String type(KeyEntry entry) {
            if (entry.contentType() != null) {
                return entry.contentType().replace(" ", "");
            }
            if (!types
                    || entry.siblings().size() != 1
                    || !Utf8.isValid(entry.value().bytes())) {
                return null;
            }
            return entry.value().isJson() ? "json" : "text";
        }

        private static Instant changed(KeyEntry entry) {
            return entry.timestamp() == null
                    ? null
                    : Instant.ofEpochMilli(
                            HybridTimestamp.parse(entry.timestamp()).millis());
        }
    }

    /** Prints all pages as one JSON document in the node's response format, with one entry per line. */
    final class Document implements KeyPrinter {
        private final boolean hasDelimiter;
        /** Prefixes follow all keys in the document, so they are buffered until the end. */
        private final JsonArray prefixes = new JsonArray();

        private String last;

        Document(boolean hasDelimiter) {
            this.hasDelimiter = hasDelimiter;
        }

        @Override
        public List<String> lines(List<KeyEntry> entries) {
            List<String> lines = new ArrayList<>();
            for (KeyEntry entry : entries) {
                if (entry.isPrefix()) {
                    prefixes.add(entry.key());
                } else {
                    lines.add(last == null ? "{\"keys\":[" : last + ",");
                    last = asStored(entry).encode();
                }
            }
            return lines;
        }

        /** Keeps JSON values as stored, because {@code import} accepts this output and parsing a number may lose digits. */
        public static JsonObject asStored(KeyEntry entry) {
            JsonObject answer = entry.answer();
            JsonArray siblings = answer.getJsonArray("siblings", JsonArray.of(answer));
            for (int i = 0; i < entry.siblings().size(); i++) {
                Value value = entry.siblings().get(i).value();
                if (value != null && value.isJson()) {
                    String oneLine = value.asText().replace('\n', ' ').replace('\r', ' ');
                    siblings.getJsonObject(i).put("value", new RawValue(oneLine));
                }
            }
            return answer;
        }

        @Override
        public List<String> end(String next, boolean incomplete) {
            String end = "]" + (hasDelimiter ? ",\"prefixes\":" + prefixes.encode() : "")
                    + (next == null ? "" : ",\"next\":" + Json.encode(next))
                    + (incomplete ? ",\"incomplete\":true" : "") + "}";
            return last == null ? List.of("{\"keys\":[" + end) : List.of(last, end);
        }
    }
}
