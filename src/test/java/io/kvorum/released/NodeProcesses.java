package io.kvorum.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvorum.process.KvorumProcess;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.NodeApi.Answer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The nodes {@code node1}, {@code node2} and so on of one cluster, each a process that runs the jar of any build, with at
 * most three replicas. Closing it kills those that still run.
 */
final class NodeProcesses implements AutoCloseable {
    /** Where they keep their data, each under its id. */
    static final String DATA = "kv-data";

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path directory;
    private final int founders;
    private final List<Integer> ports;
    private final Map<Integer, KvorumProcess> running = new TreeMap<>();
    private final Set<Integer> left = new TreeSet<>();
    private final List<String> settings;

    /**
     * @param keys that they are to take
     * @param founders the first so many know each other from the start
     * @param others may join them
     */
    NodeProcesses(Path directory, SampleKeys keys, int founders, int others) {
        this.directory = directory;
        this.settings = new ArrayList<>(keys.settings());
        this.founders = founders;
        this.ports = FreePorts.some(founders + others);
    }

    /** Adds a setting for the nodes that start from now on. */
    void set(String setting) {
        settings.add(setting);
    }

    private static String id(int number) {
        return "node" + number;
    }

    String address(int number) {
        return "localhost:" + ports.get(number - 1);
    }

    NodeApi api(int number) {
        return NodeApi.onLoopback(ports.get(number - 1));
    }

    /** Those of the founders. */
    List<NodeApi> founders() {
        List<NodeApi> apis = new ArrayList<>();
        for (int i = 1; i <= founders; i++) {
            apis.add(api(i));
        }
        return apis;
    }

    /** Starts all founders, each with the next of these jars or, after the last one, the first again. */
    void startFounders(Path... jars) {
        for (int i = 1; i <= founders; i++) {
            launch(jars[(i - 1) % jars.length], i);
        }
        awaitSettled();
    }

    /** Starts all founders with these settings in place of those of the same name. Later starts have the usual ones again. */
    void startFoundersWith(Path jar, String... others) {
        List<String> usual = List.copyOf(settings);
        for (String other : others) {
            settings.removeIf(setting -> setting.startsWith(other.substring(0, other.indexOf('=') + 1)));
            settings.add(other);
        }
        startFounders(jar);
        settings.clear();
        settings.addAll(usual);
    }

    /** Starts a founder again, or a new node that names all founders as its peers. */
    void start(Path jar, int number) {
        launch(jar, number);
        awaitSettled();
    }

    /** Begins to start a founder, and waits for nothing. */
    void launch(Path jar, int number) {
        List<String> peers = new ArrayList<>();
        for (int i = 1; i <= founders; i++) {
            if (i != number) {
                peers.add(id(i) + "=" + address(i));
            }
        }
        run(jar, number, peers.isEmpty() ? List.of() : List.of("--peers", String.join(",", peers)));
    }

    /** Starts a node that asks a member to take it in. */
    void join(Path jar, int number, int through) {
        run(jar, number, List.of("--join", address(through)));
        awaitSettled();
    }

    /** Asks a member to let a node go, and stops that one when the others hold all that it had. */
    void leave(int number, int through) {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("id", id(number));
        Answer answer = api(through).call("POST", "/cluster/leave", body, PATIENCE);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        left.add(number);
        awaitSettled();
        stop(number);
    }

    private void run(Path jar, int number, List<String> more) {
        int copies = Math.min(founders, 3);
        int quorum = copies / 2 + 1;
        List<String> arguments = new ArrayList<>(List.of("server", "--id", id(number), "--addr"));
        arguments.addAll(List.of(":" + ports.get(number - 1), "--data-dir", DATA));
        settings.forEach(setting -> arguments.addAll(List.of("--set", setting)));
        arguments.addAll(List.of("--n", "" + copies, "--w", "" + quorum, "--r", "" + quorum));
        arguments.addAll(more);
        running.put(number, KvorumProcess.run(jar, directory, arguments));
    }

    /** Returns when the members that run are ready, reach each other and hold all their keys. */
    void awaitSettled() {
        running.forEach((number, process) -> process.awaitReady(api(number)));
        await("settled").atMost(PATIENCE).until(() -> members().allMatch(this::isSettled));
    }

    private Stream<Integer> members() {
        return running.keySet().stream().filter(number -> !left.contains(number));
    }

    private boolean isSettled(int number) {
        Set<String> reached = new TreeSet<>();
        JsonNode known =
                api(number).call("GET", "/cluster/nodes", null, PATIENCE).body();
        known.path("nodes").forEach(member -> {
            if (member.path("reachable").asBoolean()) {
                reached.add(member.path("id").asText());
            }
        });
        boolean holdsAll = api(number).health().body().path("reads").asText().equals("all");
        return holdsAll && members().allMatch(other -> reached.contains(id(other)));
    }

    /** What a node that runs has logged so far. */
    String log(int number) {
        return running.get(number).output();
    }

    /** Runs a command of any build, none of whose words has a space, to its success; yields all that it printed. */
    String command(Path jar, String words) {
        try (KvorumProcess process = KvorumProcess.run(jar, directory, List.of(words.split(" ")))) {
            assertThat(process.awaitExit()).as(process.output()).isZero();
            return process.output();
        }
    }

    /** Ends a node as an operator does. */
    void stop(int number) {
        KvorumProcess process = running.remove(number);
        process.terminate();
        assertThat(process.awaitExit()).as(process.output()).isZero();
    }

    void stopFounders() {
        for (int i = 1; i <= founders; i++) {
            stop(i);
        }
    }

    /** Ends a node as {@code kill -9} does. */
    void kill(int number) {
        running.remove(number).kill();
    }

    void killFounders() {
        for (int i = 1; i <= founders; i++) {
            kill(i);
        }
    }

    @Override
    public void close() {
        running.values().forEach(KvorumProcess::close);
    }
}
