package io.kvorum.cli;

import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.terminal.Console;
import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.node.Node;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs the usual commands against a private node, so that the JVM loads their classes. {@code bin/kvorum} builds its class archive from
 * those classes. The run ignores {@code KVORUM_} variables, so it never touches a real cluster.
 */
public final class TrainingRun {
    private static final List<String> COMMANDS = List.of(
            "put a 1 --ttl 1h",
            "put b --json {} --if-absent",
            "put b 2 --if-absent",
            "get a",
            "get a -o json",
            "get missing",
            "get a --no-such-option",
            "expire a 2h",
            "add n",
            "take n",
            "rate-limit r --rate 1 --per 1s",
            "list --long",
            "count",
            "export DIR/keys",
            "import DIR/keys",
            "backup DIR/backup",
            "restore DIR/backup --overwrite",
            "delete a",
            "delete --all --yes",
            "lock job -- true",
            "health",
            "cluster nodes",
            "cluster status",
            "version",
            "--help");

    private TrainingRun() {}

    /**
     * Runs the commands and exits, with status 0 unless the node did not start.
     *
     * @param args a directory for the node's data and the commands' files
     */
    public static void main(String[] args) {
        Main.startLightly();
        KvorumConfig config = ConfigLoader.load(
                Optional.empty(), Map.of(), Map.of("http.port", "0", "node.dataDir", args[0], "wal.fsync", "never"));
        try (CommandSession session = new CommandSession()) {
            String address = "127.0.0.1:"
                    + session.await(Node.start(session.vertx(), config, false)).port();
            COMMANDS.forEach(command -> run(command, address, args[0]));
            // The node speaks no TLS, but the attempt loads most of what a client needs for it.
            run("get a --timeout 1s", "https://" + address, args[0]);
        }
        System.exit(Exit.OK);
    }

    /** The exit status does not matter: a command that fails loads the classes that report failures. */
    private static void run(String command, String server, String directory) {
        Console console = Console.of(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                System.err,
                Map.of("KVORUM_SERVER", server));
        String[] words = Stream.of(command.split(" "))
                .map(word -> word.replace("DIR", directory))
                .toArray(String[]::new);
        Main.create(serverArgs -> Exit.USAGE).run(console, words);
    }
}
