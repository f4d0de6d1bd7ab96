package io.kvorum.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.process.LocalNode;
import io.kvorum.process.LocalNodes;
import io.kvorum.testing.Http;
import io.kvorum.testing.NodeApi;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The data directories of all nodes of one cluster, as a build left them, in one archive: its files lie under the id of their
 * node. Half of the keys came before a graceful restart, and so are in a snapshot; the others are in the log, unless the nodes
 * ended gracefully.
 *
 * @param build that wrote them
 * @param nodes how many
 * @param killed whether they ended by {@code kill -9}
 * @param onDisk whether they ran the disk engine
 */
record StoredNodes(Release build, int nodes, boolean killed, boolean onDisk) {
    /** The sets of {@link SampleKeys} in them. */
    static final List<String> SETS = List.of("before a restart: ", "after it: ");

    private static final Duration PATIENCE = Duration.ofMinutes(5);

    StoredNodes(Release build, int nodes, boolean killed) {
        this(build, nodes, killed, false);
    }

    private Path archive() {
        String name = nodes + (nodes == 1 ? "-node" : "-nodes") + (killed ? "-killed.zip" : "-stopped.zip");
        return build.files().resolve(onDisk ? "disk-" + name : name);
    }

    /** Lets the jar of that build write them anew. */
    void write(Path scratch) throws IOException {
        Path jar = build.jar();
        try (LocalNodes cluster = build.keys().cluster(scratch, nodes, 0)) {
            if (onDisk) {
                cluster.set("storage.engine=disk");
            }
            if (build.knowsLevel6() && nodes > 1 && killed) {
                purgeATombstone(cluster);
            }
            cluster.startFounders(jar);
            List<NodeApi> apis = cluster.founders();
            writeSet(SETS.get(0), apis);
            if (build.knowsLevel5() && nodes > 1 && killed) {
                moveAndPurge(cluster, scratch);
            }
            cluster.all().forEach(LocalNode::stop);
            cluster.startFounders(jar);
            writeSet(SETS.get(1), apis);
            if (build.knowsLevel6() && nodes > 1) {
                awaitAdvance(cluster, scratch);
            }
            if (killed) {
                cluster.all().forEach(LocalNode::kill);
            } else {
                cluster.all().forEach(LocalNode::stop);
            }
        }
        pack(scratch.resolve(LocalNode.DATA));
    }

    private void writeSet(String set, List<NodeApi> apis) {
        build.keys().write(set, apis);
        if (build.knowsLevel6()) {
            WritesWithIds.write(set, apis.get(0));
        }
    }

    /** Runs the nodes with short deadlines, because those bound how long a tombstone is kept at least. */
    private void purgeATombstone(LocalNodes cluster) {
        Map<String, String> hurried = Map.of(
                "quorum.timeoutMs", "2000",
                "quorum.peerTimeoutMs", "1500",
                "quorum.maxTimeoutMs", "2000",
                "clock.maxSkewMs", "1000",
                "tombstones.keepSeconds", "36");
        cluster.all().forEach(node -> node.start(node.jvm().withJar(build.jar()), hurried));
        cluster.awaitSettled();
        String url = cluster.api(1).base() + "/kv/purged?w=all";
        await().atMost(PATIENCE).until(() -> Http.put(url, "gone").status() == 200);
        await().atMost(PATIENCE).until(() -> Http.delete(url).status() == 200);
        await().atMost(PATIENCE).until(() -> cluster.founders().stream()
                .allMatch(node -> node.fetch("purged").status() == 404));
        cluster.all().forEach(LocalNode::stop);
    }

    /** Writes until the incarnation of node1 advances. */
    private static void awaitAdvance(LocalNodes cluster, Path scratch) throws IOException {
        Path incarnations = scratch.resolve(LocalNode.DATA).resolve("node1/lives.json");
        String before = new JsonObject(Files.readString(incarnations)).getString("own");
        await().atMost(PATIENCE).pollInterval(Duration.ofSeconds(1)).until(() -> {
            cluster.api(1).put("busy", "yes", "?w=all");
            return !before.equals(new JsonObject(Files.readString(incarnations)).getString("own"));
        });
    }

    /** Leaves an elected layout and a promise floor in the files. Nodes purge a deleted reserved key only after a minute. */
    private void moveAndPurge(LocalNodes cluster, Path scratch) {
        String layout = cluster.api(1).base() + "/cluster/layout";
        Http.Response plan = LwwKeys.served(() -> Http.post(layout, JsonObject.of("w", nodes)));
        assertThat(plan.status()).as(plan.body()).isEqualTo(200);
        Path floor = scratch.resolve(LocalNode.DATA).resolve("node1/floor.json");
        await().atMost(PATIENCE)
                .until(() -> Files.exists(floor) && Http.get(layout).json().getValue("next") == null);
    }

    private void pack(Path data) throws IOException {
        Files.createDirectories(archive().getParent());
        try (OutputStream out = Files.newOutputStream(archive());
                ZipOutputStream zip = new ZipOutputStream(out);
                Stream<Path> files = Files.walk(data)) {
            // Neither the ballast nor the diagnostic log of RocksDB holds data, and both are large.
            for (Path file : files.filter(path -> Files.isRegularFile(path)
                            && !path.getFileName().toString().matches("(ballast|LOG).*"))
                    .sorted()
                    .toList()) {
                zip.putNextEntry(new ZipEntry(data.relativize(file).toString()));
                Files.copy(file, zip);
            }
        }
    }

    /** The content of each file by its name, which begins with the node's id and a slash. */
    private SortedMap<String, byte[]> files() throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        try (InputStream in = Files.newInputStream(archive());
                ZipInputStream zip = new ZipInputStream(in)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), zip.readAllBytes());
            }
        }
        return files;
    }

    /** The content of each file of one node by its name. */
    SortedMap<String, byte[]> filesOf(String node) throws IOException {
        SortedMap<String, byte[]> own = new TreeMap<>();
        files().forEach((name, content) -> {
            if (name.startsWith(node + "/")) {
                own.put(name.substring(node.length() + 1), content);
            }
        });
        return own;
    }

    /** Puts them where nodes can start on them. */
    void unpack(Path directory) throws IOException {
        for (var file : files().entrySet()) {
            Path target = directory.resolve(file.getKey());
            Files.createDirectories(target.getParent());
            Files.write(target, file.getValue());
        }
    }

    @Override
    public String toString() {
        return archive().getFileName() + " of " + build;
    }
}
