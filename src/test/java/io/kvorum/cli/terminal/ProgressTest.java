package io.kvorum.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.ManualClock;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Console console =
            Console.of(InputStream.nullInputStream(), OutputStream.nullOutputStream(), err, Map.of());
    private final ManualClock clock = new ManualClock();

    private String told() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void the_bar_tells_keys_rate_and_time_left() {
        assertThat(Progress.bar(12_345, 0.25, 2))
                .isEqualTo("[=====>              ] 25%  12,345 keys  6,173/s  0:06 left");
        assertThat(Progress.bar(100, 1, 100)).isEqualTo("[====================] 100%  100 keys  1/s  0:00 left");
        assertThat(Progress.bar(100, Double.NaN, 10)).isEqualTo("100 keys  10/s");
    }

    @Test
    void without_a_terminal_nothing_is_drawn() {
        try (Progress progress = new Progress(console, keys -> 0.5, "Go on", clock)) {
            clock.advanceMillis(5_000);
            progress.moved(10);
            progress.done();
        }
        assertThat(told()).isEmpty();
    }

    @Test
    void a_bar_in_a_terminal_makes_room_for_what_is_told_and_goes_at_the_end() {
        try (Progress progress = new Progress(console.watching(false), keys -> 0.5, "Go on", clock)) {
            progress.moved(1);
            assertThat(told()).isEmpty();
            clock.advanceMillis(1_000);
            progress.moved(10);
            assertThat(told()).endsWith("10 keys  10/s  0:01 left");
            progress.refused(3, "bad");
            progress.done();
        }
        assertThat(told()).matches("\r.{52}\r {52}\rkvorum: line 3: bad\n");
    }

    @Test
    void neighbours_with_the_same_fault_take_one_line() {
        try (Progress progress = new Progress(console, keys -> 0.5, "Go on", clock)) {
            progress.refused(3, "bad");
            progress.refused(4, "bad");
            progress.refused(5, "bad");
            progress.refused(7, "bad");
            progress.refused(8, "worse \u001b[2J");
            progress.moved(10);
        }
        assertThat(told().lines())
                .containsExactly(
                        "kvorum: lines 3 to 5: bad",
                        "kvorum: line 7: bad",
                        "kvorum: line 8: worse \\u001b[2J",
                        "kvorum: stopped after 10 keys. Go on");
    }
}
