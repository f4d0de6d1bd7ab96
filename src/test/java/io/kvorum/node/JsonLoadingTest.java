package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.Main;
import io.kvorum.testing.Java;
import io.vertx.core.json.jackson.DatabindCodec;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs a JVM of its own, because that of the tests has loaded everything. */
class JsonLoadingTest {
    @Test
    void a_node_has_loaded_the_json_mapper_when_it_says_that_it_is_ready(@TempDir Path directory) throws Exception {
        List<String> command = Java.shortLived(
                "-Xlog:class+load",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "server",
                "--addr",
                "127.0.0.1:0",
                "--data-dir",
                directory.toString());
        Process node = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader output = node.inputReader(StandardCharsets.UTF_8)) {
            String loaded = DatabindCodec.class.getName() + " ";
            String ready = " is ready at ";

            assertThat(output.lines()
                            .filter(line -> line.contains(loaded) || line.contains(ready))
                            .findFirst())
                    .hasValueSatisfying(first -> assertThat(first).contains(loaded));
        } finally {
            node.destroyForcibly().waitFor();
        }
    }
}
