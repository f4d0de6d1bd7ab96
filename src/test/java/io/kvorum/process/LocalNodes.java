package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvorum.testing.ClassArchive;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.NodeApi.Response;
import io.kvorum.testing.TestLoops;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes {@code node1}, {@code node2} and so on of one cluster, with up to three replicas and majority quorums. Closing it kills them.
 */
public final class LocalNodes implements AutoCloseable {
    private final Path directory;
    private final List<LocalNode> nodes;
    private final List<LocalNode> founders;

    /**
     * @param founders how many nodes know each other from the start
     * @param spares how many further nodes may be added
     * @param addresses gives the address for a node's number
     */
    public LocalNodes(Path directory, int founders, int spares, IntFunction<String> addresses) {
        this.directory = directory;
        this.nodes = IntStream.rangeClosed(1, founders + spares)
                .mapToObj(number -> new LocalNode(directory, number, addresses.apply(number)))
                .toList();
        this.founders = nodes.subList(0, founders);
        int replicas = Math.min(founders, 3);
        int quorum = replicas / 2 + 1;
        for (LocalNode node : nodes) {
            node.peers(this.founders)
                    .option("--n", replicas)
                    .option("--w", quorum)
                    .option("--r", quorum);
        }
    }

    /** Three nodes of the current build, on free ports of {@code localhost}. */
    static LocalNodes three(Path directory) {
        LocalNodes three = new LocalNodes(directory, 3, 0, number -> "localhost:" + FreePorts.allocateRange(1));
        three.nodes.forEach(node -> node.set(TestLoops.setting(node.id())));
        return three;
    }

    /** On free ports of 127.0.0.1, because releases up to 0.7.0 cannot call a name that has an IPv6 address. */
    public static LocalNodes ofAnyBuild(Path directory, int founders, int spares) {
        LocalNodes cluster =
                new LocalNodes(directory, founders, spares, number -> "127.0.0.1:" + FreePorts.allocateRange(1));
        cluster.nodes.forEach(node -> node.set("http.advertised=" + node.address()));
        return cluster;
    }

    /** Adds or replaces settings of all nodes. */
    public LocalNodes set(String... assignments) {
        nodes.forEach(node -> node.set(assignments));
        return this;
    }

    public LocalNodes use(Jvm jvm) {
        nodes.forEach(node -> node.use(jvm));
        return this;
    }

    public List<LocalNode> all() {
        return nodes;
    }

    public LocalNode node(int number) {
        return nodes.get(number - 1);
    }

    public NodeApi api(int number) {
        return node(number).api();
    }

    public List<NodeApi> founders() {
        return founders.stream().map(LocalNode::api).toList();
    }

    /** Starts the founders in parallel, with these jars in rotation, and waits until the cluster has settled. */
    public void startFounders(Path... jars) {
        // Making a class archive between two starts would let the earlier nodes found the cluster alone.
        Stream.of(jars).forEach(ClassArchive::flag);
        founders.forEach(
                node -> node.install(jars[(node.number() - 1) % jars.length]).start());
        awaitSettled();
    }

    /** Starts a founder, or a spare that names the founders as its peers, and waits until the cluster has settled. */
    public void start(Path jar, int number) {
        node(number).install(jar).start();
        awaitSettled();
    }

    /** The same for a spare that joins through a member. */
    public void join(Path jar, int number, int through) {
        node(number).joinThrough(node(through));
        start(jar, number);
    }

    /** Asks a member to remove a node, and stops that node once the others hold its keys. */
    public void leave(int number, int through) {
        LocalNode leaving = node(number);
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("id", leaving.id());
        Response answer =
                api(through).call("POST", "/cluster/leave", body, leaving.jvm().timeout());
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        leaving.awaitReady();
        // So that the wait leaves it out.
        leaving.expectExit();
        awaitSettled();
        leaving.stop();
    }

    /** Waits until the running nodes are ready and reach each other. A ready node may still consider later ones down. */
    public void awaitConnected() {
        awaitConnected(running(), "are ready", api -> true);
    }

    /** Also waits until they hold all their keys. */
    public void awaitSettled() {
        awaitConnected(
                running(),
                "hold their keys",
                api -> api.health().body().path("reads").asText().equals("all"));
    }

    /** Starts nodes of the current build in parallel, and waits until they reach each other and serve. */
    static void startServing(List<LocalNode> nodes) {
        nodes.forEach(node -> node.withLongTimeouts().start());
        awaitConnected(nodes, "serve", api -> api.getPath("/health/serving").status() == 200);
    }

    private List<LocalNode> running() {
        return nodes.stream().filter(LocalNode::shouldRun).toList();
    }

    private static void awaitConnected(List<LocalNode> nodes, String what, Predicate<NodeApi> condition) {
        nodes.forEach(LocalNode::awaitReady);
        nodes.get(0).until("and its peers reach each other and " + what, () -> nodes.stream()
                .allMatch(node -> condition.test(node.api()) && nodes.stream().allMatch(node::reaches)));
    }

    /** Runs a command of any build, split at spaces, and returns its output. It must succeed. */
    public String command(Path jar, String words) {
        try (KvorumProcess process = KvorumProcess.run(jar, directory, List.of(words.split(" ")), Map.of())) {
            process.assertExitsWith(0);
            return process.output();
        }
    }

    @Override
    public void close() {
        nodes.forEach(LocalNode::close);
    }
}
