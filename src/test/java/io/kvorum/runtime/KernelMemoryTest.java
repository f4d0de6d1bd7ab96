package io.kvorum.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KernelMemoryTest {
    @TempDir
    private Path root;

    private void write(String name, String line) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, line + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, memory.max",
        "0::/system.slice/kvorum.service, system.slice/kvorum.service/memory.max",
        "0::/system.slice/kvorum.service, system.slice/memory.max",
        "4:memory:/docker/only-the-host-has-this, memory/memory.limit_in_bytes"
    })
    void the_lowest_limit_of_the_cgroup_and_its_parents_counts(String cgroup, String file) throws IOException {
        write("proc/self/cgroup", cgroup);
        write("sys/fs/cgroup/system.slice/kvorum.service/memory.max", "4294967296");
        write("sys/fs/cgroup/" + file, "1073741824");

        assertThat(new KernelMemory(root).limitBytes()).isEqualTo(1L << 30);
    }

    @Test
    void both_versions_have_their_own_way_to_say_no_limit() throws IOException {
        write("proc/self/cgroup", "4:memory:/\n0::/");
        write("sys/fs/cgroup/memory.max", "max");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
        write("proc/meminfo", "MemTotal:        2048 kB");

        assertThat(new KernelMemory(root).limitBytes()).isEqualTo(KernelMemory.UNLIMITED);
        assertThat(new KernelMemory(root).installedBytes()).isEqualTo(2L << 20);
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, '', memory.max, memory.current, ''",
        "0::/pod/node, pod/, memory.max, memory.current, ''",
        "4:memory:/docker/only-the-host-has-this, memory/, memory.limit_in_bytes, memory.usage_in_bytes, total_"
    })
    void free_memory_is_the_least_that_a_cgroup_or_the_machine_has_left_with_its_page_cache(
            String cgroup, String path, String limit, String usage, String prefix) throws IOException {
        KernelMemory memory = new KernelMemory(root);
        String directory = "sys/fs/cgroup/" + path;
        write("proc/self/cgroup", cgroup);
        write("proc/meminfo", "MemTotal: 64 kB\nMemFree: 1 kB\nMemAvailable: 4 kB");
        write("sys/fs/cgroup/pod/node/memory.max", "5000");
        write(directory + usage, "8000");
        write(directory + "memory.stat", "shmem 4\n" + prefix + "inactive_file 200\n" + prefix + "active_file 30");
        assertThat(memory.freeBytes()).isEqualTo(4096);

        write(directory + limit, "9000");
        assertThat(memory.freeBytes()).isEqualTo(1230);

        write(directory + limit, "7000");
        assertThat(memory.freeBytes()).isZero();
    }

    @Test
    void other_systems_tell_nothing() {
        assertThat(new KernelMemory(root).freeBytes()).isEqualTo(KernelMemory.UNLIMITED);
        assertThat(new KernelMemory(root).limitBytes()).isEqualTo(KernelMemory.UNLIMITED);
        assertThat(new KernelMemory(root).installedBytes()).isEqualTo(KernelMemory.UNLIMITED);
    }
}
