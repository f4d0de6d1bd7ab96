package io.kvorum.released;

import io.kvorum.process.LocalNodes;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.NodeApi.Response;
import io.kvorum.version.ConflictPolicy;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Keys of many kinds, written over HTTP and found again. Each set has a name, which its keys begin with. */
public abstract class SampleKeys {
    /** Of the nodes that take them. */
    abstract ConflictPolicy policy();

    /** Of those nodes, which wait for each other on a machine that is busy. */
    public List<String> settings() {
        return List.of(
                "conflicts=" + policy().name().toLowerCase(Locale.ROOT),
                "quorum.timeoutMs=15000",
                "quorum.peerTimeoutMs=10000");
    }

    /** A cluster with those settings, not yet started. */
    LocalNodes cluster(Path directory, int founders, int spares) {
        return LocalNodes.ofAnyBuild(directory, founders, spares).set(settings().toArray(String[]::new));
    }

    /** Writes a set to all replicas, by way of each of these nodes in turn. */
    public void write(String set, List<NodeApi> nodes) {
        write(set, nodes, "all");
    }

    /** @param w how many replicas must have a write before the next one */
    abstract void write(String set, List<NodeApi> nodes, String w);

    /** Reads a set by way of this node from all replicas. */
    public abstract void assertFound(String set, NodeApi node);

    /** Looks at what a store itself holds of these sets, which are all that was written to it. */
    abstract void assertHeld(List<String> sets, MemoryStore store);

    /** The keys of a set whose records no node removes by itself during a test. */
    abstract List<String> lasting(String set);

    /** Whether these nodes themselves hold a set, and the same of it; reads nothing, which might bring them together. */
    boolean isHeldAlike(String set, List<NodeApi> nodes) {
        return lasting(set).stream().allMatch(key -> {
            Set<Response> held = new HashSet<>();
            nodes.forEach(node -> held.add(node.fetch(key)));
            return held.size() == 1 && held.iterator().next().status() == 200;
        });
    }
}
