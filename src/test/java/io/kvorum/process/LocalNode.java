package io.kvorum.process;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.TestLoops;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.condition.OS;

/**
 * A node that runs as a process, and keeps its address and data across restarts. Changes to its configuration apply from the next start.
 * One thread at a time may control it, and any may query it.
 */
public final class LocalNode implements AutoCloseable {
    /** The default data directory, below the working directory. */
    public static final String DATA = "kv-data";

    private static final Duration POLL = Duration.ofMillis(100);

    private final Path directory;
    private final int number;
    private final String address;
    private final NodeApi api;
    private final Map<String, String> options = new LinkedHashMap<>();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final AtomicLong transitions = new AtomicLong();
    private Consumer<String> crashHandler = report -> {};
    private int starts;
    private volatile Jvm jvm = Jvm.current();
    private volatile KvorumProcess process;

    /**
     * @param directory the working directory, which also gets a log for each start
     * @param address by which peers call it. For {@code localhost} the node is told only its port, as in the README
     */
    public LocalNode(Path directory, int number, String address) {
        this.directory = directory;
        this.number = number;
        this.address = address;
        this.api = new NodeApi(URI.create("http://" + address.replace("localhost", "127.0.0.1")));
        option("--id", id()).option("--addr", address.replace("localhost", "")).option("--data-dir", DATA);
    }

    /** A node on a free port of {@code localhost}. */
    public LocalNode(Path directory, int number) {
        this(directory, number, "localhost:" + FreePorts.allocateRange(1));
    }

    static LocalNode single(Path directory) {
        return new LocalNode(directory, 1).set(TestLoops.setting("node1"));
    }

    public LocalNode use(Jvm other) {
        jvm = other;
        return this;
    }

    /** Replaces the jar with that of another build. */
    public LocalNode install(Path jar) {
        return use(jvm.withJar(jar));
    }

    /** Sets a flag of the {@code server} command. */
    public LocalNode option(String flag, Object value) {
        options.put(flag, value.toString());
        return this;
    }

    /** Adds or replaces settings, each given as {@code path=value}. */
    public LocalNode set(String... assignments) {
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return this;
    }

    /** On a busy machine the first calls between new JVMs take longer than the default deadlines. */
    LocalNode withLongTimeouts() {
        return set("quorum.timeoutMs=15000", "quorum.peerTimeoutMs=10000");
    }

    public void unset(String path) {
        settings.remove(path);
    }

    /** Names these nodes, other than itself, as its peers. */
    LocalNode peers(List<LocalNode> nodes) {
        List<String> peers = nodes.stream()
                .filter(node -> node != this)
                .map(node -> node.id() + "=" + node.address)
                .toList();
        return peers.isEmpty() ? this : option("--peers", String.join(",", peers));
    }

    /** Joins through this member, instead of naming peers. */
    LocalNode joinThrough(LocalNode member) {
        options.remove("--peers");
        return option("--join", member.address);
    }

    /** The handler gets a report when a process exits unexpectedly. */
    public void onCrash(Consumer<String> handler) {
        crashHandler = handler;
    }

    /** Starts a process, without waiting for it. */
    public void start() {
        start(jvm, Map.of());
    }

    /** The same with a JVM and further settings for this start only. */
    public void start(Jvm once, Map<String, String> overrides) {
        List<String> arguments = new ArrayList<>(List.of("server"));
        options.forEach((flag, value) -> arguments.addAll(List.of(flag, value)));
        Map<String, String> all = new LinkedHashMap<>(settings);
        all.putAll(overrides);
        all.forEach((path, value) -> arguments.addAll(List.of("--set", path + "=" + value)));
        transitions.incrementAndGet();
        KvorumProcess started =
                new KvorumProcess(directory, id() + "-" + ++starts, once.command(arguments), Map.of(), once.timeout());
        process = started;
        started.onExit(() -> {
            if (!started.isExitExpected()) {
                crashHandler.accept(id() + " crashed. " + started.report());
            }
        });
    }

    /** Waits for the readiness probe, and fails at once if the process exits. */
    public void awaitReady() {
        until("ready", () -> {
            if (!process.isAlive()) {
                throw new AssertionError(id() + " did not start. " + process.report());
            }
            return api.isReady();
        });
    }

    /** Waits for a condition, at most for the timeout of its {@link Jvm}. */
    public void until(String what, Callable<Boolean> condition) {
        await(id() + " " + what)
                .atMost(jvm.timeout())
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .until(condition);
    }

    /** Sends SIGTERM, and requires a clean exit. */
    public void stop() {
        transitions.incrementAndGet();
        process.stop();
    }

    /** Sends SIGKILL, and requires that the node was still running. */
    public void kill() {
        transitions.incrementAndGet();
        process.kill();
    }

    /** Announces that the process is about to end. */
    public void expectExit() {
        transitions.incrementAndGet();
        process.expectExit();
    }

    /** Sends SIGSTOP. On Linux, it also waits until the kernel shows the process as stopped. */
    public void pause() {
        transitions.incrementAndGet();
        process.signal("STOP");
        if (OS.LINUX.isCurrentOs()) {
            Path status = Path.of("/proc/" + process.pid() + "/status");
            until("paused", () -> Files.readString(status).contains("State:\tT"));
        }
    }

    public void resume() {
        process.signal("CONT");
        transitions.incrementAndGet();
    }

    /** Counts starts, stops, pauses and resumptions, so that a client can tell whether one overlapped its call. */
    public long transitions() {
        return transitions.get();
    }

    /** Whether it was started and not ended on purpose. */
    boolean shouldRun() {
        return process != null && !process.isExitExpected();
    }

    /** What it says of each member, itself included. */
    public JsonNode members() {
        return api.call("GET", "/cluster/nodes", null, jvm.timeout()).body().path("nodes");
    }

    /** Whether its last call to the other was answered. */
    public boolean reaches(LocalNode other) {
        return members()
                .valueStream()
                .anyMatch(member -> member.path("id").asText().equals(other.id())
                        && member.path("reachable").asBoolean());
    }

    public int number() {
        return number;
    }

    public String id() {
        return "node" + number;
    }

    public String address() {
        return address;
    }

    public NodeApi api() {
        return api;
    }

    public Jvm jvm() {
        return jvm;
    }

    /** The latest process. */
    public KvorumProcess process() {
        return process;
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
