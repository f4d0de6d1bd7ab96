package io.kvorum.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs the cases that the clients of all languages share. A step's name implies its condition here, so {@code if} is not compared. */
class AcquisitionPlanTest {
    @TestFactory
    Stream<DynamicTest> the_next_step_is_that_of_the_table() throws IOException {
        JsonObject table = new JsonObject(Files.readString(Path.of("src/clients/lock-cases.json")));
        JsonObject cases = table.getJsonObject("cases");
        return cases.fieldNames().stream()
                .filter(name -> cases.getJsonObject(name)
                        .getJsonArray("only", JsonArray.of("java"))
                        .contains("java"))
                .map(name -> dynamicTest(name, () -> run(table, cases.getJsonObject(name))));
    }

    private static void run(JsonObject table, JsonObject example) {
        JsonObject options =
                table.getJsonObject("options").copy().mergeIn(example.getJsonObject("options", new JsonObject()));
        JsonObject now = table.getJsonObject("circumstances").copy();
        NamedPlan plan = new NamedPlan(lockOptions(options), options.getBoolean("retryWrites"));
        for (Object line : example.getJsonArray("rows")) {
            if (!(line instanceof JsonArray row)) {
                now.mergeIn((JsonObject) line);
                continue;
            }
            JsonObject step = row.getJsonObject(1);
            assertThat(plan.state()).as(row.encode()).isEqualTo(row.getString(0));
            assertThat(plan.next(now.getLong("left"), now.getString("connections"), now.getBoolean("heldHere")))
                    .as(row.encode())
                    .isEqualTo(new NamedPlan.Step(
                            step.getString("do"), step.getLong("wait", 0L), step.getLong("ttl", 0L)));
            if (row.size() > 2) {
                plan.record(row.getString(2));
            }
        }
    }

    private static LockOptions lockOptions(JsonObject options) {
        return LockOptions.DEFAULT
                .renew(options.getBoolean("renew"))
                .lease(Duration.ofMillis(options.getLong("lease")))
                .margin(Duration.ofMillis(options.getLong("margin")))
                .atLeast(Duration.ofMillis(options.getLong("atLeast")))
                .readFirst(options.getBoolean("readFirst"));
    }
}
