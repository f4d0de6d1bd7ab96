package io.kvorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.Question;
import io.kvorum.protocol.PeerCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The design pages describe the code as it is. */
class DesignDocumentsTest {
    private static final Path DESIGN = Path.of("src/docs/design");

    @Test
    void every_question_between_nodes_has_its_row() throws IOException {
        List<String> rows = Files.readAllLines(DESIGN.resolve("membership.md")).stream()
                .filter(line -> line.startsWith("| `") && line.contains(" /internal/"))
                .map(line -> line.substring(0, line.indexOf(" | ", line.indexOf(" | ") + 1)))
                .toList();
        List<String> expected = PeerCalls.all().stream()
                .map(call -> "| `" + call.route().method() + " " + call.route().path() + "` | "
                        + about(call.answerer().question()))
                .toList();
        assertThat(rows).hasSizeGreaterThan(10).containsAll(expected).hasSize(expected.size() + 1);
        assertThat(rows).as("for operators").contains("| `GET /internal/fetch/:key` | one key");
    }

    private static String about(Class<?> question) {
        if (question != null && Question.AboutKeys.class.isAssignableFrom(question)) {
            return "several keys";
        }
        return question != null && Question.AboutKey.class.isAssignableFrom(question) ? "one key" : "the node";
    }
}
