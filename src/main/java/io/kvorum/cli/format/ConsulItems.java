package io.kvorum.cli.format;

import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.entry.RawJson.NotReadable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What {@code consul kv export} prints: an array of objects, each with its key as text and its value in base64. */
final class ConsulItems extends RecordItems {
    static final Set<String> MEMBERS = Set.of("key", "flags", "value", "namespace", "partition");

    /** Partition and namespace of the first key. */
    private String scope;

    private long flagged;

    ConsulItems(InputStream in) throws IOException {
        super(in);
    }

    @Override
    Item entry(long line, String json) {
        String key = null;
        try {
            Map<String, String> members = RawJson.members(json);
            key = EntryForm.key(members);
            check(members);
            String put = EntryForm.putOfBase64(key, members.get("value"));
            flagged += members.getOrDefault("flags", "0").equals("0") ? 0 : 1;
            return new Item.Entry(line, key, List.of(put));
        } catch (NotReadable e) {
            return new Item.Refused(line, key, e.getMessage());
        }
    }

    private void check(Map<String, String> members) throws NotReadable {
        for (String name : members.keySet()) {
            if (!MEMBERS.contains(name)) {
                throw EntryForm.unknown(name);
            }
        }
        if (!members.containsKey("value")) {
            throw new NotReadable("missing field \"value\"");
        }
        String own =
                members.getOrDefault("partition", "\"default\"") + members.getOrDefault("namespace", "\"default\"");
        if (scope == null) {
            scope = own;
        } else if (!scope.equals(own)) {
            throw new NotReadable(
                    "cannot import several Consul namespaces or partitions at once. Use a separate file for each");
        }
    }

    @Override
    public List<String> warnings() {
        return flagged == 0
                ? List.of()
                : List.of("dropped the Consul flags of " + flagged + (flagged == 1 ? " key" : " keys")
                        + ", because Kvorum does not support flags");
    }
}
