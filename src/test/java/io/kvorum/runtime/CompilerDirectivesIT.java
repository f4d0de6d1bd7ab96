package io.kvorum.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Java;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The directives rely on the manifest and on internals of the JDK, and their absence would go unnoticed. */
class CompilerDirectivesIT {
    @Test
    void a_node_started_from_the_plain_jar_has_the_directives(@TempDir Path directory) throws Exception {
        Path temporary = Files.createDirectory(directory.resolve("with space"));
        List<String> command = Java.shortLived(
                "-XX:TieredStopAtLevel=4",
                "-Djava.io.tmpdir=" + temporary,
                "-jar",
                Java.kvorumJar().toString(),
                "server",
                "--addr",
                "127.0.0.1:0",
                "--data-dir",
                directory.resolve("data").toString());
        Process node = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader output = node.inputReader(UTF_8)) {
            assertThat(output.lines().anyMatch(line -> line.contains("Starting Kvorum")))
                    .isTrue();

            Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
            Process printing = new ProcessBuilder(
                            jcmd.toString(), Long.toString(node.pid()), "Compiler.directives_print")
                    .redirectErrorStream(true)
                    .start();

            assertThat(new String(printing.getInputStream().readAllBytes(), UTF_8))
                    .contains("java/util/jar/");
            assertThat(temporary).isDirectoryNotContaining("glob:**.json");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }
}
