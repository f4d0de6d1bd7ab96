package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;

/** Named pipes that stand in for files with secrets. */
public final class Pipes {
    private Pipes() {}

    /** Creates a pipe, or skips the test on a system without pipes. */
    public static void pipeAt(Path file) throws Exception {
        assumeTrue(Program.isInstalled("mkfifo"), "No pipe can be made: there is no mkfifo");
        assertThat(Program.run("mkfifo", file.toString()).status()).isZero();
    }

    /** Writes on another thread, because the writer of a pipe waits for its reader. */
    public static void feed(Path pipe, String text) {
        Thread writer = new Thread(new FutureTask<>(() -> Files.writeString(pipe, text)));
        writer.setDaemon(true);
        writer.start();
    }
}
