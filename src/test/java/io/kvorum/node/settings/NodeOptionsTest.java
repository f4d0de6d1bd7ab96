package io.kvorum.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.StorageConfig;
import io.kvorum.port.Heap;
import io.kvorum.runtime.MachineMemory;
import io.kvorum.runtime.SharedHeap;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.testing.Configs;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeOptionsTest {
    @ParameterizedTest
    @CsvSource({"100, 100, 0", "500, 460, 39", "5000, 460, 201"})
    void a_memory_limit_only_lowers_the_default(long limitMib, long onHeapMib, long offHeapMib) {
        MachineMemory machine = new MachineMemory(1 << 30, false);

        MemorySettings memory =
                NodeOptions.memory(machine.bytes() * 60 / 100, machine).limitedTo(limitMib << 20);

        assertThat(memory.recordBytes() >> 20).isEqualTo(onHeapMib);
        assertThat(memory.offHeapBytes() >> 20).isEqualTo(offHeapMib);
    }

    @Test
    void a_memory_limit_replaces_the_watch_of_the_heap_and_warns_if_it_does_not_fit() {
        KvorumConfig limited = ConfigLoader.fromJson("{\"storage\": {\"memoryBytes\": \"80Mi\"}}");

        assertThat(NodeOptions.embeddedHeap(KvorumConfig.defaults())).isSameAs(SharedHeap.OF_THIS_JVM);
        assertThat(NodeOptions.embeddedHeap(limited)).isSameAs(Heap.UNWATCHED);
        assertThat(NodeOptions.cappedLimits(limited, 200 << 20)).isEmpty();
        assertThat(NodeOptions.cappedLimits(limited, 100 << 20))
                .singleElement()
                .asString()
                .contains("storage.memoryBytes");
    }

    @ParameterizedTest
    @CsvSource({"16, 1", "48, 28", "100, 70", "1000, 700"})
    void records_leave_the_node_room_to_work_in_a_heap_of_any_size(long heapMib, long recordMib) {
        MemorySettings memory = NodeOptions.memory(heapMib << 20, MachineMemory.NONE);

        assertThat(memory.recordBytes() >> 20).isEqualTo(recordMib);
        assertThat(memory.offHeapBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "256, false, 107, 0",
        "512, false, 215, 0",
        "1024, false, 460, 201",
        "16384, false, 7372, 4213",
        "1024, true, 430, 0",
        "16384, true, 7372, 2933"
    })
    void records_off_the_heap_get_what_the_jvm_and_the_system_leave_of_the_machine(
            long machineMib, boolean holdsSystem, long onHeapMib, long offHeapMib) {
        MachineMemory machine = new MachineMemory(machineMib << 20, holdsSystem);

        MemorySettings memory = NodeOptions.memory(machine.bytes() * 60 / 100, machine);

        assertThat(memory.recordBytes() >> 20).isEqualTo(onHeapMib);
        assertThat(memory.offHeapBytes() >> 20).isEqualTo(offHeapMib);
    }

    @ParameterizedTest
    @CsvSource({
        "DISK, , 512, 308, 24",
        "DISK, , 1024, 616, 128",
        "DISK, , 32768, 19664, 5390",
        "DISK, , 1024, 300, 170",
        "DISK, , 0, 1024, 128",
        "DISK, , 0, 8192, 256",
        "DISK, 20971520, 1024, 616, 20",
        "MEMORY, 1073741824, 1024, 616, 16"
    })
    void a_table_gets_the_memory_that_is_set_or_that_fits_beside_the_whole_heap(
            EngineType engine, Long cacheBytes, long machineMib, long heapMib, long tableMib) {
        MachineMemory machine = new MachineMemory(machineMib << 20, false);

        long bytes = NodeOptions.tableBytes(
                new StorageConfig(engine, cacheBytes, List.of(), null, true, List.of()), heapMib << 20, machine);

        assertThat(bytes >> 20).isEqualTo(tableMib);
    }

    @Test
    void a_limit_above_its_cap_is_reported_unless_it_is_the_default() {
        long heap = 64 << 20;

        assertThat(NodeOptions.cappedLimits(Configs.of("limits.connections=100"), heap))
                .isEmpty();
        assertThat(NodeOptions.cappedLimits(Configs.of("limits.watchBytes=4194304", "limits.followers=10"), heap))
                .isEmpty();
        assertThat(NodeOptions.cappedLimits(Configs.of("limits.watchBytes=4194305", "limits.followers=15001"), heap))
                .satisfiesExactly(
                        warning -> assertThat(warning).contains("limits.watchBytes", "only 4194304"),
                        warning -> assertThat(warning).contains("limits.followers", "only 15000"));
    }
}
