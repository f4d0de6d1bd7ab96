package io.kvorum.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.cli.CliTest;
import io.kvorum.testing.Java;
import io.kvorum.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The service and the timer for systemd. */
class BackupUnitTest extends CliTest {
    private static final Path SERVICE = Path.of("deploy", "kvorum-backup.service");
    private static final Path TIMER = Path.of("deploy", "kvorum-backup.timer");

    @TempDir
    private Path directory;

    @Test
    @Tag("deploy")
    void systemd_has_nothing_to_say_about_the_units() throws Exception {
        assumeTrue(Program.isInstalled("systemd-analyze"), "The units are not checked: there is no systemd-analyze");
        Path service = Files.writeString(
                directory.resolve(SERVICE.getFileName()),
                Files.readString(SERVICE).replace("/usr/bin/java", "\"" + Java.executable() + "\""));
        Path timer = Files.copy(TIMER, directory.resolve(TIMER.getFileName()));

        Program.Result verified = Program.run("systemd-analyze", "verify", service.toString(), timer.toString());

        assertThat(verified.output()).doesNotContain("kvorum");
        assertThat(verified.status()).as(verified.output()).isZero();
    }

    @Test
    void the_command_of_the_service_makes_a_backup_and_its_metric() throws IOException {
        String command = setting("ExecStart").split("kvorum.jar ", -1)[1];
        for (String variable : List.of("BACKUP_DIR", "BACKUP_KEEP", "BACKUP_COMPRESS")) {
            command = command.replace("${" + variable + "}", setting("Environment=" + variable));
        }
        for (String state : setting("StateDirectory").split(" ", -1)) {
            Files.createDirectories(directory.resolve(state));
        }

        run(Stream.of(command.split(" +"))
                        .map(word -> word.replace("/var/lib", directory.toString()))
                        .toArray(String[]::new))
                .succeeded();

        assertThat(directory.resolve("kvorum-backup/backups")).isDirectoryContaining("glob:**.backup");
        assertThat(directory.resolve("kvorum-backup/kvorum-backup.prom")).isNotEmptyFile();
    }

    private static String setting(String name) throws IOException {
        return Files.readString(SERVICE)
                .replace("\\\n", "")
                .lines()
                .filter(line -> line.startsWith(name + "="))
                .findFirst()
                .orElseThrow()
                .substring(name.length() + 1);
    }
}
