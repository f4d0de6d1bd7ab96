package io.kvorum.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.Configs;
import io.kvorum.testing.NeedsPosix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamedFileTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void reads_what_windows_saves(String charset) throws IOException {
        Path file = Files.write(directory.resolve("f"), "\uFEFFä\r\nb".getBytes(charset));

        assertThat(NamedFile.open("f", file.toString()).read()).isEqualTo("ä\nb");
    }

    @Test
    void a_secret_in_place_of_its_path_is_not_repeated() {
        assertThatThrownBy(() -> NamedFile.secret("tls.keyFile", "hunter2").read())
                .hasMessageContaining("tls.keyFile")
                .hasMessageNotContaining("hunter2");
        assertThatThrownBy(() -> Configs.of("tls.keyFile=-----BEGIN PRIVATE KEY----- hunter2"))
                .hasMessageContaining("tls.keyFile")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    @NeedsPosix
    void the_command_in_the_warning_mends_the_file() throws Exception {
        Path file = Files.writeString(directory.resolve("it's $a key"), "s");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        NamedFile secret = NamedFile.secret("key", file.toString());
        assertThat(NamedFile.open("certificate", file.toString()).exposure()).isEmpty();
        String warning = secret.exposure().orElseThrow();

        new ProcessBuilder("sh", "-c", warning.substring(warning.indexOf("chmod")))
                .start()
                .waitFor();

        assertThat(secret.exposure()).isEmpty();
    }
}
