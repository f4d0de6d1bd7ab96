import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import org.codehaus.jackson.map.ObjectMapper;
import org.codehaus.jackson.map.ObjectReader;
import org.codehaus.jackson.type.TypeReference;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;
import site.ycsb.StringByteIterator;

/**
 * YCSB's binding for every store: a record is one JSON object under the key {@code table/key}. It throws when a call fails, because
 * YCSB's workload ignores the status.
 */
final class Binding extends DB {
    static final int FIELDS = 10;

    /** The Jackson that YCSB brings, so that all stores pay the same for it. */
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final ObjectReader RECORD = JSON.reader(new TypeReference<Map<String, String>>() {});

    private final StoreClient store;

    Binding(StoreClient store) {
        this.store = store;
    }

    @Override
    public Status insert(String table, String key, Map<String, ByteIterator> values) {
        store.putJson(table + "/" + key, format(StringByteIterator.getStringMap(values)));
        return Status.OK;
    }

    @Override
    public Status read(String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
        StringByteIterator.putAllAsByteIterators(result, parse(store.getText(table + "/" + key)));
        return Status.OK;
    }

    /** An update of all fields is a plain write. One of fewer must keep the others, which takes a compare-and-set. */
    @Override
    public Status update(String table, String key, Map<String, ByteIterator> values) {
        if (values.size() == FIELDS) {
            return insert(table, key, values);
        }
        Map<String, String> changes = StringByteIterator.getStringMap(values);
        store.update(table + "/" + key, json -> {
            Map<String, String> fields = parse(json);
            fields.putAll(changes);
            return format(fields);
        });
        return Status.OK;
    }

    @Override
    public Status scan(String table, String firstKey, int count, Set<String> fields, Vector<HashMap<String, ByteIterator>> result) {
        for (String json : store.scan(table + "/", table + "/" + firstKey, count)) {
            HashMap<String, ByteIterator> row = new HashMap<>();
            StringByteIterator.putAllAsByteIterators(row, parse(json));
            result.add(row);
        }
        Round.require(result.size() == count, "a scan returned the wrong number of records");
        return Status.OK;
    }

    @Override
    public Status delete(String table, String key) {
        throw new UnsupportedOperationException("none of YCSB's core workloads deletes");
    }

    private static String format(Map<String, String> fields) {
        try {
            return JSON.writeValueAsString(fields);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, String> parse(String json) {
        try {
            Map<String, String> fields = RECORD.readValue(json);
            Round.require(fields.size() == FIELDS, "a record has the wrong number of fields");
            return fields;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
