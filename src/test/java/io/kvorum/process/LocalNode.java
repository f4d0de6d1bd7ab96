package io.kvorum.process;

import static org.awaitility.Awaitility.await;

import io.kvorum.testing.FreePorts;
import io.kvorum.testing.Java;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.TestLoops;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A node with an address and a data directory of its own, that can be started again and again as one process after another. */
final class LocalNode implements AutoCloseable {
    /** On a busy machine the first calls between new JVMs take longer than the default deadlines. */
    private static final Map<String, String> PATIENT =
            Map.of("quorum.timeoutMs", "15000", "quorum.peerTimeoutMs", "10000");

    private final Path directory;
    private final NodeApi api;
    private final List<String> arguments;
    private KvorumProcess process;

    private LocalNode(Path directory, int port, List<String> arguments) {
        this.directory = directory;
        this.api = NodeApi.onLoopback(port);
        this.arguments = new ArrayList<>(arguments);
    }

    static LocalNode single(Path directory) {
        int port = FreePorts.some(1).get(0);
        return new LocalNode(directory, port, serverArguments("node1", port));
    }

    /** A further node, which asks this one to take it in. */
    LocalNode joiner(String id) {
        int port = FreePorts.some(1).get(0);
        LocalNode joiner = new LocalNode(directory, port, serverArguments(id, port));
        joiner.arguments.addAll(List.of("--join", api.base().getAuthority()));
        return joiner;
    }

    /** Three nodes with one data directory, N=3, W=2, R=2. */
    static List<LocalNode> three(Path directory) {
        List<Integer> ports = FreePorts.some(3);
        List<LocalNode> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            List<String> peers = new ArrayList<>();
            for (int j = 0; j < 3; j++) {
                if (j != i) {
                    peers.add("node" + (j + 1) + "=localhost:" + ports.get(j));
                }
            }
            List<String> arguments = new ArrayList<>(serverArguments("node" + (i + 1), ports.get(i)));
            arguments.addAll(List.of("--peers", String.join(",", peers), "--n", "3", "--w", "2", "--r", "2"));
            nodes.add(new LocalNode(directory, ports.get(i), arguments));
        }
        return nodes;
    }

    private static List<String> serverArguments(String id, int port) {
        return List.of(
                "server", "--id", id, "--addr", ":" + port, "--data-dir", "kv-data", "--set", TestLoops.setting(id));
    }

    /** From its next start on. */
    void keepRecordsOnDisk() {
        arguments.addAll(List.of("--set", "storage.engine=disk"));
    }

    void start() {
        process = KvorumProcess.run(directory, arguments);
    }

    /** With further settings, by their paths. */
    void start(Map<String, String> settings) {
        List<String> all = new ArrayList<>(arguments);
        settings.forEach((path, value) -> all.addAll(List.of("--set", path + "=" + value)));
        process = KvorumProcess.run(directory, all);
    }

    /** By {@code java -jar} with these flags, and without a class archive. */
    void startJvm(String... flags) {
        List<String> program = new ArrayList<>(List.of(flags));
        program.addAll(List.of("-jar", Java.kvorumJar().toString()));
        program.addAll(arguments);
        PATIENT.forEach((path, value) -> program.addAll(List.of("--set", path + "=" + value)));
        process = KvorumProcess.start(directory, program, Map.of());
    }

    void awaitReady() {
        process.awaitReady(api);
    }

    /** Returns once the nodes reach each other. A node that is ready may still take those for down that started after it. */
    static void startAll(List<LocalNode> nodes) {
        nodes.forEach(node -> node.start(PATIENT));
        nodes.forEach(LocalNode::awaitReady);
        await("all nodes serve and reach each other")
                .atMost(Duration.ofMinutes(1))
                .until(() -> nodes.stream()
                        .map(LocalNode::api)
                        .allMatch(api -> api.ask("/health/serving").status() == 200 && api.reaches(nodes.size())));
    }

    NodeApi api() {
        return api;
    }

    /** Whether a new connection is taken; connections that were made before may live on. */
    boolean acceptsConnections() {
        try (Socket socket = new Socket(api.base().getHost(), api.base().getPort())) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    KvorumProcess process() {
        return process;
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
