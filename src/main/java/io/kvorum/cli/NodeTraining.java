package io.kvorum.cli;

import io.kvorum.cli.server.Logging;
import io.kvorum.cli.server.NodeLauncher;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.warmup.ClassArchiver;
import io.kvorum.cli.warmup.ClusterTraining;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.SocketTransport;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.VertxShutdown;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The training run for a node's class archive: a start and a restart of {@code server}, and calls between nodes. The run ignores
 * {@code KVORUM_} variables, so it never touches a real cluster.
 */
public final class NodeTraining {
    /** Only an AOT cache keeps what the JVM learns from repetitions. Many more would make a new node optimize more methods at once,
     * which takes the processors from its first calls. */
    private static final int ROUNDS = ClassArchiver.hasAotCache() ? 120 : 2;

    private static final Duration LIMIT = Duration.ofSeconds(45);
    private static final long TIMEOUT_MINUTES = 5;

    private NodeTraining() {}

    /**
     * Runs the training and exits, with status 0 if every call succeeded.
     *
     * @param args an empty directory for the nodes' data
     */
    public static void main(String[] args) {
        ServerLogConfigurator.expectServer();
        try {
            startAndStop(args[0]);
            startAndStop(args[0]);
            call(Path.of(args[0], "cluster"));
        } catch (IOException | TimeoutException | RuntimeException e) {
            e.printStackTrace();
            System.exit(Exit.ERROR);
        }
        System.exit(Exit.OK);
    }

    private static void startAndStop(String directory) {
        Console console = Console.of(InputStream.nullInputStream(), System.out, System.err, Map.of());
        int status = Main.create(new NodeLauncher(console.outWriter(), console.err()))
                .run(console, "server", "--stop-when-ready", "--addr", "127.0.0.1:0", "--data-dir", directory);
        if (status != Exit.OK) {
            System.exit(status);
        }
    }

    private static void call(Path directory) throws IOException, TimeoutException {
        Logging.configure(KvorumConfig.defaults().log());
        Logging.mute();
        Vertx vertx = NodeLauncher.newVertx(SocketTransport.AUTO, 1);
        new ClusterTraining(vertx, Files.createDirectory(directory))
                .run(ROUNDS, LIMIT)
                .await(TIMEOUT_MINUTES, TimeUnit.MINUTES);
        VertxShutdown.close(vertx);
    }
}
