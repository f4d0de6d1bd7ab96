package io.kvorum.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.ManualClock;
import io.vertx.core.json.JsonObject;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AuditTest {
    @Test
    void nobodys_text_ends_a_line_or_becomes_a_member() {
        String text = "a\",\"by\":\"root\r\n{}" + (char) 0x1b + (char) 0x2028 + (char) 0x202e;
        try (LoggedLines trail = LoggedLines.of(Audit.LOGGER)) {
            Audit.event("leave", "member", text, "by", null);

            String line = trail.all().get(0).substring("INFO ".length());
            assertThat(line).matches("[ -~]*");
            assertThat(new JsonObject(line)).isEqualTo(JsonObject.of("event", "leave", "member", text));
        }
    }

    @Test
    void refusals_are_limited_for_each_source_and_for_all_and_the_rest_is_counted() {
        ManualClock clock = new ManualClock();
        Audit audit = new Audit(clock);
        try (LoggedLines trail = LoggedLines.of(Audit.LOGGER)) {
            IntStream.range(0, 500).forEach(again -> audit.refused("loud"));
            assertThat(trail.all()).hasSize(Audit.MAX_OF_A_SOURCE);
            IntStream.range(0, 500).forEach(source -> audit.refused("one of " + source));
            assertThat(trail.all()).hasSize(Audit.MAX_REFUSALS);

            clock.advanceMillis(60_000);
            audit.refused("loud");

            assertThat(trail.all())
                    .endsWith(
                            "INFO {\"event\":\"refusals_left_out\",\"count\":900}",
                            "INFO {\"event\":\"refused\",\"from\":\"loud\"}");
        }
    }
}
