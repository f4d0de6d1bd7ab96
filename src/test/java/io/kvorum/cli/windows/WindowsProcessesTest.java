package io.kvorum.cli.windows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WindowsProcessesTest {
    @TempDir
    private Path bin;

    private ProcessBuilder program(String... words) throws IOException {
        return WindowsProcesses.program(List.of(words), "missing;;\"" + bin + "\"");
    }

    @Test
    void a_batch_file_is_found_beside_its_unix_script_and_gets_its_arguments_as_text() throws IOException {
        Files.createFile(bin.resolve("mvn"));
        Path batch = Files.createFile(bin.resolve("mvn.cmd"));

        ProcessBuilder builder = program("mvn", "verify", "a&b", "", "5\" & more", "a b\\");

        String quoted = builder.command().get(builder.command().indexOf("/c") + 1);
        String call = quoted.substring(1, quoted.length() - 1);
        assertThat(call).endsWith(" verify \"a&b\" \"\" \"5\"\" & more\" \"a b\\\\\"");
        assertThat(WindowsArguments.split(call))
                .containsExactly(batch.toString(), "verify", "a&b", "", "5\" & more", "a b\\");
    }

    @Test
    void a_batch_file_that_is_missing_or_would_get_other_text_is_not_run() throws IOException {
        assertThatIOException().isThrownBy(() -> program("job.bat")).withMessageContaining("Cannot find job.bat");
        Files.createFile(bin.resolve("job.bat"));
        assertThatIOException().isThrownBy(() -> program("job.bat", "a\nb")).withMessageContaining("line break");
        assertThatIOException().isThrownBy(() -> program("job.bat", "%OS%")).withMessageContaining("percent sign");
    }

    @Test
    void a_program_runs_without_cmd_and_keeps_the_quotes_in_its_arguments() throws IOException {
        Files.createFile(bin.resolve("tool.cmd"));
        Path tool = Files.createFile(bin.resolve("tool.exe"));

        assertThat(program("tool", "a&b", "\"a\\\"").command())
                .containsExactly(tool.toString(), "a&b", "\\\"a\\\\\\\"");
    }

    @Test
    void a_line_reaches_cmd_as_it_was_typed() {
        ProcessBuilder builder = WindowsProcesses.shell("\"my job\" > \"a b\"", Map.of("NAME", "東京"));

        assertThat(builder.command()).endsWith("/s", "/c", "\"\"my job\" > \"a b\"\"");
        assertThat(builder.environment()).containsEntry("NAME", "東京");
    }
}
