package io.kvorum.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TerminalOutputTest {
    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
    private final OutputStream terminal = new TerminalOutput(screen);

    @Test
    void control_characters_become_text_wherever_the_writes_divide_them() throws IOException {
        for (byte b : "ü🙂\t\u001b[2J\u009b\u007f\rx\0\n".getBytes(UTF_8)) {
            terminal.write(b);
        }
        assertThat(screen.toString(UTF_8)).isEqualTo("ü🙂\t\\u001b[2J\\u009b\\u007f\\u000dx\\u0000\n");
    }

    @Test
    void bytes_that_are_no_text_are_shown_by_their_numbers() throws IOException {
        terminal.write(new byte[] {(byte) 0x9b, 'a', '\r', '\n', (byte) 0xc2, 0x1b, (byte) 0xe2, (byte) 0x9b});
        terminal.flush();
        assertThat(screen.toString(UTF_8)).isEqualTo("\\x9ba\n\\xc2\\u001b\\xe2\\x9b");
    }

    @Test
    void whatever_is_written_to_standard_error_stays_text() {
        Console.of(InputStream.nullInputStream(), OutputStream.nullOutputStream(), screen, Map.of())
                .err()
                .println("\u001b]0;title\u0007");
        assertThat(screen.toString(UTF_8)).isEqualTo("\\u001b]0;title\\u0007\n");
    }

    @Test
    void a_cell_of_a_table_cannot_begin_a_row_of_its_own() {
        assertThat(new TextTable("ID", "STATE").row("a\nb\u001b", "up").takeLines())
                .containsExactly("ID          STATE", "a\\nb\\u001b  up");
    }
}
