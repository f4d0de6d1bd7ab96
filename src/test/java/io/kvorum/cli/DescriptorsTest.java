package io.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsPosix;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node in a process that may open few files. */
@NeedsPosix
class DescriptorsTest {
    @Test
    @Tag("long")
    void a_node_that_may_open_few_sockets_says_at_start_how_many_connections_it_takes(@TempDir Path directory)
            throws Exception {
        Process node = new ProcessBuilder(
                        "bash",
                        "-c",
                        "ulimit -n 1000 && exec \"$@\"",
                        "node",
                        Java.executable(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "server",
                        "--addr=:0",
                        "--data-dir=" + directory,
                        "--stop-when-ready")
                .redirectErrorStream(true)
                .start();
        String output = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(node.waitFor()).as(output).isZero();
        assertThat(output)
                .containsOnlyOnce("only 1000 files and sockets")
                .containsOnlyOnce("accepts at most 500 connections");
    }
}
