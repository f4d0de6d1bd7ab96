package io.kvorum.cluster;

import com.dynatrace.hash4j.hashing.Hashing;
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
 * A topology as one line of JSON, the same in {@code cluster.json} and on the wire:
 *
 * <pre>{"epoch":3,"members":[{"id":"node1","address":"localhost:8080","status":"member","changedAt":1}],
 * "checksum":"1c291ca3"}</pre>
 *
 * <p>Where a member has attributes, {@code "describedAt":4} follows, and then they do, as texts and sorted by name. Without any, line and
 * digest are those of the first level.
 */
final class TopologyCodec {
    private TopologyCodec() {}

    static byte[] encode(Topology topology) {
        return JsonBytes.sealed(json -> {
            json.writeNumberField("epoch", topology.epoch());
            json.writeArrayFieldStart("members");
            for (MemberEntry entry : topology.entries()) {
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
        });
    }

    static Topology decode(byte[] line) throws MalformedRecordException {
        return StrictJson.readSealed(line, "topology", json -> {
            long epoch = StrictJson.numberField(json, "epoch");
            StrictJson.field(json, "members");
            StrictJson.expect(json.nextToken(), JsonToken.START_ARRAY);
            List<MemberEntry> entries = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                entries.add(readEntry(json));
            }
            StrictJson.end(json);
            return Topology.of(epoch, entries);
        });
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
            throw new IllegalArgumentException("expected \"describedAt\", found \"" + json.currentName() + "\"");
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

    /** XXH3 over the entries, one a line, in the order given. */
    static String digest(Collection<MemberEntry> entries) {
        StringBuilder content = new StringBuilder();
        for (MemberEntry entry : entries) {
            // None of these texts holds spaces or line ends.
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
        byte[] bytes = content.toString().getBytes(StandardCharsets.UTF_8);
        return String.format(Locale.ROOT, "%016x", Hashing.xxh3_64().hashBytesToLong(bytes));
    }
}
