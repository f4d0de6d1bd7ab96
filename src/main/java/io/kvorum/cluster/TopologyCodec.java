package io.kvorum.cluster;

import com.dynatrace.hash4j.hashing.Hashing;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.cluster.MemberEntry.Status;
import io.kvorum.json.JsonBytes;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.StrictJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The encoding of a topology as one line of JSON, which is the same in {@code cluster.json} and on the wire:
 * <pre>{"epoch":3,"members":[{"id":"node1","address":"localhost:8080","status":"member","changedAt":1}],
 * "checksum":"1c291ca3"}</pre>
 *
 * <p>The entry of a member with attributes continues with {@code "describedAt":4}, and then with the attributes as
 * strings, sorted by name. If no member has attributes, the line and the digest are the same as at the first level.
 *
 * <p>After a move, the members are followed by {@code "joining"} (entries of the same form), {@code "layout"} (see
 * {@link LayoutCodec}) and {@code "settledAt"}, unless all three are empty.
 */
final class TopologyCodec {
    private TopologyCodec() {}

    static byte[] encode(Topology topology) {
        return JsonBytes.sealed(json -> {
            json.writeNumberField("epoch", topology.epoch());
            TopologyContent content = topology.content();
            write(json, "members", content.entries().values());
            if (content.tellsOfMoves()) {
                write(json, "joining", content.applicants().values());
                json.writeStringField("layout", content.layout().toString());
                json.writeNumberField("settledAt", content.settledAt());
            }
        });
    }

    private static void write(JsonGenerator json, String name, Collection<MemberEntry> entries) throws IOException {
        json.writeArrayFieldStart(name);
        for (MemberEntry entry : entries) {
            json.writeStartObject();
            json.writeStringField("id", entry.id());
            json.writeStringField("address", entry.member().address());
            json.writeStringField("status", entry.status().wireName());
            json.writeNumberField("changedAt", entry.changedAt());
            if (entry.describedAt() > 0) {
                json.writeNumberField("describedAt", entry.describedAt());
            }
            for (var attribute : entry.attributes().entrySet()) {
                json.writeStringField(attribute.getKey(), attribute.getValue());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    static Topology decode(byte[] line) throws MalformedRecordException {
        return StrictJson.readSealed(line, "member list", json -> {
            long epoch = StrictJson.numberField(json, "epoch");
            StrictJson.field(json, "members");
            List<MemberEntry> entries = readEntries(json);
            json.nextToken();
            if (!"joining".equals(json.currentName())) {
                StrictJson.endHere(json);
                return Topology.of(epoch, entries);
            }
            List<MemberEntry> applicants = readEntries(json);
            ElectedLayout layout = ElectedLayout.parse(StrictJson.textField(json, "layout"));
            long settledAt = StrictJson.numberField(json, "settledAt");
            StrictJson.end(json);
            return Topology.of(epoch, entries, applicants, layout, settledAt);
        });
    }

    private static List<MemberEntry> readEntries(JsonParser json) throws IOException {
        StrictJson.expect(json.nextToken(), JsonToken.START_ARRAY);
        List<MemberEntry> entries = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            entries.add(readEntry(json));
        }
        return entries;
    }

    private static MemberEntry readEntry(JsonParser json) throws IOException {
        StrictJson.expect(json.currentToken(), JsonToken.START_OBJECT);
        Member member = new Member(StrictJson.textField(json, "id"), StrictJson.textField(json, "address"));
        Status status = Status.fromWireName(StrictJson.textField(json, "status"));
        long changedAt = StrictJson.numberField(json, "changedAt");
        if (json.nextToken() == JsonToken.END_OBJECT) {
            return new MemberEntry(member, status, changedAt);
        }
        if (!json.currentName().equals("describedAt")) {
            throw new IllegalArgumentException("expected \"describedAt\", got \"" + json.currentName() + "\"");
        }
        StrictJson.expect(json.nextToken(), JsonToken.VALUE_NUMBER_INT);
        long describedAt = json.getLongValue();
        SortedMap<String, String> attributes = new TreeMap<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            StrictJson.expect(json.nextToken(), JsonToken.VALUE_STRING);
            attributes.put(name, json.getText());
        }
        StrictJson.expect(json.currentToken(), JsonToken.END_OBJECT);
        return new MemberEntry(member, status, changedAt, describedAt, attributes);
    }

    /** The XXH3 hash of the content, rendered as text with one entry per line in id order. */
    static String digest(TopologyContent topologyContent) {
        StringBuilder content = new StringBuilder();
        append(content, topologyContent.entries().values());
        if (topologyContent.tellsOfMoves()) {
            content.append(topologyContent.layout())
                    .append(' ')
                    .append(topologyContent.settledAt())
                    .append('\n');
            append(content, topologyContent.applicants().values());
        }
        byte[] bytes = content.toString().getBytes(StandardCharsets.UTF_8);
        return String.format(Locale.ROOT, "%016x", Hashing.xxh3_64().hashBytesToLong(bytes));
    }

    private static void append(StringBuilder content, Collection<MemberEntry> entries) {
        for (MemberEntry entry : entries) {
            // The separators are unambiguous, because none of these strings contains a space or a newline.
            content.append(entry.id())
                    .append(' ')
                    .append(entry.member().address())
                    .append(' ')
                    .append(entry.status().wireName())
                    .append(' ')
                    .append(entry.changedAt());
            if (entry.describedAt() > 0) {
                content.append(' ').append(entry.describedAt());
            }
            entry.attributes()
                    .forEach((name, text) ->
                            content.append(' ').append(name).append('=').append(text));
            content.append('\n');
        }
    }
}
