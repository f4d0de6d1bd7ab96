package io.kvorum.sim.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Golden tests of the protocols: runs each scenario file, and compares its output with the file. See {@link ScenarioPlayer} for the format.
 */
@Tag("long")
class ProtocolScenarioTest {
    private static final Path DIRECTORY = Path.of("src/test/resources/scenarios/protocols");

    static List<Path> scenarios() throws IOException {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void nodes_send_the_messages_that_the_scenario_shows(Path scenario) throws IOException {
        String played = ScenarioPlayer.play(Files.readAllLines(scenario));
        if (Boolean.getBoolean("kvorum.docs.write")) {
            Files.writeString(scenario, played);
        }

        assertThat(played)
                .as("%s; if the change is intended, rewrite it with -Dkvorum.docs.write=true", scenario)
                .isEqualTo(Files.readString(scenario));
    }
}
