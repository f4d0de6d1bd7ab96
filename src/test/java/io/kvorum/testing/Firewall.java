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
    private final Set<String> mute = new TreeSet<>();

    /** The extra latency of calls to each node. */
    private final Map<String, Long> slow = new TreeMap<>();

    /** The paused nodes, each with the requests that it will handle when it resumes. */
    private final Map<String, List<Runnable>> paused = new LinkedHashMap<>();

    /** The groups of nodes that can reach each other. The list is empty while there is no partition. */
    private List<Set<String>> islands = List.of();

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
        List<Runnable> taken = paused.remove(node);
        if (taken != null) {
            taken.forEach(Runnable::run);
        }
    }

    /** Drops the node's responses. It still executes the requests. */
    public void mute(String node) {
        mute.add(node);
    }

    /** Sets the extra latency of every call to the node. */
    public void slow(String node, long millis) {
        slow.put(node, millis);
    }

    /** Partitions the network. Messages between groups are dropped, and a node that is in no group is isolated. */
    public void cut(List<? extends Collection<String>> groups) {
        List<Set<String>> cut = new ArrayList<>();
        groups.forEach(group -> cut.add(new TreeSet<>(group)));
        islands = cut;
    }

    /** Removes all faults, and resumes all paused nodes. */
    public void heal() {
        down.clear();
        mute.clear();
        slow.clear();
        islands = List.of();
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

    boolean isMute(String node) {
        return mute.contains(node);
    }

    long delayMillis(String node) {
        return slow.getOrDefault(node, 0L);
    }

    boolean separates(String one, String other) {
        if (islands.isEmpty()) {
            return false;
        }
        return islands.stream().noneMatch(island -> island.contains(one) && island.contains(other));
    }

    /** Delivers a request to the node, or queues it if the node is paused. */
    void enter(String node, Runnable work) {
        List<Runnable> taken = paused.get(node);
        if (taken != null) {
            taken.add(work);
        } else {
            work.run();
        }
    }
}
