import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import site.ycsb.ByteIterator;
import site.ycsb.RandomByteIterator;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.Measurements;
import site.ycsb.workloads.CoreWorkload;

/** One of YCSB's core workloads. YCSB chooses the operations, keys and values, by the properties of its own workload files. */
final class CoreMix {
    private static final int LONGEST_SCAN = 100;
    private static final int FIELD_BYTES = 100;

    static {
        Measurements.setProperties(new Properties());
    }

    private final Properties properties = new Properties();
    private final Binding binding;
    private final int records;
    private final CoreWorkload workload;

    CoreMix(StoreClient store, Map<String, String> properties, int records) {
        this.binding = new Binding(store);
        this.records = records;
        this.properties.putAll(Map.of(
                "recordcount", Integer.toString(records),
                // YCSB only estimates from this how many keys the inserts will add.
                "operationcount", Integer.toString(records),
                "fieldcount", Integer.toString(Binding.FIELDS),
                "fieldlength", Integer.toString(FIELD_BYTES),
                "maxscanlength", Integer.toString(LONGEST_SCAN),
                "requestdistribution", "zipfian",
                "writeallfields", "true",
                "readproportion", "0",
                "updateproportion", "0"));
        this.properties.putAll(properties);
        this.workload = newWorkload();
    }

    String table() {
        return properties.getProperty("table");
    }

    /** YCSB's load phase. Further records follow its last key, so that the binding can expect every scan to be complete. */
    Round load(int callers) {
        CoreWorkload loading = newWorkload();
        AtomicInteger following = new AtomicInteger();
        return new Round(Duration.ZERO)
                .times(callers, records, () -> loading.doInsert(binding, null))
                .times(1, LONGEST_SCAN, () -> binding.insert(table(), "z" + following.incrementAndGet(), randomRecord()));
    }

    void transact() {
        workload.doTransaction(binding, null);
    }

    private CoreWorkload newWorkload() {
        try {
            CoreWorkload created = new CoreWorkload();
            created.init(properties);
            return created;
        } catch (WorkloadException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static Map<String, ByteIterator> randomRecord() {
        Map<String, ByteIterator> fields = new HashMap<>();
        for (int i = 0; i < Binding.FIELDS; i++) {
            fields.put("field" + i, new RandomByteIterator(FIELD_BYTES));
        }
        return fields;
    }
}
