package io.kvorum.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.check.History;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.process.KvorumProcess;
import io.kvorum.replication.RepairMode;
import io.kvorum.testing.ClassArchive;
import io.kvorum.testing.Coverage;
import io.kvorum.testing.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Nodes on the loopback of this computer, each of any build, which can be exchanged. Closing it ends the processes. */
final class BuildsCluster implements Cluster, AutoCloseable {
    private final NemesisSettings settings;
    private final Path directory;
    private final List<Integer> ports;
    private final List<NemesisNode> nodes = new ArrayList<>();
    private final History history;
    private final Coverage coverage = new Coverage();
    private volatile boolean closing;

    /** @param directory takes data and logs */
    BuildsCluster(NemesisSettings settings, Path directory) {
        this.settings = settings;
        this.directory = directory;
        this.ports = FreePorts.some(settings.nodes());
        this.history = new History(
                settings.policy(), NemesisSettings.N, settings.repair() == RepairMode.BLOCKING ? NemesisSettings.W : 0);
        for (int number = 1; number <= settings.nodes(); number++) {
            nodes.add(new NemesisNode(
                    number,
                    address(number),
                    directory,
                    List.of(),
                    List.of(),
                    surprise -> history.broken(new Violation(Promise.NO_SURPRISE, surprise))));
        }
    }

    private String address(int number) {
        return "localhost:" + ports.get(number - 1);
    }

    /** From its next start on the node is of this build, with these flags more. */
    void exchange(NemesisNode node, Path jar, String... more) {
        List<String> java = new ArrayList<>(List.of(ClassArchive.flag(jar), "-jar", jar.toString()));
        java.addAll(arguments(node));
        java.addAll(List.of(more));
        node.runAs(java);
    }

    private List<String> arguments(NemesisNode node) {
        List<String> peers = IntStream.rangeClosed(1, settings.nodes())
                .filter(peer -> peer != node.number())
                .mapToObj(peer -> "node" + peer + "=" + address(peer))
                .toList();
        List<String> arguments = new ArrayList<>(List.of(
                "server",
                "--id=" + node.id(),
                "--addr=:" + ports.get(node.number() - 1),
                "--data-dir=" + directory.resolve("data"),
                "--peers=" + String.join(",", peers)));
        arguments.addAll(settings.flags());
        return arguments;
    }

    /** What a build says that does not start on the data of this node, which is down. */
    String refusal(NemesisNode node, Path jar) {
        try (KvorumProcess process = KvorumProcess.run(jar, directory, arguments(node))) {
            assertThat(process.awaitExit()).isEqualTo(1);
            return process.output();
        }
    }

    /** Waits until all nodes write the forms of this level. */
    void awaitLevel(int level) {
        await("level " + level).atMost(PATIENCE).until(() -> nodes.stream().allMatch(node -> node.api()
                .call("GET", "/metrics", null, PATIENCE)
                .text()
                .contains("\nkvorum_cluster_level " + level + ".0")));
    }

    /** Starts all nodes, and waits until the cluster is whole. */
    void start() {
        nodes.forEach(NemesisNode::start);
        awaitWhole();
    }

    @Override
    public NemesisSettings settings() {
        return settings;
    }

    @Override
    public List<NemesisNode> nodes() {
        return nodes;
    }

    @Override
    public History history() {
        return history;
    }

    @Override
    public Coverage coverage() {
        return coverage;
    }

    @Override
    public boolean isClosing() {
        return closing;
    }

    /** What happened so far, for people. */
    String report() {
        return String.format(Locale.ROOT, "%s: %s%n%s", settings, history.counts(), coverage);
    }

    @Override
    public void close() {
        closing = true;
        nodes.forEach(NemesisNode::close);
    }
}
