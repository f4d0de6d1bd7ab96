package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.cli.Main;
import io.kvorum.testing.Java;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs a JVM of its own, because that of the tests has loaded everything. */
class JsonLoadingTest {
    @Test
    @Tag("medium")
    void a_node_starts_answers_and_stops_without_the_object_mapper(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("node.json"), "{\"http\": {\"host\": \"127.0.0.1\", \"port\": 0}}");
        Path output = directory.resolve("output");
        List<String> command = Java.shortLived(
                "-Xlog:class+load",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "server",
                "--stop-when-ready",
                "--conf",
                directory.resolve("node.json").toString(),
                "--data-dir",
                directory.resolve("data").toString());
        Process node = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(node.waitFor(2, TimeUnit.MINUTES)).isTrue();

            assertThat(node.exitValue()).isZero();
            assertThat(Files.readAllLines(output))
                    .anyMatch(line -> line.contains(NodeWiring.class.getName() + " "))
                    .filteredOn(line -> line.contains(ObjectMapper.class.getName() + " "))
                    .isEmpty();
        } finally {
            node.destroyForcibly().waitFor();
        }
    }
}
