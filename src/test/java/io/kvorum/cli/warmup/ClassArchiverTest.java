package io.kvorum.cli.warmup;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClassArchiverTest {
    /** Wraps the training's JVM, so that an attempt to start it fails with this name. */
    private static final String MISSING_PROGRAM = "missing-program";

    @TempDir
    private Path directory;

    @Test
    void training_does_not_start_without_free_memory() {
        assertThatIOException()
                .isThrownBy(() -> update(700L << 20))
                .withMessage("training needs 1024 MiB of free memory, but only 700 MiB are free");
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 30, Long.MAX_VALUE})
    void training_starts_if_enough_is_free_or_the_system_does_not_tell(long freeBytes) {
        assertThatIOException().isThrownBy(() -> update(freeBytes)).withMessageContaining(MISSING_PROGRAM);
    }

    private void update(long freeBytes) throws IOException, InterruptedException {
        List<String> prefix = List.of(directory.resolve(MISSING_PROGRAM).toString());
        new ClassArchiver(directory.resolve("kvorum.jsa"), prefix).update(() -> freeBytes);
    }
}
