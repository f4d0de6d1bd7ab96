package io.kvorum.nemesis;

import io.kvorum.process.LocalNode;
import io.kvorum.process.LocalNodes;
import io.kvorum.replication.RepairMode;
import io.kvorum.testing.Directories;
import io.kvorum.testing.TestLoops;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Nodes as processes on a network of their own, and what clients were told by them. One of the nodes has a small disk.
 * Closing it ends the processes and removes the network, the small disk and the data; so does the end of the JVM.
 */
final class NemesisCluster extends Cluster {
    private static final Set<NemesisCluster> OPEN = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> List.copyOf(OPEN).forEach(NemesisCluster::close), "nemesis cleanup"));
    }

    private final Path directory;
    private final NetworkNamespaces network;
    private final SmallDisk smallDisk;

    private NemesisCluster(NemesisSettings settings, Path directory, NetworkNamespaces network, int smallDiskNode) {
        super(settings, new LocalNodes(directory, settings.nodes(), 0, network::address));
        this.directory = directory;
        this.network = network;
        this.smallDisk = new SmallDisk(data(smallDiskNode));
        for (LocalNode node : nodes()) {
            node.use(node.jvm().withWrapper(network.inside(node.number())))
                    .option("--data-dir", data(node.number()))
                    .set("access.refuseOpen=false")
                    .set(TestLoops.setting(node.id()), "storage.engine=" + engine(node.number(), smallDiskNode));
        }
    }

    /**
     * Starts a cluster and waits until it is whole. Skips the test where that is not possible.
     *
     * @param directory taken for it alone; the logs stay there
     * @param smallDiskNode number of the node whose disk is small
     */
    static NemesisCluster start(NemesisSettings settings, Path directory, int smallDiskNode) {
        Requirements.require();
        SmallDisk.removeLeftovers();
        Directories.deleteRecursively(directory);
        createDirectories(directory);
        NetworkNamespaces network = NetworkNamespaces.of(settings.nodes());
        NemesisCluster cluster = new NemesisCluster(settings, directory, network, smallDiskNode);
        OPEN.add(cluster);
        try {
            cluster.smallDisk.mount(NemesisSettings.SMALL_DISK_MEGABYTES);
            cluster.startNodes();
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private Path data(int number) {
        return directory.resolve("data" + number);
    }

    private static void createDirectories(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Engines alternate. The repair mode, which runs draw, decides which of them gets the small disk. */
    private String engine(int number, int smallDiskNode) {
        return (number + smallDiskNode + (settings().repair() == RepairMode.BLOCKING ? 1 : 0)) % 2 == 0
                ? "disk"
                : "memory";
    }

    SmallDisk smallDisk() {
        return smallDisk;
    }

    NetworkNamespaces network() {
        return network;
    }

    Path directory() {
        return directory;
    }

    @Override
    public void close() {
        if (OPEN.remove(this)) {
            super.close();
            network.close();
            smallDisk.close();
            nodes().forEach(node -> Directories.deleteRecursively(data(node.number())));
        }
    }
}
