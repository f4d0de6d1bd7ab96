package io.kvorum.cli.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class HostNameTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir
    private Path directory;

    @Test
    void the_name_is_looked_up_only_if_the_kernel_has_no_file_for_it() throws IOException {
        Path file = directory.resolve("hostname");
        assertThat(HostName.find(file, () -> "resolved", LONG)).contains("resolved");

        Files.writeString(file, "web1\n");
        assertThat(HostName.find(file, () -> "resolved", LONG)).contains("web1");
    }

    @Test
    void a_silent_name_server_is_not_awaited() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        try {
            assertThat(HostName.find(directory.resolve("absent"), answer::get, Duration.ofMillis(1)))
                    .isEmpty();
        } finally {
            answer.complete("late");
        }
    }
}
