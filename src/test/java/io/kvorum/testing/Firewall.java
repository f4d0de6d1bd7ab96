package io.kvorum.testing;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The network faults that are active in a {@link SimulatedCluster}. Tests inject them here, and {@link PartitionedReplicas} applies
 * them.
 */
public final class Firewall {
    private final Set<String> down = new TreeSet<>();
    private final Set<String> muted = new TreeSet<>();

    /** The extra latency of calls to each node. */
    private final Map<String, Long> delayMillis = new TreeMap<>();

    /** The paused nodes, each with the requests that it will handle when it resumes. */
    private final Map<String, List<Runnable>> paused = new LinkedHashMap<>();

    /** The groups of nodes that can reach each other. The list is empty while there is no partition. */
    private List<Set<String>> partitions = List.of();

    /** Takes the node down. Connections to and from it are refused, so calls fail with a definite outcome. */
    public void down(String node) {
        down.add(node);
    }

    /** Brings the node back up. */
    public void up(String node) {
        down.remove(node);
    }

    /** Pauses the node. Its incoming requests are queued until {@link #resume}. */
    public void pause(String node) {
        paused.putIfAbsent(node, new ArrayList<>());
    }

    /** Resumes the node, which handles its queued requests in order. */
    public void resume(String node) {
        List<Runnable> queued = paused.remove(node);
        if (queued != null) {
            queued.forEach(Runnable::run);
        }
    }

    /** Drops the node's responses. It still executes the requests. */
    public void mute(String node) {
        muted.add(node);
    }

    /** Sets the extra latency of every call to the node. */
    public void delay(String node, long millis) {
        delayMillis.put(node, millis);
    }

    /** Partitions the network. Messages between groups are dropped, and a node that is in no group is isolated. */
    public void partition(List<? extends Collection<String>> groups) {
        List<Set<String>> sides = new ArrayList<>();
        groups.forEach(group -> sides.add(new TreeSet<>(group)));
        partitions = sides;
    }

    /** Removes all faults, and resumes all paused nodes. */
    public void heal() {
        down.clear();
        muted.clear();
        delayMillis.clear();
        partitions = List.of();
        for (String node : List.copyOf(paused.keySet())) {
            resume(node);
        }
    }

    boolean isDown(String node) {
        return down.contains(node);
    }

    boolean isPaused(String node) {
        return paused.containsKey(node);
    }

    boolean isMuted(String node) {
        return muted.contains(node);
    }

    long delayMillis(String node) {
        return delayMillis.getOrDefault(node, 0L);
    }

    boolean separates(String one, String other) {
        if (partitions.isEmpty()) {
            return false;
        }
        return partitions.stream().noneMatch(side -> side.contains(one) && side.contains(other));
    }

    /** Delivers a request to the node, or queues it if the node is paused. */
    void deliver(String node, Runnable request) {
        List<Runnable> queued = paused.get(node);
        if (queued != null) {
            queued.add(request);
        } else {
            request.run();
        }
    }
}
