package io.kvorum.runtime;

import static io.kvorum.testing.Pipes.feed;
import static io.kvorum.testing.Pipes.pipeAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.LoggedLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileWatchTest {
    @TempDir
    Path directory;

    private final FileWatch watch = new FileWatch();
    private final AtomicReference<List<String>> taken = new AtomicReference<>();

    private static NamedFile named(Path file) {
        return NamedFile.open(file.getFileName().toString(), file.toString());
    }

    private void lookUntil(Callable<Boolean> holds) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> {
                    watch.lookInBackground();
                    return holds.call();
                });
    }

    @Test
    void a_look_that_hangs_is_reported_and_holds_up_no_other_file() throws Exception {
        Path slow = Files.writeString(directory.resolve("slow"), "first");
        Path accounts = Files.writeString(directory.resolve("accounts"), "first");
        CompletableFuture<Void> released = new CompletableFuture<>();
        watch.add(List.of(named(slow)), texts -> {
            if (!texts.contains("first")) {
                released.join();
            }
        });
        watch.add(List.of(named(accounts)), taken::set);

        try (LoggedLines log = LoggedLines.of(FileWatch.class.getName())) {
            Files.writeString(slow, "second");
            lookUntil(() -> log.all().toString().contains("Timed out reading slow"));
            assertThat(watch.stale()).isPositive();
            Files.writeString(accounts, "second");
            lookUntil(() -> taken.get().contains("second"));
        } finally {
            released.complete(null);
        }
        lookUntil(() -> watch.stale() == 0);
    }

    @Test
    void the_text_of_a_pipe_holds_until_another_is_written() throws Exception {
        Path certificate = Files.writeString(directory.resolve("certificate"), "first");
        Path key = directory.resolve("key");
        pipeAt(key);
        feed(key, "key");
        watch.add(List.of(named(certificate), named(key)), taken::set);

        Files.writeString(certificate, "second");
        watch.look();
        assertThat(taken).hasValue(List.of("second", "key"));
        assertThat(watch.stale()).isZero();

        feed(key, "next key");
        lookUntil(() -> taken.get().contains("next key"));
    }

    @Test
    void a_file_that_becomes_a_silent_pipe_is_stale() throws Exception {
        Path file = Files.writeString(directory.resolve("accounts"), "first");
        watch.add(List.of(named(file)), taken::set);
        Files.delete(file);
        pipeAt(file);

        watch.look();
        watch.look();
        assertThat(watch.stale()).isOne();

        feed(file, "second");
        lookUntil(() -> taken.get().contains("second") && watch.stale() == 0);
    }
}
