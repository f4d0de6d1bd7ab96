package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.testing.Directories;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.Program;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node with the settings of operate/deploy.md and the directories and arguments of deploy/kvorum.service, under a root directory of its
 * own. This class stands in for systemd, so the unit's sandbox and JVM flags do not apply.
 */
final class SystemdMachine implements AutoCloseable {
    private static final Pattern NUMBERED = Pattern.compile("node(\\d)|kv(\\d):8080");

    private final Path root;
    private final String id;
    private final NodeApi api;
    private KvorumProcess process;

    /** @param index 0 for node1, whose settings the manual shows; the others rotate its numbers */
    SystemdMachine(Path root, int index, List<Integer> ports, JsonObject overrides) throws IOException {
        this.root = root;
        this.id = "node" + (index + 1);
        this.api = NodeApi.onLoopback(ports.get(index));
        String documented = String.join(
                "\n", ManualStep.blocksBelow("deploy.md", "systemd").get(0).lines());
        String own = NUMBERED.matcher(documented).replaceAll(name -> {
            boolean isId = name.group(1) != null;
            int rotated = (Integer.parseInt(name.group(isId ? 1 : 2)) - 1 + index) % ports.size();
            return isId ? "node" + (rotated + 1) : "localhost:" + ports.get(rotated);
        });
        JsonObject settings = new JsonObject(local(own)).mergeIn(overrides, true);
        // The runbook's commands are those for a cluster without accounts.
        settings.remove("access");
        settings.getJsonObject("http").put("host", "127.0.0.1").put("port", ports.get(index));
        Files.writeString(Files.createDirectories(root.resolve("etc/kvorum")).resolve("node.json"), settings.encode());
    }

    NodeApi api() {
        return api;
    }

    /** The text with the install's paths moved under this machine's root. */
    String local(String text) {
        return text.replaceAll("/(etc|var/lib)/kvorum", Matcher.quoteReplacement(root.toString()) + "$0");
    }

    void start() throws IOException {
        if (!isRunning()) {
            List<String> command = List.of(unit("ExecStart").split(" ", -1));
            process = KvorumProcess.run(
                    Files.createDirectories(Path.of(local(unit("WorkingDirectory")))),
                    command.stream()
                            .dropWhile(word -> !word.equals("server"))
                            .map(this::local)
                            .toList());
        }
    }

    void stop() {
        if (isRunning()) {
            process.stop();
        }
    }

    void loseDisk() {
        close();
        Directories.deleteRecursively(root.resolve("var"));
    }

    /** Copies the volume as it is at one moment of the running node. */
    void takeSnapshot() throws IOException, InterruptedException {
        process.signal("STOP");
        try {
            copy("var", "snapshot");
        } finally {
            process.signal("CONT");
        }
    }

    void revertToSnapshot() throws IOException, InterruptedException {
        assertThat(isRunning()).as("the node runs").isFalse();
        Directories.deleteRecursively(root.resolve("var"));
        copy("snapshot", "var");
    }

    /** Whether the other machine's volume says that this node has written more than its snapshot holds. */
    boolean isSnapshotOutdatedFor(SystemdMachine other) throws IOException, MalformedRecordException {
        return Incarnation.parse(other.incarnations("var").knownText(id))
                .follows(incarnations("snapshot").own());
    }

    private Incarnations incarnations(String volume) throws IOException, MalformedRecordException {
        Path file =
                root.resolve(volume).resolve("lib/kvorum/kv-data").resolve(id).resolve("lives.json");
        return Incarnations.fromJson(Files.readString(file).strip().getBytes(StandardCharsets.UTF_8));
    }

    private void copy(String from, String to) throws IOException, InterruptedException {
        Program.Result copied = Program.run(
                "cp", "-a", root.resolve(from).toString(), root.resolve(to).toString());
        assertThat(copied.status()).as(copied.output()).isZero();
    }

    /** Since the last start. */
    String log() {
        return process.output();
    }

    private boolean isRunning() {
        return process != null && process.isAlive();
    }

    private static String unit(String setting) throws IOException {
        return Files.readAllLines(Path.of("deploy/kvorum.service")).stream()
                .filter(line -> line.startsWith(setting + "="))
                .map(line -> line.substring(setting.length() + 1))
                .findFirst()
                .orElseThrow();
    }

    /** Kills the node. */
    @Override
    public void close() {
        if (isRunning()) {
            process.kill();
            System.out.println(process.output());
        }
    }
}
