package io.kvorum.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Java;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The test's own process locks the whole file, as releases up to 0.7.0 do. */
class DirectoryLockTest {
    @TempDir
    private Path directory;

    private Process node;

    private boolean nodeGetsDirectory() throws IOException {
        node = new ProcessBuilder(Java.shortLived(
                        "-cp",
                        System.getProperty("java.class.path"),
                        FileDiskTest.Holder.class.getName(),
                        directory.toString()))
                .start();
        return node.getInputStream().read() == 'h';
    }

    @AfterEach
    void stop() throws InterruptedException {
        node.destroyForcibly().waitFor();
    }

    @Test
    void a_node_excludes_an_older_release_and_leaves_its_pid_unlocked() throws IOException {
        assertThat(nodeGetsDirectory()).isTrue();
        try (FileChannel file = FileChannel.open(directory.resolve(FileDisk.LOCK), WRITE)) {
            assertThat(file.tryLock()).isNull();
            assertThat(file.tryLock(0, file.size(), false)).isNotNull();
        }
    }

    @Test
    void an_older_release_excludes_a_node() throws IOException {
        try (FileChannel file = FileChannel.open(directory.resolve(FileDisk.LOCK), CREATE, WRITE)) {
            assertThat(file.tryLock()).isNotNull();
            assertThat(nodeGetsDirectory()).isFalse();
            assertThat(node.errorReader(UTF_8).lines()).anyMatch(line -> line.contains("in use by another process"));
        }
    }
}
