package io.kvorum.cli.format;

import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.entry.RawJson.NotReadable;
import io.kvorum.json.fast.Utf8;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * Reads the output of {@code etcdctl get -w json}, which has keys and values in base64. It omits empty values, and with {@code --keys-only}
 * all values. Keys without a value are therefore held back until another key shows that the file has values.
 */
final class EtcdItems extends PageItems {
    static final String ARRAY = "kvs";

    private static final int MAX_HELD = 10_000;

    private final Queue<Item> held = new ArrayDeque<>();
    private boolean hasValues;
    private long leased;

    EtcdItems(InputStream in, ImportOptions options) throws IOException {
        super(in, ARRAY, options.partial());
        this.hasValues = options.emptyValues();
    }

    @Override
    Item read() throws IOException {
        while (!hasValues) {
            Item item = super.read();
            if (item == null && held.isEmpty()) {
                return null;
            }
            if (item == null || held.size() == MAX_HELD) {
                throw new IOException(
                        "the file has keys but no values. If it came from \"etcdctl get --keys-only\", export again"
                                + " without that flag. To store empty values, use --empty-values");
            }
            held.add(item);
        }
        return held.isEmpty() ? super.read() : held.poll();
    }

    @Override
    Item entry(long line, String json) {
        String key = null;
        try {
            Map<String, String> members = RawJson.members(json);
            hasValues |= members.containsKey("value");
            // If decoding fails, the error shows the key as it appears in the file.
            key = EntryForm.key(members);
            String decoded = Utf8.decodeOrNull(EntryForm.decoded("key", members.get("key")));
            if (decoded == null) {
                throw new NotReadable("the base64 key does not decode to valid UTF-8");
            }
            key = decoded;
            String put = EntryForm.putOfBase64(key, members.get("value"));
            leased += members.getOrDefault("lease", "0").matches("\"?0\"?") ? 0 : 1;
            return new Item.Entry(line, key, List.of(put));
        } catch (NotReadable e) {
            return new Item.Refused(line, key, e.getMessage());
        }
    }

    @Override
    public List<String> warnings() {
        return leased == 0
                ? List.of()
                : List.of(leased + (leased == 1 ? " key with an etcd lease" : " keys with etcd leases")
                        + " will not expire in Kvorum, because the export does not include lease expiry times");
    }
}
