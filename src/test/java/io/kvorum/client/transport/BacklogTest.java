package io.kvorum.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the cases that the clients of all languages share. */
class BacklogTest {
    @TestFactory
    Stream<DynamicTest> a_waiting_call_is_judged_as_in_the_table() throws IOException {
        JsonObject cases =
                new JsonObject(Files.readString(Path.of("src/clients/backlog-cases.json"))).getJsonObject("cases");
        return cases.fieldNames().stream().map(name -> dynamicTest(name, () -> run(cases.getJsonObject(name))));
    }

    private static void run(JsonObject example) {
        Backlog backlog = new Backlog();
        long now = 0;
        for (Object round : example.getJsonArray("rounds")) {
            long took = ((Number) round).longValue();
            double latencyBefore = backlog.latency();
            for (int call = 0; call < 64; call++) {
                backlog.recordServed(took, latencyBefore);
            }
            now += took;
            if (now == example.getLong("emptyAt", -1L)) {
                backlog.recordEmpty(example.getLong("sentAt"));
            } else {
                backlog.recordMove(now);
            }
        }
        if (example.getBoolean("refused", false)) {
            backlog.recordRefusal(now);
        }
        long joinedAt = example.getLong("joinedAt");

        assertThat(backlog.isTooLate(joinedAt, example.getLong("left"))).isEqualTo(example.getBoolean("tooLate"));
        assertThat(backlog.isOverload(joinedAt, now + example.getLong("pause", 0L)))
                .isEqualTo(example.getBoolean("overload"));
    }
}
