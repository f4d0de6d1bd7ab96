package io.kvorum.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Java;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JdkModulesTest {
    @TempDir
    private Path directory;

    private String startNode(String modules, int expectedStatus) throws Exception {
        Process process = new ProcessBuilder(Java.shortLived(
                        "--limit-modules=" + modules,
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.kvorum.cli.Main",
                        "server",
                        "--addr=:0",
                        "--data-dir=" + directory,
                        "--stop-when-ready"))
                .redirectErrorStream(true)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(printed).isEqualTo(expectedStatus);
        return printed;
    }

    @Test
    void a_node_runs_with_the_modules_that_the_manual_lists() throws Exception {
        assertThat(Path.of("src/docs/reference/jvm.md")).content(UTF_8).contains("--add-modules " + JdkModules.ALL);
        assertThat(startNode(JdkModules.ALL, 0)).contains("is ready").doesNotContain("NoClassDefFoundError");
    }

    @Test
    void a_node_names_the_module_that_it_lacks() throws Exception {
        assertThat(startNode("java.base", 1))
                .contains("needs the module jdk.management", JdkModules.ALL)
                .doesNotContain("\tat ");
    }
}
