package io.kvorum.cli.backup;

import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.bulk.BackupPages;
import io.kvorum.request.BackupPageJson;
import io.kvorum.request.KnownVersions;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A cluster in a map, whose pages are written by the code of a node. */
final class FakeBackupPages implements BackupPages {
    final NavigableMap<String, String> values = new TreeMap<>();
    Origin origin = new Origin("prod", "1");
    int pageKeys = 20;
    /** Runs when the response to a request is awaited, and may throw. */
    Consumer<Request> beforeResponse = request -> {};

    static String key(int number) {
        return "k%05d".formatted(number);
    }

    /** Adds keys whose values have about this length. */
    void fill(int keys, int length) {
        for (int i = 0; i < keys; i++) {
            values.put(key(i), (i + " ").repeat(length).substring(0, length));
        }
    }

    @Override
    public Supplier<byte[]> backupPage(Request request) {
        KnownVersions known = BackupPageJson.request(JsonObject.of("known", request.known(), "upTo", request.upTo())
                .toBuffer()
                .getBytes());
        List<ListEntry> entries = new ArrayList<>();
        String next = null;
        for (Map.Entry<String, String> held : values.tailMap(request.after() == null ? "" : request.after(), false)
                .entrySet()) {
            String key = held.getKey();
            if (known.endsBefore(key)) {
                break;
            }
            if (entries.size() == Math.min(pageKeys, request.limit())) {
                next = entries.get(entries.size() - 1).key();
                break;
            }
            if (key.startsWith(request.prefix())) {
                Record record = Versions.first(key, "node1@1", 1_000, held.getValue());
                ListEntry entry = ListEntry.of(key, record.versioned(), true);
                entries.add(entry.withVersion(
                        KnownVersions.versionOf(key, held.getValue().hashCode(), entry.values()), record));
            }
        }
        byte[] page = BackupPageJson.response(new ListAnswer(entries, next), known);
        return () -> {
            beforeResponse.accept(request);
            return page;
        };
    }

    @Override
    public Origin origin() {
        return origin;
    }
}
