package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PublicApiTest {
    /** What it takes to embed a node, and to hear that Vert.x begins to close, for which Vert.x has no public way. */
    private static final List<String> BEYOND_THE_CLIENT = List.of(
            "import io.kvorum.config.DeploymentConfig;",
            "import io.kvorum.config.KvorumConfig;",
            "import io.kvorum.embed.EmbeddedKvorum;",
            "import io.kvorum.runtime.VertxMeterRegistry;",
            "import io.micrometer.core.instrument.MeterRegistry;",
            "import io.kvorum.runtime.VertxContexts;");

    @Test
    void the_manager_uses_only_the_public_classes_of_kvorum_and_vertx() throws IOException {
        List<String> imports = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src/main/java/io/kvorum/vertx/cluster"))) {
            for (Path file : files.toList()) {
                Files.readAllLines(file).stream()
                        .filter(line -> line.startsWith("import io."))
                        .forEach(imports::add);
            }
        }

        assertThat(imports)
                .isNotEmpty()
                .allMatch(
                        line -> BEYOND_THE_CLIENT.contains(line)
                                || line.matches(
                                        "import io\\.(kvorum\\.((client|recipe|vertx\\.cluster)\\.[A-Z]|version\\.Value;)|vertx\\.core\\.).*"))
                .noneMatch(line -> line.contains(".impl.") || line.contains(".internal."));
    }
}
