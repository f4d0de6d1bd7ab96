package io.kvorum.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.testing.NeedsPosix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsPosix
class FileReplacementTest {
    @TempDir
    private Path directory;

    @Test
    void an_unfinished_file_is_private_whatever_was_left_under_its_name() throws IOException {
        Path file = Files.writeString(directory.resolve("backup"), "old");
        Path part = Files.writeString(directory.resolve("backup.part"), "left behind");
        Files.setPosixFilePermissions(part, PosixFilePermissions.fromString("rw-rw-rw-"));
        try (FileReplacement replacement = FileReplacement.viaPart(file)) {
            replacement.stream().write('x');
            assertThat(part).hasContent("x");
            assertThat(Files.getPosixFilePermissions(part)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(part).doesNotExist();
        assertThat(file).hasContent("old");
    }

    @Test
    void the_part_of_a_command_that_ignores_locks_is_neither_committed_nor_deleted() throws IOException {
        Path file = Files.writeString(directory.resolve("backup"), "old");
        Path part = directory.resolve("backup.part");
        try (FileReplacement replacement = FileReplacement.viaPart(file)) {
            Files.delete(part);
            Files.writeString(part, "half");
            assertThatThrownBy(() -> replacement.commit("complete")).hasMessageContaining("another command");
        }
        assertThat(file).hasContent("old");
        assertThat(part).hasContent("half");
    }

    @Test
    void a_link_stays_and_the_file_behind_it_is_replaced() throws IOException {
        Path file = Files.writeString(directory.resolve("backup"), "old");
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        try (FileReplacement replacement = FileReplacement.viaPart(link)) {
            replacement.commit("new");
        }
        assertThat(link).isSymbolicLink();
        assertThat(file).hasContent("new");
    }
}
