package io.kvorum.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.WholeSections;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import io.kvorum.version.RecordCodec;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The lines of records in log, snapshot and calls, and by what replicas tell each other that they hold the same. */
class RecordFormsTest {
    private static final String NODE1 = "node1@5f0c2a9be1d34c77";
    private static final String NODE2 = "node2@00000000000000a1";
    private static final String NODE3 = "node3@ffffffffffffffff";

    /** Each by the name that it has in the file. */
    private static final Map<String, Record> RECORDS = new LinkedHashMap<>();

    static {
        RECORDS.put("text", one("hello", Value.text("wörld 😀")));
        RECORDS.put(
                "escapes", one("a/b\n\"\\\t\0é😀\u2028\u007f/../", Value.text("{\"a\":\"\\b\"}\r\n\u001f\u007f</p>")));
        RECORDS.put("empty text", one(" ", Value.text("")));
        RECORDS.put("text with a type", one("page", new Value("<p>ü</p>".getBytes(UTF_8), "text/html; charset=utf-8")));
        RECORDS.put("bytes with a type", one("ключ", new Value(new byte[] {(byte) 0xff, 0, 7, 9}, "image/png")));
        RECORDS.put("bytes without a type", one("raw", new Value(new byte[] {(byte) 0xc0, (byte) 0x80}, null)));
        RECORDS.put("tombstone", one("gone", null));
        RECORDS.put("siblings", siblings());
    }

    private static Record one(String key, Value value) {
        return Record.of(key, Versioned.of(VectorClock.of(Map.of(NODE1, 17L)), List.of(sibling(NODE1, 17, 7, value))));
    }

    /** Of four actors, one of which has no sibling left. */
    private static Record siblings() {
        VectorClock context =
                VectorClock.of(Map.of(NODE1, 17L, NODE2, 1L << 53, NODE3, 4L, "node4@0000000000000001", 9L));
        Value bytes = new Value(new byte[] {-1, -2}, "application/octet-stream");
        return Record.of(
                "cart",
                Versioned.of(
                        context,
                        List.of(
                                sibling(NODE3, 3, 0, bytes),
                                sibling(NODE1, 12, 65_535, Value.text("[\"apple\"]")),
                                sibling(NODE2, 1L << 53, 1, null),
                                sibling(NODE1, 17, 2, Value.text("[\"pear\"]")))));
    }

    private static Sibling sibling(String actor, long counter, int tick, Value valueOrNull) {
        return new Sibling(new Dot(actor, counter), HybridTimestamp.of(1_763_846_033_123L, tick), valueOrNull);
    }

    /** What a store at the level of that release says when it holds this record alone. */
    static String described(Record record, Release release) {
        MemoryStore store = new MemoryStore();
        store.raise(release.level());
        store.merge(record);
        long[] sections = store.engine().store().digests(WholeSections.ALL);
        int section = 0;
        while (sections[section] == 0) {
            section++;
        }
        assertThat(Arrays.stream(sections).filter(digest -> digest != 0)).hasSize(1);
        return new String(store.engine().find(record.key()).line(), UTF_8)
                + "\ndigest " + store.engine().find(record.key()).digest()
                + "\nsection " + section + " " + Long.toHexString(sections[section]);
    }

    @Test
    void records_and_digests_are_those_of_the_released_build() {
        StringBuilder text = new StringBuilder();
        RECORDS.forEach((name, record) -> text.append("# ")
                .append(name)
                .append('\n')
                .append(described(record, Release.VERSION_0_1))
                .append("\n\n"));
        assertThat(text.toString()).isEqualTo(Forms.read("records.txt"));
    }

    @Test
    void lines_of_the_released_build_are_read_as_what_they_were_written_from() {
        List<Record> read = Forms.read("records.txt")
                .lines()
                .filter(line -> line.startsWith("{"))
                .map(RecordFormsTest::decoded)
                .toList();
        assertThat(read).isEqualTo(List.copyOf(RECORDS.values()));
    }

    private static Record decoded(String line) {
        try {
            return RecordCodec.decode(line.getBytes(UTF_8));
        } catch (MalformedRecordException e) {
            throw new AssertionError(line, e);
        }
    }
}
