package io.kvorum.storage.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Versions;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Record;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Golden: nodes compare these hashes with one another, so that all builds must find the same. */
class StoredHashesTest {
    private final Packer packer = new Packer();

    @Test
    void the_digest_of_a_text_stays_what_it_is() {
        assertThat(packer.digest(one(Value.text("world")))).hasToString("3783066a86c917ff80052af1dce15d99");
    }

    @Test
    void the_digest_of_bytes_with_a_type_stays_what_it_is() {
        assertThat(packer.digest(one(new Value(bytes(1000), "image/png"))))
                .hasToString("875423e1c048103d637f533fce6c8d80");
    }

    @Test
    void the_digest_of_siblings_and_a_tombstone_stays_what_it_is() {
        assertThat(packer.digest(siblings())).hasToString("50092879ae52b03a2ae4f0c4dccbace8");
    }

    /** XXH3 treats short, middling and long input each in its own way. */
    @Test
    void the_digests_of_values_of_any_length_stay_what_they_are() {
        long all = 0;
        for (int length = 0; length <= 1100; length++) {
            all = 31 * all + packer.digest(one(new Value(bytes(length), null))).hashCode();
        }
        assertThat(all).isEqualTo(-7201072110640266876L);
    }

    @Test
    void the_hash_of_the_dots_stays_what_it_is() {
        assertThat(packer.hashOfDots(one(Value.text("world")))).isEqualTo(-4344794064948859448L);
        assertThat(packer.hashOfDots(siblings())).isEqualTo(3404263713746605163L);
    }

    @Test
    void the_hashes_of_attributes_stay_what_they_are() {
        Record record =
                Versions.withUnknownAttributes(Versions.first("hello", "node1@0123456789abcdef", 7, "world"), "7");
        Packed packed = packer.pack("hello".getBytes(StandardCharsets.UTF_8), record);
        assertThat(packer.digest(packed)).hasToString("e1e3da5dc7633cad32688830fee1ff12");
        assertThat(packer.hashOfDots(packed)).isEqualTo(8307038388859585744L);
    }

    /** Attributes take memory only where there are some. */
    @Test
    void records_take_no_more_memory_than_they_did() {
        assertThat(one(Value.text("world")).length()).isEqualTo(30);
        assertThat(one(new Value(bytes(5), "image/png")).length()).isEqualTo(40);
        assertThat(siblings().length()).isEqualTo(59);
    }

    private Packed one(Value value) {
        Sibling sibling = new Sibling(new Dot("node1@0123456789abcdef", 7), new HybridTimestamp(1L << 50), value);
        return pack(Map.of("node1@0123456789abcdef", 7L), List.of(sibling));
    }

    private Packed siblings() {
        return pack(
                Map.of("node1@a1", 7L, "node2@b2", 1L << 40, "node3@c3", 300L),
                List.of(
                        new Sibling(new Dot("node1@a1", 6), new HybridTimestamp(1L << 49), Value.text("ключ")),
                        new Sibling(new Dot("node2@b2", 1L << 40), new HybridTimestamp(1L << 50), null)));
    }

    private Packed pack(Map<String, Long> context, List<Sibling> siblings) {
        Record record = Record.of("hello", Versioned.of(VectorClock.of(context), siblings));
        return packer.pack("hello".getBytes(StandardCharsets.UTF_8), record);
    }

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (31 * i + (i >> 3));
        }
        return bytes;
    }
}
