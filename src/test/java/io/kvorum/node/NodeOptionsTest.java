package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeOptionsTest {
    @ParameterizedTest
    @CsvSource({"16, 1", "48, 28", "100, 70", "1000, 700"})
    void records_leave_the_node_room_to_work_in_a_heap_of_any_size(long heapMib, long recordMib) {
        assertThat(NodeOptions.memory(heapMib << 20).recordBytes() >> 20).isEqualTo(recordMib);
    }
}
