package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Volumes over a network may take what they have no room for, and say so at the next fsync. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has strace")
@Tag("deploy")
class FullVolumeIT {
    private static final int MAY_PASS = 5;
    /** Too long to be written by the event loop, which asks for no fsync of its own. */
    private static final String LARGE = "x".repeat(100_000);

    @TempDir
    private Path directory;

    @Test
    void a_volume_that_an_fsync_finds_full_is_named_and_the_node_can_be_started_again() throws Exception {
        assumeTrue(mayTrace(), "strace is not here, or may not trace");
        try (LocalNode node = LocalNode.single(directory)) {
            node.start();
            node.awaitReady();
            assertThat(node.api().put("before", "value").status()).isEqualTo(200);
            long pid = node.process().pid();
            Path data = directory.toRealPath().resolve("kv-data/node1");
            Process strace = failFsyncsOfLog(pid, data);
            try {
                await("traced").atMost(Duration.ofSeconds(30)).until(() -> isTraced(pid));
                assertThat(node.api().put("during", LARGE).status()).isEqualTo(504);
                assertThat(node.process().awaitExit())
                        .as(node.process().output())
                        .isEqualTo(MAY_PASS);
            } finally {
                strace.destroyForcibly();
            }
            assertThat(node.process().output())
                    .contains("The disk that holds " + data + " is full")
                    .contains("Free some space")
                    .doesNotContain("may be unreliable");
            node.start();
            node.awaitReady();
            assertThat(node.api().get("before").status()).isEqualTo(200);
        }
    }

    /** A new node still writes its voters and members. If those files failed first, it would stop before the PUT. */
    private static Process failFsyncsOfLog(long pid, Path data) throws IOException {
        List<String> arguments =
                new ArrayList<>(List.of("-f", "-p", Long.toString(pid), "-e", "inject=fsync,fdatasync:error=ENOSPC"));
        try (var segments = Files.newDirectoryStream(data, "wal-*")) {
            segments.forEach(segment -> arguments.add("--trace-path=" + segment));
        }
        return strace(arguments.toArray(String[]::new));
    }

    private static boolean mayTrace() throws InterruptedException {
        try {
            Process tried = strace("true");
            return tried.waitFor(30, TimeUnit.SECONDS) && tried.exitValue() == 0;
        } catch (IOException missing) {
            return false;
        }
    }

    private static Process strace(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("strace", "-o", "/dev/null"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Whether all threads are, for any of them may be the one that writes. */
    private static boolean isTraced(long pid) throws IOException {
        try (var threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            return threads.allMatch(thread -> {
                try {
                    return Files.readAllLines(thread.resolve("status")).stream()
                            .noneMatch(line -> line.matches("TracerPid:\\s+0"));
                } catch (IOException ended) {
                    return true;
                }
            });
        }
    }
}
